using Paxtor.Loop;
using Paxtor.Testing;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>Nodes that run different versions of an actor class, in virtual time.</summary>
public sealed class RollingUpdateTests
{
    private readonly KioskCluster cluster = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void NewKeys_StartOnlyWhereTheMethodIs(bool callerIsOld)
    {
        SimulatedNode old = cluster.Add<Kiosk1>();
        SimulatedNode next = cluster.Add<Kiosk2>();
        SimulatedNode caller = callerIsOld ? old : cluster.Caller;
        Assert.Equal([next.Name], cluster.NodesOf<IKiosk2>(..20, static k => k.AddedAsync(), caller));
        Assert.Equal([next.Name], cluster.NodesOf<IKioskAudit>(20..40, static k => k.AuditAsync(), caller));
        Assert.Equal([next.Name], cluster.NodesOf<IKiosk2>(40..60, FirstItemAsync, caller));
        cluster.Each<IKiosk2>(60..80, static k => k.PostAsync(7).AsTask(), caller);
        cluster.Each<IKiosk2>(60..80, static async k => Assert.Equal([7], await k.ReadAsync()), caller);
        Assert.Equal((0, 0), (old.NameService!.Host.Count, old.NameService.Metrics.Moves));

        // The old node still gets the actors whose first method it has.
        Assert.Contains(old.Name, cluster.NodesOf<IKiosk2>(80..100, static k => k.SelfAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ActiveActor_MovesWithItsState_WhenItsNodeLacksTheMethod(bool callerIsOld)
    {
        SimulatedNode old = cluster.Add<Kiosk1>();
        SimulatedNode caller = callerIsOld ? old : cluster.Caller;
        cluster.Each<IKiosk1>(..5, static k => k.AddAsync(1).AsTask(), caller);
        SimulatedNode next = cluster.Add<Kiosk2>();
        Assert.Equal([next.Name], cluster.NodesOf<IKiosk2>(..1, static k => k.AddedAsync(), caller));
        Assert.Equal([next.Name], cluster.NodesOf<IKioskAudit>(1..2, static k => k.AuditAsync(), caller));
        Assert.Equal([next.Name], cluster.NodesOf<IKiosk2>(2..3, FirstItemAsync, caller));
        cluster.Each<IKiosk2>(3..4, static k => k.PostAsync(2).AsTask(), caller);
        cluster.Each<IKiosk2>(3..4, static async k => Assert.Equal([1, 2], await k.ReadAsync()), caller);
        caller.Run(() =>
        {
            caller.Names.Get<IKiosk2>(4).Quit();
            return Task.CompletedTask;
        });
        cluster.Until(() => old.NameService!.Metrics.Moves == 5 && next.NameService!.Host.Count == 4);
        Assert.False(cluster.Log.Has("lost"), cluster.Log.ToString());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void BusyActor_FinishesItsCall_AndItsMessagesStayInOrder(int seed)
    {
        KioskCluster busy = new(seed);
        SimulatedNode old = busy.Add<Kiosk1>();
        Board board = new();
        Task passing = old.Run(() => old.Names.Get<IKiosk1>(0).PassAsync(board.Id).AsTask());
        busy.Until(() => old.NameService!.Host.Count == 1);
        SimulatedNode next = busy.Add<Kiosk2>();
        Task[] senders = [.. new[] { busy.Caller, next }.Select((node, n) => node.Run(() => SendAsync(node, n * 100)))];
        busy.Simulation.RunFor(TimeSpan.FromSeconds(1));
        board.Open("gate");
        busy.Run(_ => Task.WhenAll([passing, .. senders]));
        busy.Each<IKiosk2>(..1, static async k =>
        {
            int[] items = [.. await k.ReadAsync()];
            Assert.Equal(Enumerable.Range(0, 20), items.Where(static i => i < 100));
            Assert.Equal(Enumerable.Range(100, 20), items.Where(static i => i >= 100));
        });
        Assert.Equal(1, old.NameService!.Metrics.Moves);

        static async Task SendAsync(SimulatedNode node, int first)
        {
            IKiosk2 kiosk = node.Names.Get<IKiosk2>(0);
            for (int i = 0; i < 20; i++)
                await (i % 10 == 9 ? kiosk.PostAsync(first + i) : kiosk.NoteAsync(first + i));
            await kiosk.SelfAsync();
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void UpdateUnderLoad_FailsNoCall_AndKeepsTheOrderOfEachSender(int seed)
    {
        const int Keys = 4;
        const int Count = 30;
        KioskCluster loaded = new(seed);
        SimulatedNode[] old = [loaded.Add<Kiosk1>(), loaded.Add<Kiosk1>()];
        loaded.NodesOf<IKiosk1>(..(Keys - 1), static k => k.SelfAsync());
        SimulatedNode[] senders = [loaded.Caller, loaded.Add<Kiosk2>(), loaded.Add<Kiosk2>()];
        Random random = new(seed);
        Task[] work = [.. Enumerable.Range(0, Keys * 3).Select(i => senders[i % 3].Run(() => SendAsync(i % 3, i / 3)))];
        loaded.Simulation.RunFor(TimeSpan.FromMilliseconds(random.Next(200)));
        loaded.Leave(old[0]);
        loaded.Run(_ => Task.WhenAll(work));
        loaded.Each<IKiosk2>(..Keys, static async k =>
            Assert.Equal(Enumerable.Range(0, 3 * Count), (await k.ReadAsync()).OrderBy(static i => i / Count))
        );

        async Task SendAsync(int sender, int key)
        {
            INames names = senders[sender].Names;
            IKiosk2 held = names.Get<IKiosk2>(key);
            for (int item = sender * Count; item < (sender + 1) * Count; item++)
            {
                IKiosk2 kiosk = key % 2 == 0 ? held : names.Get<IKiosk2>(key);
                await senders[sender].Delay(TimeSpan.FromMilliseconds(random.Next(3) * random.Next(5)));
                await (
                    random.Next(12) switch
                    {
                        0 => kiosk.PostAsync(item),
                        1 => kiosk.AddAsync(item),
                        _ => kiosk.NoteAsync(item),
                    }
                );
            }

            await held.AddedAsync();
        }
    }

    [Theory]
    [InlineData(false, "has no DurableState")]
    [InlineData(true, "NameOptions.Stays")]
    public void ActorThatCannotMove_KeepsRunning_AndTheErrorNamesNodeAndRemedy(bool stays, string reason)
    {
        SimulatedNode old = stays ? cluster.Add<Kiosk1>(static o => o.Stays = true) : cluster.Add<MemoryKiosk1>();
        cluster.Each<IKiosk1>(..1, static k => k.AddAsync(1).AsTask());
        SimulatedNode next = stays ? cluster.Add<Kiosk2>() : cluster.Add<MemoryKiosk2>();
        string error = cluster.ErrorOf<IKiosk2>(static k => k.AddedAsync().AsTask());
        Assert.All(["kiosk.AddedAsync", reason, $"paxtor names move {old.Name}"], p => Assert.Contains(p, error));
        Assert.Contains("kiosk.PostAsync", cluster.ErrorOf<IKiosk2>(static k => k.PostAsync(2).AsTask()));
        cluster.Each<IKiosk2>(..1, static async k => Assert.Equal([1], await k.ReadAsync()));

        Assert.Null(Drain(old));
        Assert.Equal([next.Name], cluster.NodesOf<IKiosk2>(..1, static k => k.AddedAsync()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ActorWithoutDurableState_Moves_IfItHasAnIdleTimeout(bool isFinite)
    {
        TimeSpan timeout = isFinite ? TimeSpan.FromSeconds(30) : Timeout.InfiniteTimeSpan;
        cluster.Add<MemoryKiosk1>(o => o.IdleTimeout = timeout);
        cluster.Each<IKiosk1>(..2, static k => k.AddAsync(1).AsTask());
        SimulatedNode next = cluster.Add<MemoryKiosk2>(o => o.IdleTimeout = timeout);
        if (!isFinite)
        {
            Assert.Contains("no IdleTimeout", cluster.ErrorOf<IKiosk2>(static k => k.AddedAsync().AsTask()));
            return;
        }

        Assert.Equal([next.Name], cluster.NodesOf<IKiosk2>(..1, static k => k.AddedAsync()));
        cluster.Each<IKiosk2>(1..2, static async k =>
        {
            await k.PostAsync(2);
            await k.NoteAsync(3);
            Assert.Equal([2, 3], await k.ReadAsync());
        });
        cluster.Until(() => next.NameService!.Metrics.Deactivations == 2);
    }

    [Fact]
    public void NoNodeHasTheMethod_TheErrorNamesMethodClassAndNodes_AndOtherCallsGoOn()
    {
        SimulatedNode[] old = [cluster.Add<Kiosk1>(), cluster.Add<Kiosk1>()];
        string error = cluster.ErrorOf<IKiosk2>(static k => k.AddedAsync().AsTask());
        Assert.All(["kiosk.AddedAsync", "'kiosk'", old[0].Name, old[1].Name], p => Assert.Contains(p, error));
        Assert.Contains("kiosk.WatchAsync", cluster.ErrorOf<IKiosk2>(static k => FirstItemAsync(k).AsTask()));
        Assert.Equal(0, old.Sum(static n => n.NameService!.Host.Count));
        cluster.Each<IKiosk2>(..1, static async k =>
        {
            Task refused = Assert.ThrowsAsync<ContractException>(() => k.RemindAsync(1).AsTask());
            await k.AddAsync(1);
            await refused;
            for (int i = 0; i < 100; i++)
                k.Quit();
            Assert.Equal([1], await k.ReadAsync());
        });
    }

    [Fact]
    public void CallersOfARemovedAndOfAnAddedMethod_MoveAnActorOnce_AndARollbackBringsItBack()
    {
        SimulatedNode old = cluster.Add<Kiosk1>();
        cluster.Each<IKiosk1>(..1, static k => k.AddAsync(1).AsTask());
        SimulatedNode[] next = [cluster.Add<Kiosk3>(), cluster.Add<Kiosk3>()];
        for (int i = 0; i < 3; i++)
        {
            cluster.NodesOf<IKiosk3>(..1, static k => k.AddedAsync());
            Assert.Contains("already moved", cluster.ErrorOf<IKiosk1>(static k => k.RemovedAsync().AsTask()));
        }

        Assert.Equal(1, next.Append(old).Sum(static n => n.NameService!.Metrics.Moves));
        cluster.Leave(next.Single(static n => n.NameService!.Host.Count == 1));
        Assert.Contains("already moved", cluster.ErrorOf<IKiosk1>(static k => k.RemovedAsync().AsTask()));
        cluster.Leave(next.Single(static n => n.IsRunning));
        Assert.Equal([old.Name], cluster.NodesOf<IKiosk1>(..1, static k => k.RemovedAsync()));

        // The second attempt at the update.
        SimulatedNode again = cluster.Add<Kiosk3>();
        Assert.Equal([again.Name], cluster.NodesOf<IKiosk3>(..1, static k => k.AddedAsync()));
        SimulatedNode both = cluster.Add<Kiosk2>();
        Assert.Equal([both.Name], cluster.NodesOf<IKiosk1>(..1, static k => k.RemovedAsync()));
        cluster.Each<IKiosk1>(..1, static async k => Assert.Equal([1], await k.ReadAsync()));
    }

    [Fact]
    public void Placement_IsOfferedOnlyCapableNodes_AndChoosesWhereAnActorMoves()
    {
        cluster.Add<Kiosk1>();
        cluster.Each<IKiosk1>(..10, static k => k.AddAsync(1).AsTask());
        SortedSet<string> offered = new(StringComparer.Ordinal);
        SimulatedNode first = cluster.Add<Kiosk2>(o =>
            o.Placement = candidates =>
            {
                offered.UnionWith(candidates.Select(static c => c.Member.Name));
                return candidates[^1];
            }
        );
        SimulatedNode last = cluster.Add<Kiosk2>();
        Assert.Equal([last.Name], cluster.NodesOf<IKiosk2>(..20, static k => k.AddedAsync(), first));
        Assert.Equal([first.Name, last.Name], offered);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ShutdownAndDrain_HandOverToNodesWithTheMethods(bool drains)
    {
        SimulatedNode old = cluster.Add<MemoryKiosk1>();
        SimulatedNode leaving = cluster.Add<MemoryKiosk2>();
        cluster.NodesOf<IKiosk2>(..20, static k => k.AddedAsync());
        cluster.NodesOf<IKiosk2>(20..80, static k => k.SelfAsync());
        (int kept, int handed) = (old.NameService!.Host.Count, leaving.NameService!.Host.Count);
        SimulatedNode next = cluster.Add<MemoryKiosk2>();
        if (drains)
            Assert.Null(Drain(leaving));
        else
            cluster.Leave(leaving);
        Assert.Equal((kept, handed), (old.NameService.Host.Count, next.NameService!.Host.Count));
    }

    [Fact]
    public void UpdateThatRemovesAnUnusedMethod_DoesNotPileActorsUpOnTheLastOldNode()
    {
        SimulatedNode leaving = cluster.Add<Kiosk2>();
        cluster.NodesOf<IKiosk2>(..40, static k => k.SelfAsync());
        cluster.Add<Kiosk2>();
        SimulatedNode next = cluster.Add<Kiosk3>();
        cluster.Leave(leaving);
        Assert.InRange(next.NameService!.Host.Count, 10, 30);
    }

    [Fact]
    public void Rebalancing_LeavesOutNodesThatLackMethods()
    {
        cluster.Add<Kiosk2>();
        cluster.NodesOf<IKiosk2>(..30, static k => k.SelfAsync());
        SimulatedNode old = cluster.Add<Kiosk1>();
        SimulatedNode next = cluster.Add<Kiosk2>();
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(3));
        Assert.Equal(0, old.NameService!.Host.Count);
        Assert.InRange(next.NameService!.Host.Count, 10, 15);
    }

    [Fact]
    public void PermanentActors_RestartOnNodesWithTheMethods()
    {
        SimulatedNode old = cluster.Add<MemoryKiosk1>(static o => o.Restart = NameRestart.Permanent);
        SimulatedNode killed = cluster.Add<MemoryKiosk2>(static o => o.Restart = NameRestart.Permanent);
        cluster.NodesOf<IKiosk2>(..20, static k => k.AddedAsync());
        SimulatedNode next = cluster.Add<MemoryKiosk2>(static o => o.Restart = NameRestart.Permanent);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        killed.Kill();
        cluster.Until(() => old.NameService!.Host.Count + next.NameService!.Host.Count == 20);
        Assert.Equal(0, old.NameService!.Host.Count);
    }

    [Fact]
    public void Reminder_MovesAnActorWhoseClassHasNoHandler()
    {
        SimulatedNode next = cluster.Add<Kiosk2>();
        cluster.Each<IKiosk2>(..20, static async k =>
        {
            await k.RemindAsync(20);
            await k.ExitAsync();
        });
        SimulatedNode old = cluster.Add<Kiosk1>();
        Assert.Contains(old.Name, cluster.NodesOf<IKiosk1>(..10, static k => k.SelfAsync()));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(22));
        Assert.Equal(20, next.NameService!.Host.Count);
        cluster.Each<IKiosk1>(..20, static async k => Assert.Equal([KioskCode.Reminded], await k.ReadAsync()));
        Assert.False(cluster.Log.Has("IReminderHandler") || cluster.Log.Has("failed"), cluster.Log.ToString());
    }

    [Fact]
    public void NewerStates_AreWokenAndHandedOver_OnlyWhereTheyCanBeRead()
    {
        SimulatedNode first = cluster.Add<NewStateKiosk>();
        cluster.Each<IKiosk2>(..20, static async k =>
        {
            await k.AddAsync(1);
            await k.RemindAsync(20);
            await k.ExitAsync();
        });
        SimulatedNode old = cluster.Add<Kiosk2>();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(22));
        Assert.Equal(20, first.NameService!.Host.Count);
        Assert.False(cluster.Log.Has("did not start"), cluster.Log.ToString());

        Assert.Contains("20 actors remain", Drain(first)?.Message);

        SimulatedNode second = cluster.Add<NewStateKiosk>();
        cluster.Leave(first);
        Assert.Equal(20, second.NameService!.Host.Count);
        cluster.Leave(second);
        string error = cluster.ErrorOf<IKiosk2>(static k => k.ReadAsync().AsTask());
        Assert.All(["kiosk.ReadAsync", "has version 1", old.Name], p => Assert.Contains(p, error));
    }

    [Fact]
    public void Placement_ThatPrefersANodeWhichCannotReadTheState_IsAskedAgainWithoutIt()
    {
        List<int> offers = [];
        SimulatedNode old = cluster.Add<Kiosk2>(o =>
            o.Placement = candidates =>
            {
                offers.Add(candidates.Count);
                return candidates[0];
            }
        );
        cluster.Add<Kiosk2>();
        SimulatedNode next = cluster.Add<NewStateKiosk>(static o => o.Placement = static all => all[^1]);
        cluster.Each<IKiosk2>(..1, static k => k.AddAsync(1).AsTask(), next);
        cluster.Each<IKiosk2>(..1, static k => k.ExitAsync().AsTask(), next);
        cluster.Until(() => next.NameService!.Host.Count == 0);
        Assert.Equal([next.Name], cluster.NodesOf<IKiosk2>(..1, static k => k.SelfAsync(), old));
        Assert.Equal([3, 1], offers);
    }

    [Fact]
    public void Drain_KeepsActorsWhoseMethodNoOtherNodeHas_AndTakesThemBack()
    {
        SimulatedNode next = cluster.Add<Kiosk2>();
        cluster.NodesOf<IKiosk2>(..2, static k => k.AddedAsync());
        cluster.NodesOf<IKiosk2>(2..5, static k => k.SelfAsync());
        SimulatedNode old = cluster.Add<Kiosk1>();
        Assert.Contains("2 actors remain", Drain(next)?.Message);
        Assert.Equal(3, old.NameService!.Host.Count);
        Assert.Equal([next.Name], cluster.NodesOf<IKiosk2>(..6, static k => k.AddedAsync()));
    }

    [Fact]
    public void MessagesThatAnActorLeaves_FollowItToANodeWithTheirMethod()
    {
        SimulatedNode leaving = cluster.Add<Kiosk2>();
        Board board = new();
        cluster.Each<IKiosk2>(..10, async k =>
        {
            await k.SelfAsync();
            _ = k.PassAsync(board.Id).AsTask();
            await k.PostAsync(7);
        });
        cluster.Add<Kiosk1>();
        cluster.Add<Kiosk2>();
        leaving.Leave();
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(100));
        board.Open("gate");
        cluster.Until(() => !leaving.IsRunning);
        cluster.Each<IKiosk2>(..10, static async k => Assert.Equal([7], await k.ReadAsync()));
    }

    [Fact]
    public void NewVersionThatCannotStart_FailsItsCallers_AndTheOldOneGoesOn()
    {
        SimulatedNode old = cluster.Add<Kiosk1>();
        cluster.Each<IKiosk1>(..1, static k => k.AddAsync(1).AsTask());
        cluster.Add<BrokenKiosk2>();
        cluster.Each<IKiosk2>(..1, static async k =>
        {
            ProcessStartException error = await Assert.ThrowsAsync<ProcessStartException>(async () =>
                await k.AddedAsync()
            );
            Assert.Contains("broken", error.Message);
            Assert.Equal([1], await k.ReadAsync());
        });
        Assert.Equal(1, old.NameService!.Host.Count);
    }

    [Fact]
    public void ActorOnANodeWithoutVersions_StaysThere_AndTheErrorNamesTheNode()
    {
        SimulatedNode old = cluster.AddUnversioned<Kiosk1>();
        cluster.Each<IKiosk1>(..1, static k => k.AddAsync(1).AsTask());
        cluster.Add<Kiosk2>();
        string error = cluster.ErrorOf<IKiosk2>(static k => k.AddedAsync().AsTask());
        Assert.Contains($"{old.Name} does not know the method", error);
        Assert.Equal([old.Name], cluster.NodesOf<IKiosk2>(..1, static k => k.SelfAsync()));
    }

    private static ValueTask<Pid> FirstItemAsync(IKiosk2 kiosk) => kiosk.WatchAsync().FirstAsync();

    private Exception? Drain(SimulatedNode node)
    {
        Task moved = cluster.Caller.Loop!.RunOnLoopAsync(() => cluster.Caller.Commands!.MoveNamesAsync(node.Name));
        cluster.Until(() => moved.IsCompleted);
        return moved.Exception?.InnerException;
    }
}
