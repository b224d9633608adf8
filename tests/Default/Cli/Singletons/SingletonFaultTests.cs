using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Singletons;

/// <summary>
/// Host processes that share a singleton, over each engine: stopped, killed and paused. What each tenure did lies
/// apart from what every other did, and tokens grow.
/// </summary>
public sealed class SingletonFaultTests
{
    [Theory]
    [Trait("Run", "Full")]
    [InlineData(EngineKind.Quorum)]
    [InlineData(EngineKind.Etcd, Traits = ["Run", "Long"])]
    [InlineData(EngineKind.Postgres, Traits = ["Run", "Long"])]
    public Task StoppedInGoodOrder_AnotherBeginsAtOnce(EngineKind kind) =>
        RunAsync(kind, timeToLive: 90, act: async (first, second, timeline) =>
        {
            int code = await first.StopAsync().WaitAsync(Wait.Limit);
            Timeline.Tenure next = await timeline.NextAsync(t => t.Player == second.Name);
            Timeline.Tenure before = timeline.Tenures.Last(t => t.Player == first.Name);
            Assert.Equal((0, true), (code, before.Ended));
            // Long before the end of its session, two thirds of the time to live away at least.
            Assert.InRange(next.BeginMicros - before.LastMicros, 0, 30_000_000);
        });

    [Theory]
    [InlineData(EngineKind.Quorum, Traits = ["Run", "Long"])]
    [InlineData(EngineKind.Etcd)]
    [InlineData(EngineKind.Postgres, Traits = ["Run", "Long"])]
    public Task Killed_AnotherBegins(EngineKind kind) => RunAsync(kind, async (first, second, timeline) =>
        {
            await first.Process.KillAsync();
            Timeline.Tenure next = await timeline.NextAsync(t => t.Player == second.Name);
            Timeline.Tenure before = timeline.Tenures.Last(t => t.Player == first.Name);
            // Without voters, no node listens that could end its session. So that had a margin to go at least when
            // it last acted; clocks may differ a little.
            Assert.InRange(next.BeginMicros - before.LastMicros, kind == EngineKind.Quorum ? 0 : 3_900_000, 60_000_000);
        });

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(EngineKind.Quorum, true, Traits = ["Run", "Long"])]
    [InlineData(EngineKind.Quorum, false)]
    [InlineData(EngineKind.Etcd, true, Traits = ["Run", "Long"])]
    [InlineData(EngineKind.Postgres, true, Traits = ["Run", "Long"])]
    public Task PausedBeyondItsSession_ActsNoMoreWhenItGoesOn(EngineKind kind, bool heeds) =>
        RunAsync(
            kind,
            async (first, second, timeline) =>
            {
                first.Process.Signal(Signals.SIGSTOP);
                Timeline.Tenure next = await timeline.NextAsync(t =>
                    t.Player == second.Name && t.LastMicros - t.BeginMicros > 1_000_000
                );
                long resumed = timeline.Tenures.Single(t => t.Token == next.Token).LastMicros;
                first.Process.Signal(Signals.SIGCONT);

                // Code that heeds the loss may have stopped before the watchdog looks; then its node lives on and
                // queues again.
                if (!heeds)
                {
                    await first.Gone.WaitAsync(Wait.Limit);
                    Assert.NotEqual(0, await first.Process.ExitAsync());
                }

                await timeline.NextAsync(t => t.Token == next.Token && t.LastMicros > resumed + 3_000_000);
                Assert.Equal(2, timeline.Tenures.Count);
            },
            heeds,
            pauses: true
        );

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(false, Traits = ["Run", "Long"])]
    [InlineData(true)]
    public async Task QuorumLost_CodeThatIgnoresIt_IsEndedWithItsNode_BeforeAnyOtherCouldBegin(bool blocksErrors)
    {
        await using Cluster cluster = new();
        Timeline timeline = new();
        await using Player player = new("p1", cluster.Quorum, timeline, heeds: false, blocksErrors: blocksErrors);
        await timeline.NextAsync(static _ => true);
        foreach (int voter in new[] { 0, 1 })
            cluster[voter].Signal(Signals.SIGSTOP);
        await player.Gone.WaitAsync(Wait.Limit);
        Assert.NotEqual(0, await player.Process.ExitAsync());
        foreach (int voter in new[] { 0, 1 })
            cluster[voter].Signal(Signals.SIGCONT);
        await using Player other = new("p2", cluster.Quorum, timeline);
        await timeline.NextAsync(t => t.Player == other.Name);
        timeline.CheckOneAtATime();
    }

    private static async Task RunAsync(
        EngineKind kind,
        Func<Player, Player, Timeline, Task> act,
        bool heeds = true,
        bool pauses = false,
        int timeToLive = Player.ShortTimeToLive
    )
    {
        await using AnyEngine store = await AnyEngine.StartAsync(kind);
        string engine = store.Address;
        Timeline timeline = new() { PlayersPause = pauses };
        await using Player first = new("p1", engine, timeline, heeds, timeToLive);
        await timeline.NextAsync(static _ => true);
        await using Player second = new("p2", engine, timeline, timeToLive: timeToLive);
        await second.Ready.WaitAsync(Wait.Limit);
        await using (PaxtorNode observer = await PaxtorNode.StartAsync(store.ClientOptions("observer")))
            await Queues.UntilAwaitedAsync(observer.Locks, "beat");
        await act(first, second, timeline);
        timeline.CheckOneAtATime();
    }
}
