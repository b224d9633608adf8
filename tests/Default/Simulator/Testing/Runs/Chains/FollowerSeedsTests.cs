namespace Paxtor.Testing.Tests.Runs.Chains;

/// <summary>Actors that call each other, with the default timeouts on virtual time.</summary>
[Trait("Run", "Sampled")]
public sealed class FollowerSeedsTests
{
    [Fact]
    public void A_rolling_restart_fails_no_call_between_busy_mutual_followers() =>
        SeedSweep.RunAsked("follower ", 8, Execute);

    [Theory]
    [InlineData(false, "closed 0 → closed -1 → closed 0")]
    [InlineData(true, "closed 0 → fan ")]
    public void The_timeout_of_the_outermost_caller_names_the_cycle(bool spawns, string cycle)
    {
        SimulatedCluster cluster = Start(new Simulation(1));
        Run(cluster, async node =>
        {
            IFollower first = Follower.Of(node.Processes, node.Names, 0);
            Exception? error = await Record.ExceptionAsync(async () =>
                await (spawns ? first.SpawnAsync() : first.VisitAsync([-1, 0]))
            );
            Assert.Contains(cycle, error?.Message, StringComparison.Ordinal);
            Assert.IsType<CallCycleException>(Assert.IsType<TimeoutException>(error).InnerException);
        });
    }

    [Theory]
    [InlineData(0, 300, 1, true)]
    [InlineData(0, 300, 1, false)]
    [InlineData(0, 0, 700, false)]
    [InlineData(1, 300, 1, false)]
    [InlineData(1, 0, 700, false)]
    public void A_timer_keeps_its_actor_active_only_if_asked(int actor, int periodMs, int workMs, bool keepAlive) =>
        Run(Start(new Simulation(1)), async node =>
        {
            IFollower follower = Follower.Of(node.Processes, node.Names, actor);
            Pid pid = await follower.TickAsync(periodMs, workMs, keepAlive);
            await node.Delay(TimeSpan.FromSeconds(9));
            Assert.True(await node.Processes.IsAliveAsync(pid));
            await node.Delay(TimeSpan.FromSeconds(4));
            Assert.Equal(keepAlive, await node.Processes.IsAliveAsync(pid));
            Assert.InRange(await follower.CountAsync(), 12, 45);
        });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Slow_timers_that_take_turns_do_not_keep_it_active(int actor) =>
        Run(Start(new Simulation(1)), async node =>
        {
            IFollower follower = Follower.Of(node.Processes, node.Names, actor);
            Pid pid = await follower.TickAsync(1_000, 2_000, keepAlive: false);
            await node.Delay(TimeSpan.FromSeconds(1.5));
            await follower.TickAsync(1_000, 2_000, keepAlive: false);
            await node.Delay(TimeSpan.FromSeconds(25));
            Assert.False(await node.Processes.IsAliveAsync(pid));
        });

    [Fact]
    public void An_exit_cancels_a_fully_interleaved_call_after_10_seconds() =>
        Run(Start(new Simulation(1)), static async node =>
        {
            Task call = Follower.Of(node.Processes, node.Names, 1).ExitAndHangAsync().AsTask();
            await node.Delay(TimeSpan.FromSeconds(9));
            Assert.False(call.IsCompleted);
            await node.Delay(TimeSpan.FromSeconds(2));
            Assert.IsType<CallFaultedException>(call.Exception?.InnerException);
        });

    private static RunResult Execute(int seed, Action<string>? listener = null)
    {
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        SimulatedCluster cluster = Start(simulation);
        Random random = new(seed);
        int[] visits = new int[9];
        RunCounts counts = new();
        for (int i = 0; i < 4; i++)
        {
            SimulatedNode leaving = cluster[$"c{2 + (i % 2)}@sim"];
            simulation.After(TimeSpan.FromSeconds(1 + (5 * i)), () =>
            {
                counts.Add("actors that left", leaving.NameService!.Host.Count);
                leaving.Leave();
            });
            simulation.After(TimeSpan.FromSeconds(5 + (5 * i)), leaving.Start);
        }

        try
        {
            Run(cluster, async node =>
            {
                await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => PostAsync(node)));
                for (int i = 0; i < visits.Length; i++)
                    Assert.Equal(visits[i], await Follower.Of(node.Processes, node.Names, i).CountAsync());
            });
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, simulation, nameof(FollowerSeedsTests));
        }

        async Task PostAsync(SimulatedNode node)
        {
            while (simulation.Now < TimeSpan.FromSeconds(23))
            {
                // Actor 0 does not interleave, so no route has it twice.
                int[] route = [random.Next(9), random.Next(1, 9), random.Next(1, 9)];
                random.Shuffle(route);
                Array.ForEach(route, a => visits[a]++);
                await Follower.Of(node.Processes, node.Names, route[0]).VisitAsync(route[1..]);
                counts.Add("posts");
            }
        }
    }

    private static SimulatedCluster Start(Simulation simulation)
    {
        Action<NameOptions> idles = static o => o.IdleTimeout = TimeSpan.FromSeconds(10);
        SimulatedCluster cluster = new(
            simulation,
            new SimulatedClusterOptions
            {
                Voters = 1,
                Clients = 3,
                Processes = new ProcessOptions().Add<OpenFollower>(idles).Add<ClosedFollower>(idles).Add<Fan>(),
            }
        );
        cluster.Start();
        simulation.RunFor(TimeSpan.FromSeconds(5));
        return cluster;
    }

    private static void Run(SimulatedCluster cluster, Func<SimulatedNode, Task> code)
    {
        Task done = cluster["c1@sim"].Run(() => code(cluster["c1@sim"]));
        Assert.True(cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(1)));
        done.GetAwaiter().GetResult();
    }
}
