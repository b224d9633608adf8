using Paxtor.Coordination;
using Paxtor.Names;
using Paxtor.Testing;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>Names in the simulator: single stories. Random ones are in tests/Default/Simulator/Testing.</summary>
public sealed class SimulatedNameTests
{
    [Fact]
    public void FirstCall_InTheSimulator_IsAnswered()
    {
        SimulatedCluster cluster = Start(1, 1);
        SimulatedNode node = cluster["c1@sim"];
        Board board = new();
        int sum = 0;
        Run(cluster, node, async () =>
            sum = await node
                .Processes.Get<ICounter>(node.Names.Name("cart", ProcessSpec.For<Counter>(board.Id, "")))
                .AddAsync(5)
        );
        Assert.Equal(5, sum);
    }

    [Fact]
    public void TimeOutOfACall_CountsOnce_FindingIncluded()
    {
        SimulatedCluster cluster = Start(3, 1);
        SimulatedNode node = cluster["c1@sim"];
        ProcessRef name = node.Names.Name("cart", ProcessSpec.For<Counter>(new Board().Id, "starts slowly"));
        TimeSpan timeout = TimeSpan.FromSeconds(3),
            took = default;
        Run(cluster, node, async () =>
        {
            long begun = node.Clock.GetTimestamp();
            await Assert.ThrowsAsync<TimeoutException>(async () =>
                await node.Processes.Get<ICounter>(name, new CallOptions { Timeout = timeout }).PassAsync("never")
            );
            took = node.Clock.GetElapsedTime(begun);
        });
        Assert.InRange(took, timeout, timeout + TimeSpan.FromMilliseconds(300));
    }

