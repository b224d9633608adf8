using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Load;

/// <summary>
/// The metrics of this program's pool members: instruments of the meter <c>Paxtor</c>. They are read when metrics are
/// collected.
/// </summary>
internal static class PoolMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;
    private static readonly ConcurrentDictionary<
        LoadService,
        (PoolNode Pool, KeyValuePair<string, object?>[] Tags)
    > Members = new();

    static PoolMetrics()
    {
        Meter.UpDownCounter(
            "paxtor.pool.members",
            static () => Measure(static (_, p) => p.Members.Count),
            "{node}",
            "Pool members known to this member."
        );
        Meter.Counter(
            "paxtor.pool.workers.lost",
            static () => Measure(static (_, p) => p.LostCount),
            "{node}",
            "Workers that were lost and restarted by this master."
        );
        Meter.UpDownCounter(
            "paxtor.pool.jobs.ready",
            static () => Measure(static (l, _) => l.Queue.Ready),
            "{job}",
            "Run queue length of this member: job work items that are ready but not running."
        );
        Meter.UpDownCounter(
            "paxtor.pool.jobs.running",
            static () => Measure(static (l, _) => l.Queue.Running),
            "{job}",
            "Job work items running on this member."
        );
        Meter.Counter(
            "paxtor.pool.jobs.placed",
            static () => Measure(static (l, _) => l.Balancer.Placed),
            "{job}",
            "Jobs that this member has placed on a node."
        );
        Meter.Counter(
            "paxtor.pool.jobs.arrived",
            static () => Measure(static (l, _) => l.Queue.ArrivedCount),
            "{job}",
            "Jobs received by this member."
        );
    }

    /// <summary>Begins to measure a member.</summary>
    public static void Add(LoadService loads, PoolNode pool) =>
        Members[loads] = (pool, [new("paxtor.pool.name", pool.PoolName), new("paxtor.node.name", pool.Name)]);

    /// <summary>Ends the measurement of a member.</summary>
    public static void Remove(LoadService loads) => Members.TryRemove(loads, out _);

    private static IEnumerable<Measurement<long>> Measure(Func<LoadService, PoolNode, long> read) =>
        Members.Select(m => new Measurement<long>(read(m.Key, m.Value.Pool), m.Value.Tags));
}
