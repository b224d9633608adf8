using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Testing;
using Paxtor.Tests.Processes;
using static Paxtor.Tests.Names.SimulatedNameTests;

namespace Paxtor.Tests.Names;

/// <summary>Actors with an idle time-out, in virtual time. The simulator's seeds check the order of messages.</summary>
public sealed class IdleTimeoutTests
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Board board = new();

    [Fact]
    public void Actor_StopsAfterItsLastUse_AndTheNextCallStartsIt()
    {
        (SimulatedCluster cluster, SimulatedNode node) = Begin();
        INapper napper = node.Names.Get<INapper>(board.Id);
        Run(cluster, node, async () =>
        {
            Pid first = await napper.SelfAsync();
            for (int i = 0; i < 3; i++)
            {
                await node.Delay(Idle - (Second / 10));
                Assert.Equal(first, await napper.SelfAsync());
            }

            await node.Delay(Idle + Second);
            Assert.Equal(["idle", "disposed"], board.Lines);
            Assert.Null(await node.Names.LookupAsync<INapper>(board.Id));
            Assert.NotEqual(first, await napper.SelfAsync());
        });
        Assert.Equal(1, Sum(cluster, static n => n.Metrics.Deactivations));
    }

    [Fact]
    public void ManyKeys_LeaveNothingBehind_AndShareTransactions()
    {
        (SimulatedCluster cluster, SimulatedNode node) = Begin();
        const int Count = 1_000;
        Quorum.StateMachine.StoreStateMachine store = cluster["v1@sim"].Voter!.Machine;
        long bytes = store.StoredBytes;
        Run(cluster, node, () =>
            Task.WhenAll(Enumerable.Range(0, Count).Select(i => node.Names.Get<IDrawer>(i).SelfAsync().AsTask()))
        );
        long revision = store.Revision;
        Assert.Equal(Count, node.NameService!.Cache.Count);
        cluster.Simulation.RunFor(Idle + (2 * Second));
        Assert.Equal(bytes, store.StoredBytes);
        Assert.InRange(store.Revision - revision, 1, Count / 10);
        Assert.Equal(0, Sum(cluster, static n => n.Host.Count + n.Idle.Count + n.Cache.Count));
    }

    [Fact]
    public void ClaimThatIsGone_DoesNotKeepTheOthersOfItsTransaction()
    {
        (SimulatedCluster cluster, SimulatedNode node) = Begin();
        Quorum.StateMachine.StoreStateMachine store = cluster["v1@sim"].Voter!.Machine;
        long bytes = store.StoredBytes;
        Run(cluster, node, () =>
            Task.WhenAll(Enumerable.Range(0, 30).Select(i => node.Names.Get<IDrawer>(i).SelfAsync().AsTask()))
        );
        Transaction delete = Transaction.Of(Operation.Delete(NameKeys.TemporaryClaim(LockKey.Tuple("drawer.v1", 7))));
        long revision = store.Revision;
        node.Loop!.Post(static s => _ = s.Store!.CommitAsync(s.delete).AsTask(), (node.Store, delete));
        cluster.Simulation.RunFor(Second);
        Assert.Equal(revision + 1, store.Revision);
        cluster.Simulation.RunFor(Idle + Second);
        Assert.Equal(bytes, store.StoredBytes);
    }

    [Theory]
    [InlineData("lock")]
    [InlineData("timer")]
    [InlineData("monitor")]
    [InlineData("method")]
    [InlineData("stream")]
    public void ActorWithWork_StaysActive_UntilItsTimeoutAfterThat(string work)
    {
        (SimulatedCluster cluster, SimulatedNode node) = Begin();
        CallOptions patient = new() { Timeout = 10 * Idle };
        IDrawer drawer = node.Names.Get<IDrawer>(1, patient);
        Run(cluster, node, async () =>
        {
            Task busy = work switch
            {
                "method" => drawer.PassAsync(board.Id).AsTask(),
                "stream" => ReadAsync(),
                _ => drawer.TieAsync(work).AsTask(),
            };
            await node.Delay(3.5 * Idle);
            board.Open("gate");
            await busy;
            if (work is not ("method" or "stream"))
                await drawer.TieAsync("none");
            await node.Delay(Idle - Second);
            Assert.Equal(0, Sum(cluster, static n => n.Metrics.Deactivations));
            await node.Delay(2 * Second);
            Assert.Equal(1, Sum(cluster, static n => n.Metrics.Deactivations));
        });

        async Task ReadAsync()
        {
            await foreach (int item in node.Names.Get<INapper>(board.Id, patient).ReadAsync())
                Assert.Equal(1, item);
        }
    }

    [Fact]
    public void Monitor_DoesNotKeepItActive_AndSeesTheExit()
    {
        (SimulatedCluster cluster, SimulatedNode node) = Begin();
        Run(cluster, node, async () =>
        {
            ExitReason reason = await node.Processes.WaitForExitAsync(await node.Names.Get<IDrawer>(1).SelfAsync());
            Assert.Equal(ExitReason.ShutdownWith("the actor was idle"), reason);
        });
    }

    /// <summary>The sender has not heard of the exit, and must not find the next activation by another way.</summary>
    [Fact]
    public void MessageThatIsInTransitForLongerThanTheTimeout_IsNotOvertaken()
    {
        string host = "c2@sim";
        ProcessOptions processes = new ProcessOptions().Add<Napper>(o =>
            (o.IdleTimeout, o.Placement) = (Second, all => all.First(c => c.Member.Name == host))
        );
        SimulatedCluster cluster = Start(1, processes);
        SimulatedNode node = cluster["c1@sim"];
        INapper napper = node.Names.Get<INapper>(board.Id);
        Run(cluster, node, async () =>
        {
            napper.Note("1");
            await napper.SelfAsync();
            cluster.Partition([node.Name], [host]);
            napper.Note("2");
            await node.Delay(3 * Second);
            host = "v1@sim";
            node.Names.Get<INapper>(board.Id).Note("3");
            await node.Delay(Second / 5);
            cluster.Heal();
            await node.Delay(Idle);
        });
        Assert.Equal(["1", "2", "3"], board.Lines.Where(static l => l.Length == 1));
        Assert.Equal(0, Sum(cluster, static n => n.Host.Count + n.Cache.Count));
    }

    /// <summary>The option of a single name passes through the start request and the record of the reminder.</summary>
    [Fact]
    public void Reminder_StartsItAgain_WithItsOwnTimeout()
    {
        SimulatedCluster cluster = Start(1, new ProcessOptions().Add<Napper>());
        SimulatedNode node = cluster["c1@sim"];
        NameOptions options = new()
        {
            IdleTimeout = Idle,
            Placement = static all => all.First(static c => c.Member.Name == "c2@sim"),
        };
        ProcessRef name = node.Names.Name("own", ProcessSpec.For<Napper>(board.Id), options);
        Run(cluster, node, async () => await node.Processes.Get<INapper>(name).RemindAsync(2 * Idle));
        cluster.Simulation.RunFor(4 * Idle);
        Assert.Equal(["idle", "disposed", "alarm", "idle", "disposed"], board.Lines);
    }

    [Fact]
    public void SingleName_HasTheTimeoutOfItsClass_UnlessItIsPermanentOrHasAnother()
    {
        (SimulatedCluster cluster, SimulatedNode node) = Begin();
        Dictionary<string, NameOptions?> names = new()
        {
            ["class"] = null,
            ["never"] = new() { IdleTimeout = Timeout.InfiniteTimeSpan },
            ["longer"] = new() { IdleTimeout = 3 * Idle },
            ["permanent"] = new() { Restart = NameRestart.Permanent },
        };
        Run(cluster, node, async () =>
        {
            foreach ((string key, NameOptions? options) in names)
                await node.Processes.Get<IDrawer>(node.Names.Name(key, ProcessSpec.For<Drawer>(), options)).SelfAsync();
            await node.Delay(2 * Idle);
            Assert.Null(await node.Names.LookupAsync("class"));
            Assert.Equal(1, Sum(cluster, static n => n.Metrics.Deactivations));
            await node.Delay(2 * Idle);
            Assert.Null(await node.Names.LookupAsync("longer"));
            Assert.Equal(2, Sum(cluster, static n => n.Metrics.Deactivations));
        });
    }

    [Fact]
    public void ActorsThatExitByThemselves_DoNotWaitForTheirTimeout()
    {
        (SimulatedCluster cluster, SimulatedNode node) = Begin(TimeSpan.FromDays(365));
        Run(cluster, node, async () =>
        {
            for (int i = 0; i < 50; i++)
                await node.Names.Get<INapper>(board.Id).ExitAsync();
            await node.Delay(Second);
        });
        Assert.Equal(0, Sum(cluster, static n => n.Idle.Count));
    }

    [Fact]
    public async Task TestCluster_DeactivatesWithOneLeapOfItsClock()
    {
        await using TestCluster cluster = new();
        TimeSpan hour = TimeSpan.FromHours(1);
        PaxtorNode host = await cluster.StartNodeAsync("host", o => o.Processes.Add<Napper>(n => n.IdleTimeout = hour));
        PaxtorNode caller = await cluster.StartNodeAsync("caller", o => o.Processes.AddClient<INapper>("napper.v1"));
        INapper napper = caller.Names.Get<INapper>(board.Id, new CallOptions { Timeout = Wait.Limit });
        napper.Note("first");
        Pid first = await napper.SelfAsync();
        await cluster.AdvanceAsync(hour / 2);
        Assert.Equal(first, await napper.SelfAsync());
        await cluster.AdvanceAsync(hour);
        await Wait.UntilAsync(() => host.NameService.Metrics.Running == 0);
        napper.Note("second");
        Assert.NotEqual(first, await napper.SelfAsync());
        Assert.Equal(["first", "idle", "disposed", "second"], board.Lines);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-2)]
    [InlineData(999)]
    [InlineData(366 * 86_400_000L)]
    public void TimeoutOutOfRange_IsRefused(long ms) =>
        Assert.Contains(
            "IdleTimeout must be between 1 second and 365 days",
            Assert
                .Throws<ArgumentOutOfRangeException>(() =>
                    new ProcessOptions().Add<Drawer>(o => o.IdleTimeout = TimeSpan.FromMilliseconds(ms))
                )
                .Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void PermanentActorWithATimeout_IsRefused()
    {
        ProcessOptions options = new ProcessOptions().Add<Drawer>(static o => o.IdleTimeout = Idle);
        Assert.Throws<ArgumentException>(() => options.Add<Drawer>(static o => o.Restart = NameRestart.Permanent));
        ArgumentException error = Assert.Throws<ArgumentException>(static () =>
            NamedProcessSpec.Of("key", ProcessSpec.For<Drawer>(), NameRestart.Permanent, new() { IdleTimeout = Idle })
        );
        Assert.Contains("IdleTimeout cannot be set for a permanent actor", error.Message, StringComparison.Ordinal);
    }

    /// <summary>A node that does not declare the class learns from the reply when to forget the actor.</summary>
    [Theory]
    [InlineData(long.MinValue, null)]
    [InlineData(0, null)]
    [InlineData(1, 1_000L)]
    [InlineData(60_000, 60_000L)]
    [InlineData(long.MaxValue, 365 * 86_400_000L)]
    public void TimeoutInAReply_IsReadWithinTheLimits(long sent, long? read)
    {
        ProtoWriter writer = new(16);
        writer.Int64(10, sent);
        Assert.Equal(read, (long?)StartNameReplyCodec.Read(writer.Written).IdleTimeout?.TotalMilliseconds);
    }

    internal static long Sum(SimulatedCluster cluster, Func<NameService, long> count) =>
        cluster.Nodes.Sum(n => count(n.NameService!));

    private static (SimulatedCluster Cluster, SimulatedNode Node) Begin(TimeSpan? idle = null)
    {
        Action<NameOptions> timed = o => o.IdleTimeout = idle ?? Idle;
        SimulatedCluster cluster = Start(1, new ProcessOptions().Add<Napper>(timed).Add<Drawer>(timed).Add<Other>());
        return (cluster, cluster["c1@sim"]);
    }
}