    [Fact]
    public void PausedBeyondItsSession_ItDoesNothingInItsName_AndItsNodeLives()
    {
        SimulatedCluster cluster = Start(2, 1);
        SimulatedNode node = cluster["c1@sim"];
        Board board = new();
        ProcessRef onTwo = node.Names.Name(
            "cart",
            ProcessSpec.For<Counter>(board.Id, ""),
            options: new NameOptions { Placement = Prefer("c2@sim"), OnLost = OnLost.Fence }
        );
        Pid first = default;
        Pid second = default;
        Run(cluster, node, async () => first = await node.Processes.Get<ICounter>(onTwo).SelfAsync());
        Assert.Equal("c2@sim", first.Node);
        cluster["c2@sim"].Pause(TimeSpan.FromSeconds(40));
        Run(cluster, node, async () =>
        {
            while (second == default)
            {
                try
                {
                    second = await node.Processes.Get<ICounter>(onTwo).SelfAsync();
                }
                catch (Exception e) when (e is PaxtorException or TimeoutException)
                {
                    await node.Delay(TimeSpan.FromMilliseconds(200));
                }
            }
        });
        Assert.NotEqual(first, second);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(60));
        Assert.Contains(board.Lines, static l => l.StartsWith("stop", StringComparison.Ordinal));
        Assert.True(cluster["c2@sim"].IsRunning);
    }

    /// <summary>
    /// The process ends when the call has waited for most of its time, and the next one starts slowly.
    /// </summary>
    [Fact]
    public void TimeOutOfACall_CountsOnce_WhenTheProcessEndsMeanwhile()
    {
        SimulatedCluster cluster = Start(4, 1);
        SimulatedNode node = cluster["c1@sim"];
        Board board = new();
        TimeSpan timeout = TimeSpan.FromSeconds(2);
        foreach (string on in new[] { "c1@sim", "c2@sim" })
        {
            TimeSpan took = default;
            ProcessRef name = node.Names.Name(
                on,
                ProcessSpec.For<Counter>(board.Id, "starts slowly"),
                options: new NameOptions { Placement = Prefer(on) }
            );
            Run(cluster, node, async () =>
            {
                ICounter counter = node.Processes.Get<ICounter>(name, new CallOptions { Timeout = timeout });
                Pid pid = await node.Processes.Get<ICounter>(name).SelfAsync();
                _ = node.Processes.Get<ICounter>(name).PassAsync(on).AsTask();
                long begun = node.Clock.GetTimestamp();
                Task<int> call = counter.AddAsync(1).AsTask();
                await node.Delay(TimeSpan.FromSeconds(1.8));
                node.Processes.Exit(pid, ExitReason.Shutdown);
                await node.Delay(TimeSpan.FromMilliseconds(50));
                board.Open(on);
                Exception? error = await Record.ExceptionAsync(() => call);
                took = node.Clock.GetElapsedTime(begun);
                Assert.True(error is ProcessNotFoundException or TimeoutException, $"After {took}: {error}");
            });
            Assert.InRange(took, timeout, timeout + TimeSpan.FromMilliseconds(300));
        }
    }

    [Fact]
    public void WhereIs_WaitsForASlowStart_AsLongAsItMayTake()
    {
        SimulatedCluster cluster = Start(5, 1);
        SimulatedNode node = cluster["c1@sim"];
        Board board = new();
        NameOptions patient = new() { StartTimeout = TimeSpan.FromSeconds(20) };
        Run(cluster, node, async () =>
        {
            await node.Names.Temporary.WhereIsAsync(
                "cart",
                ProcessSpec.For<Counter>(board.Id, "starts after 12 s"),
                patient
            );
            Assert.Null(
                await node.Names.Permanent.EnsureStartedAsync(
                    "broken",
                    ProcessSpec.For<Counter>(board.Id, "fails after 12 s"),
                    patient
                )
            );
        });
    }

    [Fact]
    public void LookupOfAProcessWhoseNodeHasDied_AnswersNothing_AndItIsNotAlive()
    {
        SimulatedCluster cluster = Start(6, 1, CrashNoticeDelivery.Never);
        SimulatedNode node = cluster["c1@sim"];
        ProcessRef name = node.Names.Name(
            "cart",
            ProcessSpec.For<Counter>(new Board().Id, ""),
            options: new NameOptions { Placement = Prefer("c2@sim") }
        );
        Run(cluster, node, async () =>
        {
            Assert.Null(await node.Names.LookupAsync(name));
            Assert.False(await node.Names.IsAliveAsync(name));
            Pid pid = await node.Processes.Get<ICounter>(name).SelfAsync();
            Assert.Equal("c2@sim", pid.Node);
            Assert.Equal(pid, await node.Names.LookupAsync(name));
            Assert.Equal(pid, await node.Names.LookupAsync(pid));
            Assert.True(await node.Names.IsAliveAsync(name));
        });
        cluster["c2@sim"].Kill();
        Run(cluster, node, async () =>
        {
            Assert.False(await node.Names.IsAliveAsync("cart"));
            Assert.Null(await node.Names.LookupAsync("cart"));
            Assert.Null(await node.Names.LookupAsync(name));

            // The name is not free yet.
            Assert.NotNull(await node.NameService!.Public.HolderAsync("cart", null, CancellationToken.None));
        });
    }

    /// <summary>The hash chooses the broken node first for about a third of them.</summary>
    [Fact]
    public void PermanentNames_ThatCannotStartOnOneNode_RunOnAnother()
    {
        SimulatedCluster cluster = Start(7, 1);
        SimulatedNode node = cluster["c1@sim"];
        ProcessSpec spec = ProcessSpec.For<Counter>(new Board().Id, "not on c2@sim");
        LockKey[] keys = [.. Enumerable.Range(0, 20).Select(static i => (LockKey)i)];
        Run(cluster, node, async () =>
        {
            foreach (LockKey key in keys)
                await node.Names.Permanent.WhereIsAsync(key, spec, new NameOptions { Placement = Prefer("v1@sim") });
            foreach (LockKey key in keys)
                node.Processes.Exit((await node.Names.LookupAsync(key))!.Value, ExitReason.Shutdown);
        });
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        Run(cluster, node, async () =>
        {
            foreach (LockKey key in keys)
                Assert.NotNull(await node.Names.LookupAsync(key));
        });
    }

    [Fact]
    public void PermanentName_WhoseStartsFailSlowly_DegradesTheNode_AndIsTriedWithPauses()
    {
        SimulatedCluster cluster = Start(8, 1);
        SimulatedNode node = cluster["c1@sim"];
        Board board = new();
        ProcessSpec spec = ProcessSpec.For<Counter>(board.Id, "fails after 12 s");
        Run(cluster, node, async () =>
            await node.Names.Permanent.EnsureStartedAsync(
                "cart",
                spec,
                new NameOptions { StartTimeout = TimeSpan.FromSeconds(20) }
            )
        );
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(10));
        Assert.All(cluster.Nodes, static n =>
            Assert.Contains("cart", Assert.Single(n.NameService!.Permanents.Failing), StringComparison.Ordinal)
        );

        // 12 s each, and pauses that grow to 30 s: without them there were 50.
        Assert.InRange(board.Lines.Count, 10, 25);
    }

    [Fact]
    public void NodeOnWhichStartsFail_IsNotChosenForEveryNewName()
    {
        SimulatedCluster cluster = Start(9, 1);
        SimulatedNode node = cluster["c1@sim"];
        ProcessSpec spec = ProcessSpec.For<Counter>(new Board().Id, "not on c2@sim");
        int failed = 0;
        Run(cluster, node, async () =>
        {
            for (int i = 0; i < 200; i++)
            {
                try
                {
                    await node.Names.Temporary.WhereIsAsync(i, spec);
                }
                catch (ProcessStartException)
                {
                    failed++;
                }
            }
        });
        Assert.InRange(failed, 0, 10);
    }

    [Fact]
    public void ManyIdleProcesses_WhoseEndComesTooLate_EndWithoutTheirCode_AndTheNodeLives()
    {
        SimulatedCluster cluster = Start(2, 1);
        SimulatedNode node = cluster["c1@sim"];
        Board board = new();
        NameOptions onTwo = new() { Placement = Prefer("c2@sim") };
        Run(cluster, node, async () =>
        {
            for (int i = 0; i < 20; i++)
                await node.Names.Temporary.WhereIsAsync(i, ProcessSpec.For<Counter>(board.Id, ""), onTwo);
        });
        // As if their turns to end came only after all of that time.
        cluster["c2@sim"].Pause(TimeSpan.FromSeconds(40));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(30));
        NameHost host = cluster["c2@sim"].NameService!.Host;
        Assert.All(Enumerable.Range(0, 20), i =>
            Assert.False(host.Find(i)!.MustEndNode, "idle, and not asked to exit yet")
        );
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(30));
        Assert.DoesNotContain(board.Lines, static l => l.StartsWith("stop", StringComparison.Ordinal));
        Assert.True(cluster["c2@sim"].IsRunning);
        Assert.Equal(0, cluster["c2@sim"].ProcessRuntime!.Table.Count);
        Assert.Equal(0, cluster["c2@sim"].NameService!.Host.Count);
    }

    [Fact]
    public void CallWhileThereWasNeverAQuorum_SaysSo()
    {
        SimulatedCluster cluster = Make(1, 3, new ProcessOptions().Add<Counter>());
        SimulatedNode node = cluster["c1@sim"];
        node.Start();
        ProcessRef name = node.Names.Name("cart", ProcessSpec.For<Counter>(new Board().Id, ""));
        Run(cluster, node, async () =>
            await Assert.ThrowsAsync<QuorumUnavailableException>(async () =>
                await node.Processes.Get<ICounter>(name).AddAsync(1)
            )
        );
    }

    [Fact]
    public void CallWhileItsNodeJoins_NeverSaysThatNobodyDeclaresTheClass()
    {
        HashSet<string> errors = [];
        NetworkConditions slow = new()
        {
            LatencyMin = TimeSpan.FromMilliseconds(200),
            LatencyMax = TimeSpan.FromMilliseconds(300),
        };
        for (int milliseconds = 250; milliseconds <= 6_000; milliseconds += 250)
        {
            SimulatedCluster cluster = new(
                new Simulation(1),
                new SimulatedClusterOptions { Network = slow, Processes = new ProcessOptions().Add<Counter>() }
            );
            cluster.Start();
            SimulatedNode node = cluster["v1@sim"];
            ProcessRef name = node.Names.Name("cart", ProcessSpec.For<Counter>(new Board().Id, ""));
            Run(cluster, node, async () =>
            {
                Exception? error = await Record.ExceptionAsync(async () =>
                    await node
                        .Processes.Get<ICounter>(
                            name,
                            new CallOptions { Timeout = TimeSpan.FromMilliseconds(milliseconds) }
                        )
                        .AddAsync(1)
                );
                errors.Add($"{error?.GetType().Name} {error?.Message}");
            });
        }

        Assert.Contains(errors, static e => e.Contains("has no session yet", StringComparison.Ordinal));
        Assert.DoesNotContain(errors, static e => e.Contains(nameof(ContractException), StringComparison.Ordinal));
    }

    /// <summary>Not that some node cannot be reached, and whatever the time-out.</summary>
    [Fact]
    public void CallAfterTheQuorumWasLost_SaysSo()
    {
        SimulatedCluster cluster = Start(2, 3);
        SimulatedNode node = cluster["c1@sim"];
        ProcessRef name = node.Names.Name(
            "cart",
            ProcessSpec.For<Counter>(new Board().Id, ""),
            options: new NameOptions { Placement = Prefer("c2@sim") }
        );
        Run(cluster, node, async () => await node.Processes.Get<ICounter>(name).AddAsync(1));
        foreach (SimulatedNode lost in cluster.Nodes.Where(static n => n.Votes).Take(2).Append(cluster["c2@sim"]))
            lost.Kill();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        // The first finds out that the process is out of reach.
        foreach (int seconds in new[] { 13, 1, 2, 3, 5, 8 })
        {
            ICounter counter = node.Processes.Get<ICounter>(
                name,
                new CallOptions { Timeout = TimeSpan.FromSeconds(seconds) }
            );
            Run(cluster, node, async () =>
                await Assert.ThrowsAsync<QuorumUnavailableException>(async () => await counter.AddAsync(1))
            );
        }
    }

    /// <summary>A visit of the command line is such a node.</summary>
    [Fact]
    public void NodeThatDeclaresNoClass_ReadsNoPermanentNames_AndIsAskedToStartNone()
    {
        SimulatedCluster cluster = Make(1, 1, new ProcessOptions());
        cluster.Start();
        SimulatedNode node = cluster["c1@sim"];
        Run(cluster, node, async () =>
            await node.Store!.CommitAsync(
                Transaction.Of(
                    Operation.Put(NameKeys.Spec("cart"), new SpecRecord("Supervisor", [], OnLost.FailFast, 0).Encode())
                )
            )
        );
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        Assert.Null(node.NameService!.Permanents.Find("cart"));
        Assert.Equal(cluster.Nodes.Count, node.NameService.Members.All.Count);
        Assert.All(node.NameService.Members.All, static m => Assert.Empty(m.Classes));
    }

    internal static Func<IReadOnlyList<NameCandidate>, NameCandidate> Prefer(string node) =>
        c => c.FirstOrDefault(n => n.Member.Name == node) ?? c[0];

    private static SimulatedCluster Make(
        int seed,
        int voters,
        ProcessOptions processes,
        CrashNoticeDelivery notices = default
    ) =>
        new(
            new Simulation(seed),
            new SimulatedClusterOptions
            {
                Voters = voters,
                Processes = processes,
                CrashNotices = notices,
            }
        );

    internal static SimulatedCluster Start(int seed, int voters, CrashNoticeDelivery notices = default) =>
        Start(Make(seed, voters, new ProcessOptions().Add<Counter>().Add<Other>(), notices));

    internal static SimulatedCluster Start(int seed, ProcessOptions processes) => Start(Make(seed, 1, processes));

    private static SimulatedCluster Start(SimulatedCluster cluster)
    {
        cluster.Start();
        Assert.True(
            cluster.Simulation.RunUntil(
                () => cluster.Nodes.All(n => n.ProcessRuntime!.Remoting!.Members.Count == cluster.Nodes.Count),
                TimeSpan.FromSeconds(30)
            )
        );
        return cluster;
    }

    internal static void Run(SimulatedCluster cluster, SimulatedNode node, Func<Task> code)
    {
        Task done = node.Run(code);
        Assert.True(
            cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(2)),
            "It did not end within two minutes."
        );
        Assert.True(done.IsCompletedSuccessfully, done.Exception?.ToString());
    }
}
