using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Node;

/// <summary>
/// Metrics of all nodes in this program, with the meter <c>Paxtor</c>. They are computed when a collector reads them.
/// </summary>
internal static class NodeGauges
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;
    private static readonly ConcurrentDictionary<NodeRuntime, KeyValuePair<string, object?>[]> Nodes = new();

    static NodeGauges()
    {
        Gauge("paxtor.quorum.available", "{node}", "1 while this node reaches a quorum, otherwise 0.", static (s, _) =>
            s.HasQuorum ? 1 : 0
        );
        Gauge(
            "paxtor.session.valid",
            "{node}",
            "1 while this node has a valid session, which it needs to own anything, otherwise 0.",
            static (s, _) => s.SessionValid ? 1 : 0
        );
        Gauge("paxtor.quorum.leader", "{node}", "1 on the leader, otherwise 0.", static (s, _) =>
            s.Role == "leader" ? 1 : 0
        );
        Gauge("paxtor.store.revision", "{revision}", "The latest store revision known to this node.", static (s, _) =>
            s.Revision
        );
        Gauge("paxtor.quorum.term", "{term}", "The voter's Raft term.", static (_, v) => v?.Term);
        Gauge(
            "paxtor.quorum.log.entries",
            "{entry}",
            "Entries in the voter's log that have not been compacted into a snapshot.",
            static (_, v) => v is null ? null : v.LastIndex - v.FirstIndex + 1
        );
        Gauge(
            "paxtor.quorum.log.uncommitted",
            "{entry}",
            "Entries in the voter's log that are not known to be committed.",
            static (_, v) => v is null ? null : v.LastIndex - v.CommitIndex
        );
        Meter.Gauge(
            "paxtor.session.witnessed",
            static () => Measure<int>(static n => n.Witness?.IsActive == true ? 1 : 0),
            "{node}",
            "1 while a crash witness would notify other nodes immediately if this process crashed, otherwise 0."
        );
        Meter.Gauge(
            "paxtor.node.starved",
            static () => Measure<int>(static n => n.Services.Starvation.IsStarved ? 1 : 0),
            "{node}",
            "1 while the thread pool is starved, so that the node leaves new work to others, otherwise 0."
        );
        Meter.Gauge(
            "paxtor.quorum.spare",
            static () => Measure(static n => n.Reporter.State.SpareVoters),
            "{node}",
            "Voters that can still fail without losing the quorum. Reported only by the leader of a cluster with "
                + "several voters."
        );
        Meter.Gauge(
            "paxtor.quorum.voters.down",
            static () => Measure(static n => n.Reporter.State.DownVoters),
            "{node}",
            "Voters that do not answer the leader. Reported only by the leader of a cluster with several voters."
        );
        Meter.Gauge(
            "paxtor.certificate.remaining",
            static () =>
                Measure(static n => (n.Settings.Security.Expires - TimeProvider.System.GetUtcNow())?.TotalDays),
            "d",
            "Days until the node's certificate expires. Not reported by nodes that use a secret."
        );
        Meter.Gauge(
            "paxtor.quorum.disk.free",
            static () => Measure(static n => (n.Engine as EmbeddedEngine)?.FreeDiskBytes),
            "By",
            "Disk space available to the voter's data directory."
        );
        Meter.Gauge(
            "paxtor.quorum.memory.needed",
            static () => Measure(static n => MemoryOf(n)?.NeededBytes),
            "By",
            "The heap that the voter can need for a store of the current size."
        );
        Meter.Gauge(
            "paxtor.quorum.memory.limit",
            static () => Measure(static n => MemoryOf(n)?.LimitBytes),
            "By",
            "The heap limit of the voter's process."
        );
        Meter.Gauge(
            "paxtor.quorum.memory.low",
            static () => Measure<int>(static n => MemoryOf(n) is { } memory ? (memory.IsLow ? 1 : 0) : null),
            "{node}",
            "1 while the store is about to outgrow the voter's memory, otherwise 0."
        );
    }

    /// <summary>Adds a node to the metrics.</summary>
    public static void Add(NodeRuntime node, string name, string cluster) =>
        Nodes[node] = [new("paxtor.node.name", name), new("paxtor.cluster.name", cluster)];

    /// <summary>Removes a node that has stopped.</summary>
    public static void Remove(NodeRuntime node) => Nodes.TryRemove(node, out _);

    private static VoterMemory? MemoryOf(NodeRuntime node) => (node.Engine as EmbeddedEngine)?.Memory;

    private static void Gauge(
        string name,
        string unit,
        string description,
        Func<PaxtorNodeStatus, PaxtorVoterStatus?, long?> read
    ) => Meter.Gauge(name, () => Measure(n => read(n.Reporter.Status, n.Reporter.State.Voter)), unit, description);

    private static IEnumerable<Measurement<T>> Measure<T>(Func<NodeRuntime, T?> read)
        where T : struct =>
        Nodes.SelectMany(n => read(n.Key) is { } value ? new Measurement<T>[] { new(value, n.Value) } : []);
}
