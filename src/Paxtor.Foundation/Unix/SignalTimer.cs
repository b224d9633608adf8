using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Paxtor.Foundation.Unix;

/// <summary>
/// A timer of the Linux kernel that signals this process. It needs no thread, no memory and no working runtime, so it
/// also fires in a garbage collection that never finishes, and after SIGSTOP. Its clock runs while the machine is
/// suspended. Thread-safe.
/// </summary>
internal sealed partial class SignalTimer : IDisposable
{
    private const int ClockBootTime = 7;
    private const int Absolute = 1;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly Lock gate = new();
    private readonly nint timer;
    private bool disposed;

    private SignalTimer(nint timer) => this.timer = timer;

    /// <summary>Creates a timer that is not set yet. Null if the system has none.</summary>
    public static SignalTimer? TryCreate(int signal)
    {
        // In struct sigevent, the signal follows a pointer. The zero after it means SIGEV_SIGNAL.
        Span<int> notice = new int[16];
        notice[nint.Size / sizeof(int)] = signal;
        try
        {
            return OperatingSystem.IsLinux() && Create(ClockBootTime, notice, out nint timer) == 0 ? new(timer) : null;
        }
        catch (DllNotFoundException)
        {
            return null; // an image has dropped the library
        }
    }

    /// <summary>Replaces the time of the signal, in nanoseconds of CLOCK_BOOTTIME.</summary>
    public void Set(long at)
    {
        (long seconds, long nanoseconds) = Math.DivRem(at, NanosecondsPerSecond);
        ReadOnlySpan<nint> once = [0, 0, (nint)Math.Min(seconds, int.MaxValue), (nint)nanoseconds];
        lock (gate)
        {
            if (!disposed && SetTime(timer, Absolute, once, 0) != 0)
                throw new Win32Exception(Marshal.GetLastPInvokeError());
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            if (!disposed)
                _ = Delete(timer);
            disposed = true;
        }
    }

    // Before glibc 2.34, only librt has the timers. Later versions and musl answer to that name too.
    [LibraryImport("librt.so.1", EntryPoint = "timer_create")]
    private static partial int Create(int clock, ReadOnlySpan<int> notice, out nint timer);

    [LibraryImport("librt.so.1", EntryPoint = "timer_settime", SetLastError = true)]
    private static partial int SetTime(nint timer, int flags, ReadOnlySpan<nint> intervalAndTime, nint previous);

    [LibraryImport("librt.so.1", EntryPoint = "timer_delete")]
    private static partial int Delete(nint timer);
}
