using Paxtor.Coordination;
using Paxtor.State;
using Paxtor.Testing;

namespace Paxtor.Tests.State;

/// <summary>Reminders of named processes, in virtual time.</summary>
public sealed class ReminderTests
{
    private readonly string key = Guid.NewGuid().ToString();

    private IReadOnlyList<Reminder> Handled => Alarm.Handled.GetValueOrDefault(key) ?? [];

    [Fact]
    public void Reminder_WakesAProcessThatRests_AgainAndAgain()
    {
        SimulatedCluster cluster = Start(1);
        Set(cluster, static a => a.EveryAsync("counts", TimeSpan.FromMinutes(1)));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(330));
        Assert.Equal(5, Handled.Count);
        Assert.All(Handled.Zip(Handled.Skip(1)), static p =>
            Assert.Equal(TimeSpan.FromMinutes(1), p.Second.Due - p.First.Due)
        );
        int count = 0;
        Run(cluster, async () => count = await Call(cluster).CountAsync());
        Assert.Equal(5, count);
        Run(cluster, async () => await Call(cluster).ForgetAsync("counts"));
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(5));
        Assert.Equal(5, Handled.Count);
    }

    [Fact]
    [Trait("Run", "Full")]
    public void ProcessThatRuns_GetsItsReminders_AndOneThatIsDueOnceIsGone()
    {
        SimulatedCluster cluster = Start(2);
        Set(cluster, static a => a.InAsync("stays", TimeSpan.FromMinutes(10)));
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(9));
        Assert.Empty(Handled);
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(61));
        Assert.Single(Handled);
    }

    [Fact]
    public void AllNodesDownAtTheDueTimes_OneRunForTheLatest()
    {
        SimulatedCluster cluster = Start(3);
        Set(cluster, static a => a.EveryAsync("counts", TimeSpan.FromMinutes(1)));
        foreach (SimulatedNode node in cluster.Nodes)
            node.Kill(NodeEndKind.Machine);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(245));
        Assert.Empty(Handled);
        foreach (SimulatedNode node in cluster.Nodes)
            node.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(25));
        Assert.Single(Handled);
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(2));
        Assert.Equal(3, Handled.Count);
        Assert.Equal(TimeSpan.FromMinutes(1), Handled[2].Due - Handled[1].Due);
    }

    [Fact]
    public void HandlerThatThrows_IsCalledAgain()
    {
        SimulatedCluster cluster = Start(4);
        Set(cluster, static a => a.InAsync("throws", TimeSpan.FromMinutes(1)));
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(3));
        Assert.Equal(3, Handled.Count);
        Assert.Single(Handled.Distinct());
    }

    /// <summary>Otherwise, a reminder that always fails would end each process before it handles the call.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public void HandlerThatAlwaysThrows_LeavesTimeForCalls()
    {
        SimulatedCluster cluster = Start(6);
        Set(cluster, static a => a.InAsync("fails", TimeSpan.FromMinutes(1)));
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(10));
        int begun = Handled.Count;
        for (int i = 0; i < 20; i++)
        {
            Run(cluster, async () => Assert.Equal(0, await Call(cluster).CountAsync()));
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        }

        cluster.Simulation.RunFor(TimeSpan.FromMinutes(1));
        Assert.InRange(Handled.Count - begun, 2, 20);
        Run(cluster, async () => await Call(cluster).ForgetAsync("fails"));
        int last = Handled.Count;
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(5));
        Assert.Equal(last, Handled.Count);
    }

    [Fact]
    public void ProcessThatRestsAfterEachCall_GetsItsReminder()
    {
        SimulatedCluster cluster = Start(7);
        Set(cluster, static a => a.InAsync("stays", TimeSpan.FromMinutes(1)));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(59));
        for (int i = 0; i < 200; i++)
        {
            Run(cluster, async () => await Call(cluster).CountAsync());
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(200));
            Run(cluster, async () => await Call(cluster).RestAsync());
        }

        Assert.Single(Handled);
    }

    [Fact]
    public void ProcessThatEndsWithItsLastReminder_LeavesNoRecord()
    {
        SimulatedCluster cluster = Start(5);
        Set(cluster, static a => a.InAsync("last", TimeSpan.FromMinutes(1)));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(2, CountKeys(cluster));
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(2));
        Assert.Single(Handled);
        Assert.Equal(0, CountKeys(cluster));
    }

    [Fact]
    public void ReminderThatIsRemovedWhileItWaits_IsNotHandled()
    {
        SimulatedCluster cluster = Start(6);
        Run(cluster, async () => await Call(cluster).ForgetLateAsync("stays", TimeSpan.FromSeconds(1)));
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(1));
        Assert.Empty(Handled);
    }

    [Fact]
    public void PermanentName_ThatWasRemoved_IsNotStartedByItsReminder()
    {
        SimulatedCluster cluster = Start(7, NameRestart.Permanent);
        Run(cluster, async () => await Call(cluster).EveryAsync("stays", TimeSpan.FromMinutes(1)));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(130));
        Assert.Equal(2, Handled.Count);
        Run(cluster, async () => await cluster["c1@sim"].Names.RemoveAsync<IAlarm>(key));
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(5));
        Assert.Equal(2, Handled.Count);
        Run(cluster, async () => await Call(cluster).CountAsync());
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(35));
        Assert.Equal(3, Handled.Count);
    }

    /// <summary>
    /// Otherwise, the first use of the name would find a process of the other kind, which is an error.
    /// </summary>
    [Fact]
    public void ClassThatIsPermanentInTheNextProgram_IsWokenAsThat()
    {
        SimulatedCluster cluster = Start(8);
        Set(cluster, static a => a.InAsync("stays", TimeSpan.FromMinutes(1)));
        foreach (SimulatedNode node in cluster.Nodes)
            node.Kill();
        cluster.Options.Processes.Add<Alarm>(static o => o.Restart = NameRestart.Permanent);
        foreach (SimulatedNode node in cluster.Nodes)
            node.Start();
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(2));
        Assert.Single(Handled);
        Run(cluster, async () => await Call(cluster).CountAsync());
    }

    /// <summary>Counts the records and the keys that wake names.</summary>
    private static int CountKeys(SimulatedCluster cluster)
    {
        int count = 0;
        foreach (StoreKey prefix in (StoreKey[])[StateKeys.All, StateKeys.Wakes])
            cluster["v1@sim"].Voter!.Machine.ForEach(KeyRange.Prefix(prefix), _ => count++);
        return count;
    }

    private SimulatedCluster Start(int seed, NameRestart restart = NameRestart.Temporary)
    {
        SimulatedCluster cluster = new(
            new Simulation(seed),
            new SimulatedClusterOptions { Processes = new ProcessOptions().Add<Alarm>(o => o.Restart = restart) }
        );
        cluster.Start();
        return cluster;
    }

    private void Set(SimulatedCluster cluster, Func<IAlarm, ValueTask> set) => Run(cluster, async () =>
        {
            await set(Call(cluster));
            await Call(cluster).RestAsync();
        });

    private IAlarm Call(SimulatedCluster cluster) => cluster["c1@sim"].Names.Get<IAlarm>(key);

    private static void Run(SimulatedCluster cluster, Func<Task> code)
    {
        Task done = cluster["c1@sim"].Run(code);
        Assert.True(cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(2)));
        Assert.True(done.IsCompletedSuccessfully, done.Exception?.ToString());
    }
}
