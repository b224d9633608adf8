using Paxtor.Testing;

namespace Paxtor.Tests.Locks;

/// <summary>Many callers try one lock once, and release it at once.</summary>
public sealed class TryBurstTests(ITestOutputHelper output)
{
    private const int Callers = 1_000;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("exclusive", 1, 1)]
    [InlineData("exclusive", 10, 10)]
    [InlineData("zero timeout", 1, 1)]
    [InlineData("two keys", 1, 1)]
    [InlineData("upgradeable", 1, 1)]
    [InlineData("semaphore", 1, 5)]
    [InlineData("semaphore", 10, 50)]
    [InlineData("two semaphores", 1, 5)]
    [InlineData("large semaphore", 1, 150)]
    [InlineData("shared", 10, Callers)]
    public void A_burst_takes_the_free_places_and_the_rest_is_refused(string kind, int nodes, int most)
    {
        LockMode mode = kind switch
        {
            "shared" => LockMode.Shared,
            "upgradeable" => LockMode.Upgradeable,
            "semaphore" or "two semaphores" => LockMode.Semaphore(5),
            "large semaphore" => LockMode.Semaphore(150),
            _ => LockMode.Exclusive,
        };
        LockOptions options =
            kind == "zero timeout" ? new() { Timeout = TimeSpan.Zero } : new() { Mode = mode, Block = false };
        LockKey[] keys = kind.StartsWith("two", StringComparison.Ordinal) ? ["k", "l"] : ["k"];
        SimulatedCluster cluster = new(
            new Simulation(1),
            new SimulatedClusterOptions { Clients = nodes, HasActors = false }
        );
        cluster.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        SimulatedNode[] clients = [.. cluster.Nodes.Where(static n => !n.Votes)];
        int granted = 0;
        TimeSpan longest = TimeSpan.Zero;
        for (int i = 0; i < 20; i++)
            Burst(1);
        TimeSpan roundTrip = longest;

        // What a node has seen of one burst must not change its answers to the next.
        Burst(Callers);
        (granted, longest) = (0, TimeSpan.Zero);
        Burst(Callers);
        output.WriteLine($"{granted} granted within {longest / roundTrip:F1} round trips");
        Assert.InRange(granted, mode == LockMode.Shared ? Callers : Math.Max(1, mode.Limit), most);
        // Round trips vary. The losers of a race between nodes have to withdraw.
        Assert.InRange(longest / roundTrip, 0, nodes > 1 && mode.Limit > 0 ? 12 : 3.5);
        Assert.All(clients, static c => Assert.Empty(c.LockService!.Tries));

        void Burst(int callers)
        {
            List<Task> tries = [];
            for (int i = 0; i < callers; i++)
            {
                SimulatedNode node = clients[i % nodes];
                tries.Add(node.Run(() => TryAsync(node)));
                cluster.Simulation.RunFor(TimeSpan.FromTicks(1));
            }

            Task all = Task.WhenAll(tries);
            Assert.True(cluster.Simulation.RunUntil(() => all.IsCompleted, Limit));
            Assert.Null(all.Exception);
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(20));
        }

        async Task TryAsync(SimulatedNode node)
        {
            TimeSpan askedAt = cluster.Simulation.Now;
            LockHandle? held = null;
            Exception? error = await Record.ExceptionAsync(async () =>
                held = (await node.Locks.LockAllAsync(keys, options)).Handle
            );
            Assert.True(error is null or TimeoutException { InnerException: null }, error?.ToString());
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, (cluster.Simulation.Now - askedAt).Ticks));
            if (held is null)
                return;
            granted++;
            await held.DisposeAsync();
        }
    }
}
