using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.State;
using Paxtor.Testing;
using static Paxtor.Tests.Names.IdleTimeoutTests;
using static Paxtor.Tests.Names.SimulatedNameTests;

namespace Paxtor.Tests.Names;

/// <summary>Classes without an idle time-out in a small store, in virtual time.</summary>
public sealed class NameRoomTests
{
    private const string Warning = "of the class drawer.v1, which has no IdleTimeout";

    /// <summary>Its share for names takes about 250 of them.</summary>
    private const int StoreBytes = 48_000;

    private readonly TestLog log = new(LogLevel.Warning);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LeastRecentlyUsedActors_MakeRoom_AfterAWarning(bool isReported)
    {
        SimulatedCluster cluster = Begin(isReported);
        SimulatedNode node = cluster["c1@sim"];
        Run(cluster, node, async () =>
        {
            Pid busy = await node.Names.Get<IDrawer>("busy").SelfAsync();
            await node.Names.Get<IDrawer>("saved").PutAsync();
            await node.Names.Get<IDrawer>("tied").TieAsync("timer");
            await UseAsync(0, 80);
            Assert.Empty(log.Lines);
            // Where states have a smaller share, room is made for them.
            int warned = isReported ? 130 : 170;
            await UseAsync(80, warned);
            Assert.True(log.Has(Warning), log.ToString());
            Assert.Equal(0, Sum(cluster, static n => n.Metrics.Evictions));

            await UseAsync(warned, 500);
            Assert.InRange(Sum(cluster, static n => n.Metrics.Evictions), 200, 400);
            Assert.InRange(log.CountOf(Warning), 1, cluster.Nodes.Count);
            Assert.True(log.Has("deactivates the least recently used"), log.ToString());
            Assert.Null(await node.Names.LookupAsync<IDrawer>("saved"));
            Assert.Null(await node.Names.LookupAsync<IDrawer>(100));
            Assert.NotNull(await node.Names.LookupAsync<IDrawer>(450));
            Assert.NotNull(await node.Names.LookupAsync<IDrawer>("tied"));
            Assert.Equal(busy, await node.Names.Get<IDrawer>("busy").SelfAsync());

            async Task UseAsync(int from, int to)
            {
                for (int i = from; i < to; i++)
                {
                    await node.Names.Get<IDrawer>(i).SelfAsync();
                    if (i % 60 == 0)
                        await node.Names.Get<IDrawer>("busy").SelfAsync();
                    await node.Delay(TimeSpan.FromMilliseconds(200));
                }
            }
        });
    }

    [Fact]
    public async Task IdleActors_MakeRoom_BeforeStatesStopFitting()
    {
        SimulatedCluster cluster = Begin(isReported: true);
        SimulatedNode node = cluster["c1@sim"];
        int saved = 0;
        Task<CallFaultedException>? full = null;
        Task done = node.Run(() =>
            full = Assert.ThrowsAsync<CallFaultedException>(async () =>
            {
                for (; ; saved++)
                {
                    await node.Names.Get<IDrawer>(saved).PutAsync();
                    // The last tenth of this store takes only nine keys, and must last from one choice to the next.
                    await node.Delay(TimeSpan.FromSeconds(saved < 60 ? 0 : 1.5));
                }
            })
        );
        Assert.True(cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(10)));
        Assert.Contains("states may grow only", (await full!).Message, StringComparison.Ordinal);
        Assert.True(log.Has(Warning), log.ToString());
        // Those of the last 10 to 15 s. Without evictions, 89 states fit.
        Assert.InRange(Sum(cluster, static n => n.Host.Count), 1, 12);
        Assert.InRange(saved, 130, 250);
    }

    [Fact]
    public void StoreThatLargeStatesFill_KeepsItsFewActors()
    {
        SimulatedCluster cluster = Begin(isReported: true);
        SimulatedNode node = cluster["c1@sim"];
        Transaction fill = Transaction.Of(Operation.Put(StateKeys.OfName("large"), new byte[21_000]));
        node.Loop!.Post(static s => _ = s.Store!.CommitAsync(s.fill).AsTask(), (node.Store, fill));
        Run(cluster, node, async () =>
        {
            await node.Names.Get<IDrawer>(1).PutAsync();
            await node.Delay(TimeSpan.FromSeconds(30));
        });
        Assert.InRange(cluster["v1@sim"].Voter!.Machine.StoredBytes, StoreBytes / 2 * 0.9, StoreBytes / 2);
        Assert.Equal(0, Sum(cluster, static n => n.Metrics.Evictions));
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("no state")]
    [InlineData("stays")]
    [InlineData("never")]
    [InlineData("own name")]
    [InlineData("own name that stays")]
    public void OtherActors_Stay_AndTheErrorNamesTheOption(string kind)
    {
        SimulatedCluster cluster = Begin(isReported: true, o =>
        {
            o.Stays = kind == "stays";
            o.IdleTimeout = kind == "never" ? Timeout.InfiniteTimeSpan : null;
        });
        SimulatedNode node = cluster["c1@sim"];
        NameOptions? own =
            kind == "own name that stays" ? new() { Stays = true, IdleTimeout = TimeSpan.FromDays(1) } : null;
        Run(cluster, node, async () =>
        {
            QuorumUnavailableException error = await Assert.ThrowsAsync<QuorumUnavailableException>(async () =>
            {
                for (int i = 0; i < 1_000; i++)
                {
                    if (kind == "no state")
                        await node.Names.Get<IPostbox>(new Processes.Board().Id).SignAsync("");
                    else if (kind.StartsWith("own name", StringComparison.Ordinal))
                        await node
                            .Processes.Get<IDrawer>(node.Names.Name(i, ProcessSpec.For<Drawer>(), own))
                            .SelfAsync();
                    else
                        await node.Names.Get<IDrawer>(i).SelfAsync();
                }
            });
            Assert.Contains("the store is full", error.Message, StringComparison.Ordinal);
            Assert.Contains("NameOptions.IdleTimeout", error.Message, StringComparison.Ordinal);
            await node.Delay(TimeSpan.FromSeconds(30));
        });
        Assert.Equal(0, Sum(cluster, static n => n.Metrics.Evictions));
        Assert.Equal(own is null, log.Has("which has no IdleTimeout"));
    }

    /// <param name="isReported">False for an engine that does not report its size, such as etcd.</param>
    /// <param name="configure">Sets the options of <see cref="Drawer"/>.</param>
    private SimulatedCluster Begin(bool isReported, Action<NameOptions>? configure = null)
    {
        SimulatedCluster cluster = new(
            new Simulation(1),
            new SimulatedClusterOptions
            {
                Voters = 1,
                Clients = 1,
                Processes = new ProcessOptions().Add<Drawer>(configure).Add<Postbox>(),
            }
        )
        {
            Loggers = log,
        };
        if (isReported)
            cluster.AdjustVoter = static o => o with { StoreBytesMax = StoreBytes };
        cluster.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        foreach (SimulatedNode node in cluster.Nodes.Where(_ => !isReported))
        {
            node.QuorumStore!.OnStoreSize = null;
            node.NameService!.Idle.Room.Report(0, 0);
            node.NameService.Idle.Room.Limit = StoreBytes / 4 * 3;
        }

        return cluster;
    }
}
