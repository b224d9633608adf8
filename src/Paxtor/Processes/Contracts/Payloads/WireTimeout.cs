namespace Paxtor.Processes;

/// <summary>A timeout in a message: milliseconds, with 0 for none.</summary>
internal static class WireTimeout
{
    public static ulong Write(TimeSpan timeout) =>
        timeout < TimeSpan.Zero ? 0 : (ulong)Math.Max(1, timeout.TotalMilliseconds);

    public static TimeSpan Read(ulong sent) =>
        sent == 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(Math.Min(sent, int.MaxValue));
}
