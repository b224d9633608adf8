using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Limits the connections and polls of all of an application's databases.</summary>
internal sealed class PollLimits(TimeSpan shortestInterval, ILogger log)
{
    /// <summary>So many databases may each keep an idle connection.</summary>
    private const int MaxPooled = 10;

    private const int MaxConcurrentPolls = 8;

    /// <summary>Each poll may start a server process, so there are at most 10 a second, on average.</summary>
    private static readonly TimeSpan IntervalPerDatabase = TimeSpan.FromMilliseconds(100);

    private readonly Channel<bool> healthyPolls = Channel.CreateBounded<bool>(MaxConcurrentPolls);
    private readonly Channel<bool> failingPolls = Channel.CreateBounded<bool>(MaxConcurrentPolls);
    private int hasWarnedOfPool;

    public int Databases { get; set; }

    public bool AvoidsPools => Databases > MaxPooled;

    public TimeSpan Interval =>
        TimeSpan.FromTicks(Math.Max(shortestInterval.Ticks, IntervalPerDatabase.Ticks * Databases));

    /// <summary>
    /// A poll writes an item before it starts, and reads one when it has finished. Failing databases have slots of
    /// their own, so that their timeouts do not delay the others.
    /// </summary>
    public Channel<bool> SlotsFor(OutboxRelay relay) => relay.IsFailing ? failingPolls : healthyPolls;

    public void WarnIfBoundToPool(OutboxDatabase database)
    {
        if (database.IsBoundToPool && Interlocked.Exchange(ref hasWarnedOfPool, 1) == 0)
            OutboxLog.BoundToPool(log, database.ContextType.Name, database.Name, Databases);
    }
}
