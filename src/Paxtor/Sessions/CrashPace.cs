using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Sessions;

/// <summary>
/// Spaces out the ends of leases after crashes. The first one is not delayed. While crashes follow each other closely,
/// the pauses between them double. Otherwise a job that crashes each of its owners would end all nodes within a second,
/// and with them the majority of the voters.
/// </summary>
/// <param name="loop">The node's loop, for its clock.</param>
/// <param name="longest">The longest pause: the time to live, after which a lease ends anyway.</param>
internal sealed class CrashPace(EventLoop loop, TimeSpan longest)
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    /// <summary>The number of crashes that are remembered. A hostile member can report any number.</summary>
    private const int MaxCrashes = 10_000;

    /// <summary>When the leases of each crashed process may end. Since the last calm time.</summary>
    private readonly Dictionary<(string Node, long Incarnation), long> crashes = [];
    private int delayed;
    private long? last;

    private TimeSpan Pause => delayed == 0 ? Shortest : new Backoff(Shortest, longest).Delay(delayed);

    /// <summary>
    /// Returns how long to wait before a lease of a crashed process is ended. All leases of a process count as one
    /// crash, and so do repeated notices.
    /// </summary>
    public TimeSpan Next(string node, long incarnation)
    {
        long now = loop.Time.GetTimestamp();
        if (last is not { } before || now - before >= loop.Time.ToTimestamp(Pause * 2) || crashes.Count >= MaxCrashes)
        {
            delayed = 0;
            crashes.Clear();
        }

        if (!crashes.TryGetValue((node, incarnation), out long due))
        {
            due = last + loop.Time.ToTimestamp(Pause) ?? now;
            if (due > now)
            {
                // Otherwise many crashes at one moment would delay the next ones for minutes.
                due = Math.Min(due, now + loop.Time.ToTimestamp(longest));
                delayed++;
            }

            last = Math.Max(due, now);
            crashes.Add((node, incarnation), last.Value);
        }

        return due > now ? loop.Time.Until(due) : TimeSpan.Zero;
    }
}
