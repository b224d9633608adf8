using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Hosting;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Testing.Tests.Runs.Faults;

namespace Paxtor.Testing.Tests.Runs.Stuck;

/// <summary>What a node with a starved thread pool keeps, and what it leaves to others. In virtual time.</summary>
public sealed class StuckNodeTests
{
    private const int Actors = 20;

    private readonly SimulatedCluster cluster;
    private readonly SimulatedNode caller;
    private readonly SimulatedNode a;
    private readonly SimulatedNode b;
    private readonly SimulatedNode c;
    private readonly List<(SimulatedNode Node, SingletonTenure Tenure)> runs = [];

    public StuckNodeTests()
    {
        cluster = new(
            new Simulation(1),
            new SimulatedClusterOptions
            {
                Voters = 1,
                Clients = 3,
                Processes = new ProcessOptions().Add<Alarm>().Add<Inbox>(),
            }
        );
        (caller, a, b, c) = (cluster["v1@sim"], cluster["c1@sim"], cluster["c2@sim"], cluster["c3@sim"]);
        caller.Program = new ProcessOptions();
        cluster.Start();
        foreach (SimulatedNode node in cluster.Nodes)
            node.Loop!.RunNow(node.Starvation!.Start);
        Pass(3);
    }

    [Theory]
    [InlineData(0, 3)]
    [InlineData(30, 0.2)]
    public void StuckStandby_PassesTheSingletonOn_AndQueuesAgainWhenItRecovers(double stuckFor, double within)
    {
        SingletonElector[] electors = Elect(null, a, b, c);
        Action unblock = StuckNodes.Block(b);
        Pass(stuckFor);
        a.Loop!.RunNow(electors[0].Stop);
        Pass(within);
        Assert.Equal([a, c], runs.Select(static r => r.Node));

        unblock();
        Pass(5);
        c.Loop!.RunNow(electors[2].Stop);
        Pass(0.2);
        Assert.Equal([a, c, b], runs.Select(static r => r.Node));
    }

    [Fact]
    public void StuckOwner_KeepsItsSingletonAndItsActors()
    {
        Elect(null, a, b);
        Activate(NameRestart.Temporary);
        int had = Hosted(a);
        StuckNodes.Block(a);
        Pass(60);
        Assert.True(a.Starvation!.IsStarved);
        Assert.True(Assert.Single(runs).Tenure.IsHeld);
        Assert.InRange(Hosted(a), Math.Max(1, had), had);
    }

    [Fact]
    public void StuckOwnerOfAJob_PassesTheNextRunOn_WithoutUsingAnAttempt()
    {
        Elect(Schedule.Every(TimeSpan.FromSeconds(10)), a, b, c);
        Pass(12);
        StuckNodes.Block(a);
        StuckNodes.Block(b);
        Pass(20);
        Assert.Equal([(a, 1), (c, 1), (c, 1)], runs.Select(static r => (r.Node, r.Tenure.Attempt)));
    }

    [Fact]
    public void AllStuck_TheFirstToRecoverRunsTheSingleton_AndTheOthersCanStop()
    {
        StuckNodes.Block(a);
        Action unblock = StuckNodes.Block(b);
        StuckNodes.Block(c);
        SingletonElector[] electors = Elect(null, a, b, c);
        Pass(60);
        unblock();
        a.Loop!.RunNow(electors[0].Stop);
        Pass(1);
        Assert.Same(b, Assert.Single(runs).Node);
        Assert.Equal(SingletonPhase.Stopped, electors[0].Status.Phase);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(1, true)]
    [InlineData(3, true)]
    public void AllPoolsSlow_TheSingletonStillRuns(int nodes, bool isJob)
    {
        SimulatedNode[] slow = new[] { a, b, c }[..nodes];
        Array.ForEach(slow, static n => StuckNodes.Slow(n, TimeSpan.FromSeconds(7)));
        Elect(isJob ? Schedule.Every(TimeSpan.FromSeconds(30)) : null, slow);
        Pass(110);
        Assert.Equal(isJob ? 3 : 1, runs.Count);
    }

