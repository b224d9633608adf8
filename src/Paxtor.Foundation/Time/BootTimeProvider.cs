using System.ComponentModel;
using Paxtor.Foundation.Unix;

namespace Paxtor.Foundation.Time;

/// <summary>
/// A clock whose timestamps include the time in which the machine sleeps. On Linux it uses CLOCK_BOOTTIME, on macOS
/// CLOCK_MONOTONIC_RAW, and elsewhere the default of .NET, which on Windows includes that time. The date and the timers
/// are those of the system.
/// </summary>
/// <remarks>
/// A lease may expire while its owner sleeps. The default clock stands still in that time, so the owner would think
/// that the lease is valid. The timers of the system also stand still. So a lease is checked at each use, too.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BootTimeProvider : TimeProvider
{
    private const int LinuxBootTime = 7;
    private const int MacMonotonicRaw = 4;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private BootTimeProvider() { }

    /// <summary>The clock.</summary>
    public static BootTimeProvider Instance { get; } = new();

    /// <inheritdoc/>
    public override long TimestampFrequency => HasOwnClock ? NanosecondsPerSecond : base.TimestampFrequency;

    private static bool HasOwnClock => OperatingSystem.IsLinux() || OperatingSystem.IsMacOS();

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        if (!HasOwnClock)
            return base.GetTimestamp();
        if (Libc.ReadClock(OperatingSystem.IsLinux() ? LinuxBootTime : MacMonotonicRaw, out Libc.TimeSpec now) != 0)
            throw new InvalidOperationException("The monotonic clock of the system cannot be read.");
        return ((long)now.Seconds * NanosecondsPerSecond) + now.Nanoseconds;
    }
}
