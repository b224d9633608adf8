namespace Paxtor.Foundation.Time;

/// <summary>
/// How long a node waits for the store and for other nodes, where that has no setting of its own. All derive from the
/// request timeout and the session. None affects safety, which rests on the lease alone.
/// </summary>
internal sealed class NodeTimeouts
{
    /// <summary>Short enough that the loss of the quorum is reported within 2 s.</summary>
    public static readonly TimeSpan DefaultRequestTimeout = TimeSpan.FromMilliseconds(1_800);

    /// <summary>The stall that the default session survives, rounded up from 5.7 s.</summary>
    private static readonly TimeSpan DefaultSurvivedStall = TimeSpan.FromSeconds(6);

    private readonly TimeSpan extension;

    private NodeTimeouts(TimeSpan extension) => this.extension = extension;

    public static NodeTimeouts Default { get; } = new(TimeSpan.Zero);

    /// <summary>Until a lock request or an activation that does not wait for a quorum reports its absence.</summary>
    public TimeSpan QuorumReply => Extended(1_750);

    /// <summary>Until a starting node warns that it has no quorum. Longer than the first election takes.</summary>
    public TimeSpan FirstQuorum => Extended(2_000);

    /// <summary>Until a lock request that gave up is answered, although the store may still have it queued.</summary>
    public TimeSpan LockWithdrawal => Extended(1_000);

    /// <summary>How long a save is retried without a quorum, if none of its earlier attempts can commit.</summary>
    public TimeSpan SaveWithoutQuorum => Extended(2_000);

    /// <summary>How long a save is retried while its outcome is unknown.</summary>
    public TimeSpan SaveWithUnknownOutcome => Extended(10_000);

    /// <summary>Until calls fail that wait for a connection to another node.</summary>
    public TimeSpan PeerConnection => Extended(3_000);

    /// <summary>For another node's part in moving or balancing actors, which then continues without it.</summary>
    public TimeSpan PeerReply => Extended(2_000);

    /// <summary>For finding an actor, or asking whether it runs. By default, as long as a call waits.</summary>
    public TimeSpan ActorLookup => Extended(5_000);

    /// <summary>For another node's part in the search for a cycle of calls.</summary>
    public TimeSpan CycleProbe => Extended(1_000);

    /// <summary>For other nodes during a readiness check, to which Kubernetes gives a second by default.</summary>
    public TimeSpan ReadinessProbe => Extended(700);

    /// <summary>How long work may wait for the thread pool before that counts as starved.</summary>
    public TimeSpan ThreadPoolStarvation => Extended(2_000);

    /// <summary>Until a silent voter no longer counts as having a quorum. Voters report twice a second.</summary>
    public TimeSpan VoterSilence => Extended(1_500);

    /// <summary>Until a silent PostgreSQL server no longer counts as a quorum. It is polled every second.</summary>
    public TimeSpan PostgreSqlSilence => Extended(1_950);

    /// <summary>Until etcd's quorum counts as lost. Below 2 s, since the check may run one tick late.</summary>
    public TimeSpan EtcdSilence => Extended(1_600);

    /// <summary>Until a probe of an etcd member is abandoned, along with the connections to that member.</summary>
    public TimeSpan EtcdProbe => Extended(1_200);

    /// <summary>For the status, member list or alarms of an etcd member.</summary>
    public TimeSpan EtcdStatus => Extended(1_000);

    /// <summary>For the first list of etcd's members or alarms, since no earlier one can stand in for it.</summary>
    public TimeSpan EtcdFirstList => Extended(10_000);

    /// <summary>How long the etcd member that handles a first login may be silent while another responds.</summary>
    public TimeSpan EtcdLoginSilence => Extended(3_000);

    /// <summary>Extends each timeout by as much as the request timeout, if the session allows that.</summary>
    /// <param name="requestTimeout">The timeout of one store request.</param>
    /// <param name="survivedStall">How long the session survives without a successful renewal.</param>
    public static NodeTimeouts Derive(TimeSpan requestTimeout, TimeSpan survivedStall)
    {
        TimeSpan wanted = requestTimeout - DefaultRequestTimeout;

        // A node must leave a hung server in time to renew its session at another. With a request timeout of 30 s and
        // the default session, it would otherwise wait for that server until it had lost all its locks.
        TimeSpan affordable = (survivedStall - DefaultSurvivedStall) / 2;

        TimeSpan extension = wanted < affordable ? wanted : affordable;
        return extension > TimeSpan.Zero ? new NodeTimeouts(extension) : Default;
    }

    private TimeSpan Extended(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds) + extension;
}
