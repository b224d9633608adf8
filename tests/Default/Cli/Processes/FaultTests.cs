namespace Paxtor.Cli.Tests.Processes;

/// <summary>
/// Real processes that are killed, paused and restarted under load. The register never loses an update, and tokens only
/// grow.
/// </summary>
public sealed class FaultTests
{
    private const double TimeToLive = 3;
    private static readonly int SomeIncrements = TestOptions.Scale(20, 50);

    [Fact]
    [Trait("Run", "Long")]
    public async Task OwnerKilled_AnotherGoesOn() =>
        await RunAsync(
            async (cluster, load) =>
            {
                string owner = await load.Tenures.NextGrantAsync(static _ => true).WaitAsync(Wait.Limit);
                await load.RemoveAsync(owner);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
            }
        );

    [Fact]
    public async Task LeaderKilled_LoadGoesOn_AndItComesBack() =>
        await RunAsync(
            async (cluster, load) =>
            {
                int leader = await cluster.UntilHealthyAsync();
                await cluster.KillAsync(leader);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
                cluster.Start(leader);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
                // Another one now: the one that came back must have caught up, or there is no majority.
                await cluster.KillAsync(leader == 0 ? 1 : 0);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
            }
        );

    [Fact]
    [Trait("Run", "Long")]
    public async Task FollowerKilled_LoadGoesOn() =>
        await RunAsync(
            async (cluster, load) =>
            {
                int follower = (await cluster.UntilHealthyAsync() + 1) % Cluster.Voters;
                await cluster.KillAsync(follower);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
            }
        );

    [Fact]
    [Trait("Run", "Full")]
    public async Task OwnerPausedBeyondItsTimeToLive_IsSucceeded_AndItsLateWriteIsRefusedOrNeverMade() =>
        await RunAsync(
            async (cluster, load) =>
            {
                string owner = await load.Tenures.NextGrantAsync(static _ => true).WaitAsync(Wait.Limit);
                load[owner].Process.Signal(Signals.SIGSTOP);
                await load.Tenures.NextGrantAsync(w => w != owner).WaitAsync(Wait.Limit);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
                load[owner].Process.Signal(Signals.SIGCONT);
                // It must notice, take a new session, and own the lock again in its turn.
                await load.Tenures.NextGrantAsync(w => w == owner).WaitAsync(Wait.Limit);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
            }
        );

    [Fact]
    [Trait("Run", "Long")]
    public async Task LeaderPausedAndResumed_LoadGoesOn() =>
        await RunAsync(
            async (cluster, load) =>
            {
                int leader = await cluster.UntilHealthyAsync();
                cluster[leader].Signal(Signals.SIGSTOP);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
                cluster[leader].Signal(Signals.SIGCONT);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
            }
        );

    [Fact]
    [Trait("Run", "Full")]
    public async Task WholeClusterKilledInMidLoad_GoesOnFromDisk_AndTokensGrow() =>
        await RunAsync(
            async (cluster, load) =>
            {
                long before = load.Tenures.GreatestToken;
                for (int i = 0; i < Cluster.Voters; i++)
                    await cluster.KillAsync(i);
                for (int i = 0; i < Cluster.Voters; i++)
                    cluster.Start(i);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
                Assert.True(load.Tenures.GreatestToken > before);
            }
        );

    private static async Task RunAsync(Func<Cluster, Load, Task> act)
    {
        await using Cluster cluster = new();
        await using Load load = new(cluster.Quorum, workers: TestOptions.Scale(3, 4), TimeToLive, static arguments =>
            ChildProcess.Start("TestWorker", ["lock", .. arguments])
        );
        await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
        await act(cluster, load);
        Assert.Empty(load.Register.Faults);
        Assert.Empty(load.Tenures.Faults);
    }
}
