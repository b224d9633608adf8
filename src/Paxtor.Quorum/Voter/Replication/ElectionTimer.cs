using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Divides each heartbeat interval into the ticks of the Raft core, so that a voter campaigns at the tick that the core
/// has chosen at random, and not at the end of the interval.
/// </summary>
internal sealed class ElectionTimer
{
    private const int TicksPerHeartbeat = QuorumVoterOptions.TicksPerHeartbeat;
    private const int NotArmed = int.MaxValue;

    private readonly TimeProvider clock;
    private readonly LoopTimer timer;
    private readonly int electionTicks;

    /// <summary>The length of a tick, as a difference of timestamps.</summary>
    private readonly long tickLength;

    private long intervalBegan;

    /// <summary>The ticks of this interval that were reported to the core.</summary>
    private int ticksReported;

    /// <summary>The tick of this interval at which the timer fires.</summary>
    private int armedFor = NotArmed;

    /// <summary>Makes a timer whose callback, <paramref name="due"/>, must call <see cref="OnDue"/>.</summary>
    public ElectionTimer(QuorumVoterOptions options, EventLoop loop, Action due)
    {
        clock = loop.Time;
        electionTicks = options.ElectionTicks;
        tickLength = clock.ToTimestamp(options.HeartbeatInterval / TicksPerHeartbeat);
        timer = loop.CreateTimer(static callback => ((Action)callback!)(), due);
    }

    /// <summary>Begins an interval, and returns the length of the last one, as a difference of timestamps.</summary>
    public long BeginInterval(long now)
    {
        long length = now - intervalBegan;
        intervalBegan = now;
        return length;
    }

    /// <summary>Tells the core how late an interval has ended, so that it can adapt its election timeout.</summary>
    public void ReportDelay(RaftNode raft, long intervalLength)
    {
        long ticksLate = (intervalLength / tickLength) - TicksPerHeartbeat;
        raft.Late((int)Math.Min(ticksLate, electionTicks));
    }

    /// <summary>Returns the ticks of the last interval that the core has not seen, and counts from 0 again.</summary>
    public int TakeUnreportedTicks()
    {
        int unreported = TicksPerHeartbeat - ticksReported;
        ticksReported = 0;
        Cancel();
        return unreported;
    }

    /// <summary>Arms the timer if the core campaigns within this interval. Called at the end of a turn.</summary>
    public void Schedule(RaftNode raft)
    {
        int ticksToCampaign = raft.TicksToCampaign;
        bool isInInterval = ticksToCampaign < TicksPerHeartbeat - ticksReported;
        int due = isInInterval ? ticksReported + ticksToCampaign : NotArmed;
        if (due == armedFor)
            return;
        Cancel();
        armedFor = due;
        if (isInInterval)
            timer.Arm(clock.Until(intervalBegan + (due * tickLength)));
    }

    public void Cancel()
    {
        if (armedFor != NotArmed)
            timer.Cancel();
        armedFor = NotArmed;
    }

    public void OnDue(RaftDriver driver)
    {
        armedFor = NotArmed;
        CatchUp(driver);
    }

    /// <summary>Handles a voter that has disconnected or said goodbye. If it led, the core campaigns soon.</summary>
    public void OnVoterLost(RaftDriver driver, ulong voterId)
    {
        driver.Raft.PeerUnreachable(voterId);
        if (driver.Raft.Leader != voterId)
            return;
        CatchUp(driver); // so that the core's delay begins now
        driver.Raft.LeaderUnreachable();
    }

    /// <summary>
    /// Reports the ticks that have passed, but no more than one interval has. A voter that was paused must first read
    /// the frames that arrived meanwhile, or it would think that the leader is silent.
    /// </summary>
    private void CatchUp(RaftDriver driver)
    {
        int passed = (int)Math.Min((clock.GetTimestamp() - intervalBegan) / tickLength, TicksPerHeartbeat);
        if (passed <= ticksReported)
            return;
        int unreported = passed - ticksReported;
        ticksReported = passed;
        driver.TickCore(unreported);
    }
}
