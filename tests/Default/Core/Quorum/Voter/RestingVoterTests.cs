using Paxtor.Coordination;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Voter;

/// <summary>A sole voter ticks less often while it is idle and alone, and nothing comes later for that.</summary>
public sealed class RestingVoterTests
{
    private static readonly LeaseId Lease = new(77);
    private static readonly TimeSpan Heartbeat = TimeSpan.FromMilliseconds(100);

    private readonly ClusterRun run = ClusterRun.Started(options: new() { Voters = 1, Clients = 1 });
    private readonly SimulatedNode voter;
    private int turns;

    public RestingVoterTests()
    {
        voter = run.Leader!;
        run.Client.Kill();
        run.For(TimeSpan.FromSeconds(30));
        voter.Loop!.RunNow(() => voter.Loop.AtEndOfTurn(() => turns++));
    }

    [Fact]
    public void IdleMinute_TakesFewerTurnsThanHeartbeats_AndItsClientKeepsTheQuorum()
    {
        run.Simulation.AfterEachEvent = () => Assert.True(voter.Store!.HasQuorum);
        run.For(TimeSpan.FromMinutes(1));
        Assert.InRange(turns, 120, 500);
    }

    [Fact]
    public void NodeConnects_ItTicksForEachHeartbeatAgain()
    {
        run.Client.Start();
        run.For(TimeSpan.FromMinutes(1));
        Assert.InRange(turns, 600, int.MaxValue);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(130)]
    [InlineData(260)]
    [InlineData(390)]
    public void Lease_EndsWithinAHeartbeatOfItsDeadline(int renewedAfter)
    {
        TimeSpan timeToLive = TimeSpan.FromSeconds(5);
        run.On(voter, s => s.GrantLeaseAsync(Lease, timeToLive).AsTask());
        run.For(TimeSpan.FromMilliseconds(1_000 + renewedAfter));
        TimeSpan renewed = run.Simulation.Now;
        run.On(voter, s => s.KeepAliveAsync(Lease).AsTask());
        run.Until(() => voter.Voter!.Machine.FindLease(Lease) is null, "the lease to end");
        Assert.InRange(run.Simulation.Now - renewed, timeToLive, timeToLive + (Heartbeat * 1.5));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(130)]
    [InlineData(260)]
    [InlineData(390)]
    public void PausedBrieflyAcrossADeadline_ExtendsTheLease(int renewedAfter)
    {
        run.On(voter, s => s.GrantLeaseAsync(Lease, TimeSpan.FromSeconds(5)).AsTask());
        // The renewal moves the deadline away from the ticks, which begin anew with each write.
        run.For(TimeSpan.FromMilliseconds(1_000 + renewedAfter));
        run.On(voter, s => s.KeepAliveAsync(Lease).AsTask());
        run.For(TimeSpan.FromSeconds(4.3));
        voter.Pause(TimeSpan.FromSeconds(0.9));
        run.For(TimeSpan.FromSeconds(1.3));
        Assert.NotNull(voter.Voter!.Machine.FindLease(Lease));
    }

    [Fact]
    public void Paused_ExtendsItsLeases()
    {
        run.On(voter, s => s.GrantLeaseAsync(Lease, TimeSpan.FromSeconds(5)).AsTask());
        run.For(TimeSpan.FromSeconds(1));
        voter.Pause(TimeSpan.FromSeconds(10));
        run.For(TimeSpan.FromSeconds(13.9));
        Assert.NotNull(voter.Voter!.Machine.FindLease(Lease));
    }
}
