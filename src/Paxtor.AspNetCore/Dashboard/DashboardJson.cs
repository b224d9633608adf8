using System.Text.Json.Serialization;
using Paxtor.Node;
using Paxtor.Pools;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>All that the page gets and sends as JSON, generated for Native AOT.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DashboardActions.ActionRequest))]
[JsonSerializable(typeof(ActorState))]
[JsonSerializable(typeof(ClusterActivity))]
[JsonSerializable(typeof(ClusterEvent[]))]
[JsonSerializable(typeof(ClusterPart))]
[JsonSerializable(typeof(DateTimeOffset))]
[JsonSerializable(typeof(HistoryRows))]
[JsonSerializable(typeof(JobArguments))]
[JsonSerializable(typeof(JobRowPage))]
[JsonSerializable(typeof(KeysPart))]
[JsonSerializable(typeof(List<object>))]
[JsonSerializable(typeof(LockRows))]
[JsonSerializable(typeof(MembersPart))]
[JsonSerializable(typeof(NameRows))]
[JsonSerializable(typeof(NodeRow[]))]
[JsonSerializable(typeof(PoolRow[]))]
[JsonSerializable(typeof(QueuedJobRow[]))]
[JsonSerializable(typeof(QueueRow[]))]
[JsonSerializable(typeof(ErrorBody))]
[JsonSerializable(typeof(RunRow[]))]
[JsonSerializable(typeof(ServiceRow))]
[JsonSerializable(typeof(SkippedRow))]
[JsonSerializable(typeof(StoredActors))]
[JsonSerializable(typeof(Viewer))]
internal sealed partial class DashboardJson : JsonSerializerContext;

/// <summary>What a page learns first: what it may do, and the node and version that serve it.</summary>
internal sealed record Viewer(DashboardRole Role, string Node, Guid Version, bool CanReadState);

internal sealed record ErrorBody(string Message);

internal sealed record ClusterPart(
    string Cluster,
    string? Id,
    bool HasVoters,
    bool HasQuorum,
    bool IsSplit,
    string? Engine,
    bool ChangesVoters,
    string? Problem,
    string? Leader,
    long Term,
    VoterRow[] Voters,
    VoterRow[]? Servers
);

internal sealed record VoterRow(
    string Name,
    string? Endpoint,
    bool IsReached,
    string? Role,
    bool Works,
    long Lag,
    string? Problem,
    DateTimeOffset? CertificateExpires
);

internal sealed record MembersPart(
    int Spare,
    bool IsReached,
    string? WaitsFor,
    IEnumerable<MemberRow> Members,
    IEnumerable<WillingRow> Willing
);

internal sealed record MemberRow(string Name, string? Zone, bool IsVoter, bool IsLeaving);

internal sealed record WillingRow(string Name, string? Zone);

internal sealed record KeysPart(IndexState Locks, IndexState Names, IReadOnlyList<DeadlockRow> Deadlocks);

internal sealed record PoolRow(
    string Name,
    IReadOnlyList<PoolMemberView> Members,
    long Succeeded,
    long Failed,
    IReadOnlyList<FailedJob> Failures
);

/// <summary>A singleton whose record cannot be read.</summary>
internal sealed record SkippedRow(string Key, string Problem);

/// <summary>A node that has a session, or has lost one lately.</summary>
internal sealed record NodeRow(string Name)
{
    public string? Endpoint { get; init; }

    /// <summary>The number of process classes that it declares.</summary>
    public int Classes { get; init; }

    /// <summary>Whether it takes no names, for maintenance.</summary>
    public bool KeepsOutNames { get; init; }

    public int Locks { get; init; }

    public int Names { get; init; }

    /// <summary>How many seconds its session lives after a renewal, as far as seen; 0 if unknown.</summary>
    public int TimeToLive { get; init; }

    /// <summary>When its session ends if it stays silent. Null while it renews the session.</summary>
    public DateTimeOffset? EndsAt { get; init; }

    /// <summary>When it crashed or its session expired. Null for nodes that have a session.</summary>
    public DateTimeOffset? LostAt { get; init; }
}