    [Fact]
    public void BusyPool_AndPausedProcess_AreNotStarved()
    {
        a.Starvation!.OnChanged = static () => Assert.Fail("It counts as starved.");
        StuckNodes.Slow(a, TimeSpan.FromSeconds(1.2));
        Elect(null, a, b);
        Pass(10);
        Assert.Same(a, Assert.Single(runs).Node);

        Action unblock = StuckNodes.Block(b);
        Pass(0.6);
        b.Pause(TimeSpan.FromSeconds(3));
        Pass(3.1);
        Assert.False(b.Starvation!.IsStarved);
        unblock();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void StuckNode_GetsNoNewActors_UntilItRecovers(double stuckFor)
    {
        Action unblock = StuckNodes.Block(a);
        Pass(stuckFor);
        Activate(NameRestart.Temporary);
        Assert.Equal(0, Hosted(a));
        Assert.True(caller.NameService!.Members.KeepsOutNames(a.Name));

        unblock();
        Pass(1);
        Activate(NameRestart.Temporary, first: Actors);
        Assert.NotEqual(0, Hosted(a));
    }

    [Theory]
    [InlineData(NameRestart.Permanent, true)]
    [InlineData(NameRestart.Permanent, false)]
    [InlineData(NameRestart.Temporary, true)]
    public void PermanentActorsAndReminders_OfANodeThatIsGone_StartOnTheHealthyOne(NameRestart restart, bool crashes)
    {
        Activate(restart, reminds: restart == NameRestart.Temporary);
        Pass(15);
        int kept = Hosted(b);
        StuckNodes.Block(b);
        if (crashes)
            a.Kill();
        else
            a.Leave();
        Pass(20);
        Assert.Equal((kept, Actors - kept), (Hosted(b), Hosted(c)));
    }

    [Fact]
    public void OnlyStuckNodesLeft_TheyClaimNothing_AndTheNextNodeGetsTheActors()
    {
        Activate(NameRestart.Permanent);
        int had = Hosted(a);
        StuckNodes.Block(b);
        StuckNodes.Block(c);
        Pass(15);
        a.Leave();
        Pass(60);
        a.Start();
        Pass(5);
        Assert.InRange(Hosted(a), Math.Max(1, had), had);
    }

    [Fact]
    public void AllPoolsSlow_ActorsStillStart()
    {
        Array.ForEach([a, b, c], static n => StuckNodes.Slow(n, TimeSpan.FromSeconds(3)));
        Pass(10);
        Assert.True(a.Starvation!.IsStarved);
        Activate(NameRestart.Temporary, within: 20);
    }

    [Fact]
    public void Recovery_DoesNotEndMaintenance()
    {
        a.Loop!.RunNow(a.NameService!.Evacuation.Begin);
        Action unblock = StuckNodes.Block(a);
        Pass(5);
        unblock();
        Pass(5);
        Assert.True(caller.NameService!.Members.KeepsOutNames(a.Name));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void Drain_Resumes_WhenAPeerRecoversOrIsReplaced(bool isDrainedFirst, bool isReplaced)
    {
        c.Leave();
        Action unblock = StuckNodes.Block(b);
        Pass(5);
        if (!isDrainedFirst)
            Activate(NameRestart.Permanent);
        a.Loop!.RunNow(a.NameService!.Evacuation.Begin);
        Pass(1);
        Activate(NameRestart.Permanent);
        Assert.Equal(Actors, Hosted(a));

        if (isReplaced)
        {
            b.Kill();
            Pass(20);
            c.Start();
        }
        else
        {
            unblock();
        }

        Pass(10);
        Assert.Equal((0, Actors), (Hosted(a), Hosted(isReplaced ? c : b)));
    }

    [Theory]
    [InlineData("c2@sim")]
    [InlineData("c3@sim")]
    [InlineData(null)]
    public void QueuedMessages_OfADrainedNodeThatStops_WaitForStuckHosts_ButNotForItself(string? recovers)
    {
        Activate(NameRestart.Temporary);
        StartNameRequest request = a.NameService!.Host.All.First().Request with { Key = "next" };
        if (recovers is null)
            Array.ForEach([b, c], static n => n.Leave());
        var unblock = new[] { b, c }.Where(_ => recovers is not null).ToDictionary(n => n.Name, StuckNodes.Block);
        Pass(3);
        a.Loop!.RunNow(a.NameService.Evacuation.Begin);
        Pass(1);
        a.Loop.RunNow(a.NameService.Host.Leave);
        string? found = "still searching";
        a.Loop.RunNow(() => LoopTasks.Run(a.Loop, FindAsync()));
        Pass(4);
        unblock.GetValueOrDefault(recovers ?? "")?.Invoke();
        Pass(3);
        Assert.Equal(recovers, found);

        async ValueTask FindAsync()
        {
            var next = await NextProcessSearch
                .FindAsync(a.NameService, request, [], default, null)
                .ConfigureAwait(false);
            found = next.Pid?.Node;
        }
    }

    [Fact]
    public void StuckNode_WithoutAQuorum_SaysSo_SoThatItIsAskedAgain()
    {
        Activate(NameRestart.Temporary);
        StuckNodes.Block(b);
        Pass(3);
        caller.Kill();
        Pass(1);
        List<StartNameReply> replies = AskForTheActorsOf(a, b);
        Pass(10);
        Assert.Equal([StartNameOutcome.NoQuorum], replies.Select(static r => r.Outcome).Distinct());
    }

    [Fact]
    public void ActorsOfANodeInMaintenance_AreFound_WithoutThePoolsOfOthers()
    {
        StuckNodes.Block(b);
        StuckNodes.Block(c);
        Pass(5);
        Activate(NameRestart.Temporary, from: a);
        a.Loop!.RunNow(a.NameService!.Evacuation.Begin);
        Pass(1);
        Activate(NameRestart.Temporary, within: 1);
    }

    [Theory]
    [InlineData("healthy", 1)]
    [InlineData("healthy", 1.4)]
    [InlineData("gone", 1)]
    [InlineData("gone", 1, true)]
    [InlineData("stuck", 1)]
    [InlineData("stuck", 1.4)]
    public void Shutdown_BesideANewlyStuckNode_LosesNoMessages(string third, double after, bool isAsked = false)
    {
        const int Messages = 50;
        NameOptions onA = new() { Placement = all => all.FirstOrDefault(n => n.Member.Name == a.Name, all[0]) };
        IInbox InboxOf(int key) => caller.Processes.Get<IInbox>(caller.Names.Name(key, ProcessSpec.For<Inbox>(), onA));
        if (third == "gone")
            c.Leave();
        caller.Run(async () =>
        {
            for (int i = 0; i < Actors * Messages; i++)
                await InboxOf(i / Messages).PutAsync((i % Messages) + 1);
        });
        Pass(after);
        Assert.Equal(Actors, Hosted(a));
        Action unblock = StuckNodes.Block(b);
        if (third == "stuck")
            unblock += StuckNodes.Block(c);
        if (isAsked)
            AskForTheActorsOf(a, b);
        a.Leave();
        Pass(10);
        unblock();
        Pass(10);
        List<int> last = [];
        caller.Run(async () =>
        {
            for (int key = 0; key < Actors; key++)
                last.Add(await InboxOf(key).LastAsync());
        });
        Pass(1);
        Assert.Equal(Enumerable.Repeat(Messages, Actors), last);
        if (third == "healthy")
            Assert.Equal(Actors, Hosted(c));
    }

    [Fact]
    public void SlowPoolAndSlowStore_ALoneNodeStillRunsTheJob()
    {
        TimeSpan latency = TimeSpan.FromMilliseconds(400);
        cluster.Network = new() { LatencyMin = latency, LatencyMax = latency };
        StuckNodes.Slow(a, TimeSpan.FromSeconds(7));
        Elect(Schedule.Every(TimeSpan.FromSeconds(30)), a);
        Pass(120);
        Assert.NotEmpty(runs);
    }

    private static int Hosted(SimulatedNode node) => node.NameService!.Host.All.Count(static n => n.IsClaimed);

    private static List<StartNameReply> AskForTheActorsOf(SimulatedNode owner, SimulatedNode asked)
    {
        List<StartNameReply> replies = [];
        foreach (Activation name in owner.NameService!.Host.All)
            asked.Loop!.RunNow(() => LoopTasks.Run(asked.Loop, AskAsync(name.Request with { })));
        return replies;

        async ValueTask AskAsync(StartNameRequest request) =>
            replies.Add(await asked.NameService!.Host.StartAsync(request).ConfigureAwait(false));
    }

    private void Pass(double seconds) => cluster.Simulation.RunFor(TimeSpan.FromSeconds(seconds));

    private void Activate(
        NameRestart restart,
        int first = 0,
        bool reminds = false,
        int within = 3,
        SimulatedNode? from = null
    )
    {
        from ??= caller;
        Task[] calls = [.. Enumerable.Range(first, Actors).Select(i => from.Run(() => CallAsync(i)))];
        Pass(within);
        Assert.All(calls, static t => Assert.True(t.IsCompletedSuccessfully, t.Exception?.ToString()));

        async Task CallAsync(int key)
        {
            ProcessRef name = from.Names.Name(key, ProcessSpec.For<Alarm>(), new NameOptions { Restart = restart });
            CallOptions options = new() { Timeout = TimeSpan.FromSeconds(within) };
            await from.Processes.Get<IAlarm>(name, options).SetAsync(reminds);
        }
    }

    /// <summary>Queues the nodes for one singleton, in this order.</summary>
    private SingletonElector[] Elect(Schedule? schedule, params SimulatedNode[] nodes) =>
        Array.ConvertAll(nodes, node =>
        {
            SingletonRegistration singleton = new("", "k", typeof(BackgroundService), new(), schedule);
            SingletonElector elector = null!;
            node.Loop!.RunNow(() =>
            {
                Work work = new(this, node, returns: schedule is not null);
                elector = new(node.LockService!, singleton, work, NullLogger.Instance) { Starvation = node.Starvation };
                LoopTasks.Run(node.Loop, elector.RunAsync());
            });
            Pass(0.2);
            return elector;
        });

    /// <summary>Begins on the node's pool, like a real service.</summary>
    private sealed class Work(StuckNodeTests test, SimulatedNode node, bool returns) : ISingletonWork
    {
        private Action<TenureEnd>? running;

        public void Begin(SingletonTenure tenure, Action<TenureEnd> ended) =>
            node.Run(() =>
            {
                test.runs.Add((node, tenure));
                if (returns)
                    ended(new TenureEnd(TenureEndKind.Completed));
                else
                    running = ended;
                return Task.CompletedTask;
            });

        public void Stop() => running?.Invoke(new TenureEnd(TenureEndKind.Stopped));
    }
}
