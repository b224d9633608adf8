using System.Runtime.InteropServices;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Workers;

/// <summary>
/// A timer of the Linux kernel that kills this process (<c>timer_create</c> with SIGKILL) unless it is set again in
/// time. It needs no thread, no memory and no working runtime. So it also ends a process whose garbage collection never
/// finishes, or a process that was stopped (SIGSTOP), without waiting until it continues. Its clock also runs while the
/// machine is suspended.
/// </summary>
internal sealed partial class KernelKillTimer : IDisposable
{
    private const int ClockBootTime = 7;
    private const int ByAbsoluteTime = 1;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly Lock gate = new();
    private readonly nint timer;
    private bool disposed;

    private KernelKillTimer(nint timer) => this.timer = timer;

    /// <summary>Creates a timer that is not set yet. Null if the system has none.</summary>
    public static KernelKillTimer? TryCreate()
    {
        // The structures below are those of 64-bit machines.
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
            return null;
        SignalEvent kill = new() { Signal = Libc.SIGKILL };
        try
        {
            return Create(ClockBootTime, ref kill, out nint timer) == 0 ? new KernelKillTimer(timer) : null;
        }
        catch (DllNotFoundException)
        {
            // An image has dropped the library. The watchdog's threads must be enough.
            return null;
        }
    }

    /// <summary>Sets the time at which this process is killed. It replaces the time that was set before.</summary>
    /// <param name="from">A time stamp of <see cref="BootTimeProvider"/>.</param>
    /// <param name="after">The time after it.</param>
    public void Set(long from, TimeSpan after)
    {
        long at = from + ((long)after.TotalMilliseconds * (NanosecondsPerSecond / 1_000));
        Settings settings = new()
        {
            Seconds = (nint)(at / NanosecondsPerSecond),
            Nanoseconds = (nint)(at % NanosecondsPerSecond),
        };
        lock (gate)
        {
            if (!disposed && SetTime(timer, ByAbsoluteTime, ref settings, 0) != 0)
                throw new InvalidOperationException("The kill timer of this process cannot be set.");
        }
    }

    /// <summary>Removes the timer.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            if (disposed)
                return;
            disposed = true;
            _ = Delete(timer);
        }
    }

    // Before glibc 2.34, only librt has the timers. Later versions and musl answer to that name too.
    [LibraryImport("librt.so.1", EntryPoint = "timer_create")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Create(int clock, ref SignalEvent what, out nint timer);

    [LibraryImport("librt.so.1", EntryPoint = "timer_settime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetTime(nint timer, int flags, ref Settings settings, nint old);

    [LibraryImport("librt.so.1", EntryPoint = "timer_delete")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Delete(nint timer);

    /// <summary>The C structure <c>sigevent</c>. Its zero value means that a signal is sent.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct SignalEvent
    {
        [FieldOffset(8)]
        public int Signal;
    }

    /// <summary>The C structure <c>itimerspec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Settings
    {
        public nint EverySeconds;
        public nint EveryNanoseconds;
        public nint Seconds;
        public nint Nanoseconds;
    }
}
