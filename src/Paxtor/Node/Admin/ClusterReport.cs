using Paxtor.Coordination;

namespace Paxtor.Node;

/// <summary>
/// What the leader of the embedded quorum reports to a dashboard. With another store, the node that serves it does.
/// </summary>
/// <param name="Events">The newest events of the cluster, at most some hundred, in the order of their times.</param>
/// <param name="Sessions">The time until each lease ends unless it is renewed, by <see cref="LeaseId.Value"/>.</param>
internal sealed record ClusterReport(IReadOnlyList<ClusterEvent> Events, IReadOnlyDictionary<long, TimeSpan> Sessions)
{
    /// <summary>The report of an engine or a leader that keeps none.</summary>
    public static ClusterReport Empty { get; } = new([], new Dictionary<long, TimeSpan>());
}

/// <summary>An event of the cluster.</summary>
/// <param name="Id">An id that no other event has. An event whose text has changed keeps its id.</param>
/// <param name="At">When the leader saw it, by its clock.</param>
/// <param name="Kind">The kind.</param>
/// <param name="Node">The name of the node that it is about. Null if it is about several nodes.</param>
/// <param name="Text">A sentence. It may contain the names of nodes, and text of operators.</param>
internal sealed record ClusterEvent(string Id, DateTimeOffset At, ClusterEventKind Kind, string? Node, string Text)
{
    /// <summary>Whether a node has crashed, or its session has expired.</summary>
    public bool IsLoss =>
        Kind == ClusterEventKind.SessionEnded
        && (
            Text.Contains(" expired.", StringComparison.Ordinal)
            || Text.Contains(" crashed.", StringComparison.Ordinal)
            || Text.Contains(" was lost.", StringComparison.Ordinal)
        );
}

/// <summary>The kinds of events of a cluster.</summary>
internal enum ClusterEventKind
{
    /// <summary>Another voter leads.</summary>
    Election,

    /// <summary>The session of a node has ended, and with it the node's locks and names.</summary>
    SessionEnded,

    /// <summary>A node has begun a session.</summary>
    NodeJoined,

    /// <summary>Processes with names have moved to another node.</summary>
    NamesMoved,

    /// <summary>A node votes from now on, or no longer.</summary>
    VotersChanged,

    /// <summary>An operator has changed something.</summary>
    Action,
}
