using Paxtor.Testing;
using Paxtor.Tests.Names;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>Calls to a node that stops in order, at each moment of the making of the connection.</summary>
public sealed class ClosingNodeTests
{
    /// <summary>The hello of the caller may still be on its way when the other node closes the connection.</summary>
    [Fact]
    public void CallThatTheNodeDidNotRead_IsNeverInDoubt()
    {
        NetworkConditions slow = new()
        {
            LatencyMin = TimeSpan.FromMilliseconds(5),
            LatencyMax = TimeSpan.FromMilliseconds(10),
        };
        SimulatedCluster cluster = new(
            new Simulation(1),
            new SimulatedClusterOptions
            {
                Voters = 1,
                Network = slow,
                Processes = new ProcessOptions().Add<Counter>(),
            }
        );
        cluster.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        SimulatedNode caller = cluster["c1@sim"];
        SimulatedNode other = cluster["c2@sim"];
        for (int i = 0; i < 100; i++)
        {
            Pid pid = default;
            SimulatedNameTests.Run(cluster, other, async () =>
                pid = await other.Processes.StartAsync(ProcessSpec.For<Counter>(new Board().Id, ""))
            );
            Exception? error = null;
            Task call = caller.Run(async () =>
                error = await Record.ExceptionAsync(async () => await caller.Processes.Get<ICounter>(pid).AddAsync(1))
            );
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(i % 40));
            other.Leave();
            Assert.True(cluster.Simulation.RunUntil(() => call.IsCompleted, TimeSpan.FromMinutes(1)));
            Assert.False(error is CallInterruptedException, $"{i}: {error}");
            Assert.True(cluster.Simulation.RunUntil(() => !other.IsRunning, TimeSpan.FromMinutes(1)));
            other.Start();
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        }
    }
}
