namespace Paxtor.Testing;

/// <summary>Options for the size, timing and network of a <see cref="SimulatedCluster"/>.</summary>
public sealed record SimulatedClusterOptions
{
    /// <summary>
    /// The number of voters (<c>v1@sim</c>, <c>v2@sim</c> and so on), from 1 to 9, usually 3 or 5. The default is 3.
    /// </summary>
    public int Voters { get; init; } = 3;

    /// <summary>
    /// The number of clients (<c>c1@sim</c>, <c>c2@sim</c> and so on), which do not vote. The default is 2.
    /// </summary>
    public int Clients { get; init; } = 2;

    /// <summary>
    /// The number of spare nodes (<c>s1@sim</c>, <c>s2@sim</c> and so on), which have an empty disk and can become
    /// voters later. The default is 0.
    /// </summary>
    public int Spares { get; init; }

    /// <summary>
    /// The session TTL, in whole seconds: how long a node keeps its locks and virtual actors after its last contact
    /// with the quorum. The default is 10 s.
    /// </summary>
    public TimeSpan SessionTimeToLive { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How much earlier than the voters a node considers its session expired. The default is 1 s.</summary>
    public TimeSpan SessionMargin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The leader's heartbeat interval. The default is 100 ms.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a voter waits for a leader before it starts an election. The default is 800 ms.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromMilliseconds(800);

    /// <summary>The number of applied log entries between a voter's snapshots. The default is 10,000.</summary>
    public int SnapshotEntries { get; init; } = 10_000;

    /// <summary>The number of log entries that a voter keeps when it takes a snapshot. The default is 1,024.</summary>
    public int SnapshotTailEntries { get; init; } = 1_024;

    /// <summary>The actor classes that every node registers, and their serializer. The default has none.</summary>
    /// <remarks>Messages are serialized even between actors on the same node.</remarks>
    public ProcessOptions Processes { get; init; } = new();

    /// <summary>Whether the nodes run actors. Tests of the layers below run faster without them.</summary>
    internal bool HasActors { get; init; } = true;

    /// <summary>See <see cref="PaxtorOptions.OnLost"/>.</summary>
    internal OnLost OnLost { get; init; } = OnLost.FailFast;

    /// <summary>
    /// How other nodes learn that a node's process has crashed. The default is
    /// <see cref="CrashNoticeDelivery.AtOnce"/>.
    /// </summary>
    /// <remarks>A machine failure never produces a notice.</remarks>
    public CrashNoticeDelivery CrashNotices { get; init; }

    /// <summary>The initial network conditions. The default is a network without faults.</summary>
    public NetworkConditions Network { get; init; } = new();
}
