using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Connections;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Times the ticks of a voter, one for each heartbeat. A sole voter that is idle, and that no node is connected to,
/// rests: it ticks only as often as its own client expects a status. A write or a connection ends the rest.
/// </summary>
internal sealed class VoterTicker(QuorumVoterOptions options, EventLoop loop, PeerConnections connections, Action tick)
{
    private readonly LoopTimer timer = loop.CreateTimer(static callback => ((Action)callback!)(), tick);

    /// <summary>The end of the log at the last tick.</summary>
    private ulong lastIndex;
    private bool isResting;

    /// <summary>
    /// By how much the present interval may exceed a heartbeat without being late, as a difference of timestamps.
    /// </summary>
    public long Rest { get; private set; }

    /// <summary>Begins the next interval.</summary>
    /// <param name="driver">Null until the cluster is formed.</param>
    /// <param name="isWell">Whether the voter has a quorum and no problem, and is not leaving.</param>
    public void Arm(RaftDriver? driver, bool isWell)
    {
        // A shorter pause passes for a rest, and so extends no lease.
        TimeSpan longestUnnoticed = options.StatusInterval + options.ElectionTimeout;
        isResting = isWell && IsIdleAlone(driver) && !driver!.HasLeaseEndingWithin(longestUnnoticed);
        lastIndex = driver?.Raft.LastIndex ?? 0;
        Rest = isResting ? loop.Time.ToTimestamp(options.StatusInterval - options.HeartbeatInterval) : 0;
        if (isResting)
            timer.ArmTick(options.StatusInterval);
        else
            timer.Arm(options.HeartbeatInterval);
    }

    /// <summary>Ends a rest whose conditions no longer hold. Called at the end of each turn.</summary>
    public void Update(RaftDriver? driver, bool isWell)
    {
        if (!isResting || (isWell && IsIdleAlone(driver)))
            return;
        isResting = false;
        timer.Arm(TimeSpan.Zero);
    }

    public void Cancel()
    {
        isResting = false;
        timer.Cancel();
    }

    private bool IsIdleAlone(RaftDriver? driver) =>
        driver?.Raft is { Role: RaftRole.Leader, Configuration: { Voters.Length: 1, Learners.Length: 0 } } raft
        && raft.LastIndex == lastIndex
        && raft.Applied == lastIndex
        && !connections.IsAnyPeerConnected;
}
