namespace Paxtor.Foundation.Time;

/// <summary>
/// How long a node waits for the store and for other nodes. These timeouts have no settings, and derive from those
/// that do. None affects safety, which rests on the lease alone.
/// </summary>
/// <remarks>The defaults just below 2 s keep the promise that a lost quorum is reported within that time.</remarks>
internal sealed class NodeTimeouts
{
    public static readonly TimeSpan DefaultRequestTimeout = TimeSpan.FromMilliseconds(1_800);
    public static readonly TimeSpan DefaultCallTimeout = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan DefaultStopTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The stall that the default session survives, rounded up from 5.7 s.</summary>
    private static readonly TimeSpan DefaultSurvivedStall = TimeSpan.FromSeconds(6);

    private readonly TimeSpan extension;
    private readonly TimeSpan shutdownExtension;

    private NodeTimeouts(TimeSpan extension, TimeSpan shutdownExtension)
    {
        this.extension = extension;
        this.shutdownExtension = shutdownExtension;
    }

    public static NodeTimeouts Default { get; } = new(TimeSpan.Zero, TimeSpan.Zero);

    /// <summary>Until an activation, or a lock request that must not wait, reports that there is no quorum.</summary>
    public TimeSpan QuorumReply => Extended(1_750);

    /// <summary>Until a starting node warns that it has no quorum. Longer than the first election takes.</summary>
    public TimeSpan FirstQuorum => Extended(2_000);

    /// <summary>Until a lock request that gave up is answered, although the store may still have it queued.</summary>
    public TimeSpan LockWithdrawal => Extended(1_000);

    /// <summary>How long a save is retried without a quorum, if none of its earlier attempts can commit.</summary>
    public TimeSpan SaveWithoutQuorum => Extended(2_000);

    /// <summary>How long a save is retried while its outcome is unknown.</summary>
    public TimeSpan SaveWithUnknownOutcome => Extended(10_000);

    /// <summary>How long calls wait for a connection to another node.</summary>
    public TimeSpan PeerConnection => Extended(3_000);

    /// <summary>How long SignalR messages are kept for an instance that is not connected.</summary>
    public TimeSpan BackplaneConnection => Extended(5_000);

    /// <summary>For another node's actor count, or the next message that it forwards to a moved actor.</summary>
    public TimeSpan PeerReply => Extended(2_000);

    /// <summary>How long an exiting actor or topic waits for other nodes, before it exits without them.</summary>
    public TimeSpan Handover => TimeSpan.FromSeconds(2) + shutdownExtension;

    /// <summary>For finding an actor, or asking whether it runs.</summary>
    public TimeSpan ActorLookup => Extended(5_000);

    /// <summary>For another node's part in the search for a cycle of calls.</summary>
    public TimeSpan CycleProbe => Extended(1_000);

    /// <summary>For other nodes during a readiness check. The default fits Kubernetes' probe of 1 s.</summary>
    public TimeSpan ReadinessProbe => Extended(700);

    /// <summary>How long work may wait for the thread pool before that counts as starved.</summary>
    public TimeSpan ThreadPoolStarvation => Extended(2_000);

    /// <summary>Until a silent voter no longer counts as having a quorum. Voters report twice a second.</summary>
    public TimeSpan VoterSilence => Extended(1_500);

    /// <summary>Until a silent PostgreSQL server no longer counts as a quorum. It is polled every second.</summary>
    public TimeSpan PostgreSqlSilence => Extended(1_950);

    /// <summary>Until etcd's quorum counts as lost. The check may run one tick late.</summary>
    public TimeSpan EtcdSilence => Extended(1_600);

    /// <summary>Until a probe of an etcd member is abandoned, along with the connections to that member.</summary>
    public TimeSpan EtcdProbe => Extended(1_200);

    /// <summary>For the status, member list or alarms of an etcd member.</summary>
    public TimeSpan EtcdStatus => Extended(1_000);

    /// <summary>For the first list of etcd's members or alarms, since no earlier one can stand in for it.</summary>
    public TimeSpan EtcdFirstList => Extended(10_000);

    /// <summary>How long the etcd member that handles a first login may be silent while another responds.</summary>
    public TimeSpan EtcdLoginSilence => Extended(3_000);

    /// <summary>Extends the timeouts by as much as all of these limits exceed their defaults.</summary>
    /// <param name="requestTimeout">The timeout of one store request.</param>
    /// <param name="callTimeout">The default timeout of actor calls, which may be infinite.</param>
    /// <param name="survivedStall">How long the session survives without a successful renewal.</param>
    /// <param name="stopTimeout">The limit of a graceful shutdown. It affects only <see cref="Handover"/>.</param>
    public static NodeTimeouts Derive(
        TimeSpan requestTimeout,
        TimeSpan callTimeout,
        TimeSpan survivedStall,
        TimeSpan stopTimeout
    )
    {
        TimeSpan growth = requestTimeout - DefaultRequestTimeout;

        // A call that timed out while it still waited for a connection would not learn that it is safe to retry.
        if (callTimeout != Timeout.InfiniteTimeSpan)
            growth = Limit(growth, callTimeout - DefaultCallTimeout);

        // A node must leave a hung server in time to renew its session at another. With a request timeout of 30 s and
        // the default session, it would otherwise wait for that server until it had lost all its locks.
        growth = Limit(growth, (survivedStall - DefaultSurvivedStall) / 2);

        // A hung peer must leave the shutdown enough time to release the node's locks.
        TimeSpan shutdownGrowth = Limit(growth, (stopTimeout - DefaultStopTimeout) / 3);
        return new NodeTimeouts(growth, shutdownGrowth);
    }

    /// <summary>Returns the smaller time, or zero if that is negative: no timeout falls below its default.</summary>
    private static TimeSpan Limit(TimeSpan wanted, TimeSpan room) =>
        TimeSpan.FromTicks(Math.Max(0, Math.Min(wanted.Ticks, room.Ticks)));

    private TimeSpan Extended(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds) + extension;
}
