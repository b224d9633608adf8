using Paxtor.Foundation.Unix;

namespace Paxtor.Foundation.Time;

/// <summary>A <see cref="TimeProvider"/> whose timestamps keep advancing while the machine is suspended.</summary>
/// <remarks>
/// <para>A lease can expire while its owner is suspended, and a clock that stops meanwhile would still report it as
/// valid. System timers stop too, so a lease is also checked on each use.</para>
/// <para>Timestamps come from <c>CLOCK_BOOTTIME</c> on Linux, <c>CLOCK_MONOTONIC_RAW</c> on macOS, and elsewhere from
/// .NET's default clock, which includes suspended time on Windows. Wall-clock time and timers are the system's.</para>
/// </remarks>
internal sealed class BootTimeProvider : TimeProvider
{
    private const int LinuxBootTime = 7;
    private const int MacMonotonicRaw = 4;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private BootTimeProvider() { }

    /// <summary>The shared instance.</summary>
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
