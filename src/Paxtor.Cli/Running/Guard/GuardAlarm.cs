using System.ComponentModel;
using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;
using Paxtor.Sessions;

namespace Paxtor.Cli.Running;

/// <summary>
/// Wakes the guard when a child exits, or at a time. The kernel's timer sends SIGCONT, so it also resumes a guard that
/// was stopped. SIGCHLD and SIGCONT must be blocked in all threads. It lives as long as the process.
/// </summary>
internal sealed partial class GuardAlarm
{
    private const int ClockBootTime = 7;
    private const int Absolute = 1;
    private const int NonBlockingAndCloseOnExec = 0x800 | Libc.CloseOnExec;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly int signals;
    private readonly nint timer;

    /// <exception cref="Win32Exception">The system has no room for a descriptor or a timer.</exception>
    public GuardAlarm()
    {
        Span<ulong> set = new ulong[16];
        set[0] = ProgramStart.SetOf(Libc.SIGCHLD, Libc.SIGCONT);
        signals = SignalDescriptor(-1, set, NonBlockingAndCloseOnExec);
        // In struct sigevent, the signal follows a pointer. The zero after it means SIGEV_SIGNAL.
        Span<int> notice = new int[16];
        notice[nint.Size / sizeof(int)] = Libc.SIGCONT;
        if (signals < 0 || CreateTimer(ClockBootTime, notice, out timer) != 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    /// <summary>Sets the time, in nanoseconds of CLOCK_BOOTTIME.</summary>
    public void Set(long at)
    {
        (long seconds, long nanoseconds) = Math.DivRem(at, NanosecondsPerSecond);
        if (SetTimer(timer, Absolute, [0, 0, (nint)Math.Min(seconds, int.MaxValue), (nint)nanoseconds], 0) != 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    /// <summary>Waits for the time, the exit of a child, or data on a descriptor. May return earlier.</summary>
    /// <param name="descriptor">The descriptor; -1 for none.</param>
    public void Wait(int descriptor)
    {
        PosixSignals.WaitUntilReadable(signals, descriptor);
        Span<byte> pending = stackalloc byte[1024];
        _ = Libc.Read(signals, pending, pending.Length);
    }

    [LibraryImport("libc", EntryPoint = "signalfd", SetLastError = true)]
    private static partial int SignalDescriptor(int descriptor, ReadOnlySpan<ulong> set, int flags);

    // Before glibc 2.34, only librt has the timers. Later versions and musl answer to that name too.
    [LibraryImport("librt.so.1", EntryPoint = "timer_create", SetLastError = true)]
    private static partial int CreateTimer(int clock, ReadOnlySpan<int> notice, out nint timer);

    [LibraryImport("librt.so.1", EntryPoint = "timer_settime", SetLastError = true)]
    private static partial int SetTimer(nint timer, int flags, ReadOnlySpan<nint> intervalAndTime, nint previous);
}
