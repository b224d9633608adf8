using System.ComponentModel;
using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// Wakes the guard when a child exits, or at a time. The kernel's timer sends SIGCONT, so it also resumes a guard that
/// was stopped. SIGCHLD and SIGCONT must be blocked in all threads. It lives as long as the process.
/// </summary>
internal sealed class GuardAlarm
{
    private const int NonBlockingAndCloseOnExec = 0x800 | Libc.CloseOnExec;

    private readonly int signals;
    private readonly SignalTimer timer;

    /// <exception cref="Win32Exception">The system has no room for a descriptor or a timer.</exception>
    public GuardAlarm()
    {
        Span<ulong> set = new ulong[16];
        set[0] = ProgramStart.SetOf(Libc.SIGCHLD, Libc.SIGCONT);
        signals = Libc.SignalDescriptor(-1, set, NonBlockingAndCloseOnExec);
        if (signals < 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        timer = SignalTimer.TryCreate(Libc.SIGCONT) ?? throw new Win32Exception("timer_create of librt.so.1 failed.");
    }

    /// <summary>Sets the time, in nanoseconds of CLOCK_BOOTTIME.</summary>
    public void Set(long at) => timer.Set(at);

    /// <summary>Waits for the time, the exit of a child, or data on a descriptor. May return earlier.</summary>
    /// <param name="descriptor">The descriptor; -1 for none.</param>
    public void Wait(int descriptor)
    {
        PosixSignals.WaitUntilReadable(signals, descriptor);
        Span<byte> pending = stackalloc byte[1024];
        _ = Libc.Read(signals, pending, pending.Length);
    }
}
