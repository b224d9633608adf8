using Paxtor.Sessions;
using Paxtor.Testing;

namespace Paxtor.Tests.Names;

/// <summary>A simulated cluster whose nodes run different versions of a class. Its voter hosts no actors.</summary>
internal sealed class KioskCluster
{
    private readonly SimulatedCluster cluster;

    public KioskCluster(int seed = 1)
    {
        cluster = new(new Simulation(seed), new SimulatedClusterOptions { Voters = 1, Clients = 5 }) { Loggers = Log };
        Caller = Start("v1@sim", new ProcessOptions());
    }

    public TestLog Log { get; } = new();

    public SimulatedNode Caller { get; }

    public Simulation Simulation => cluster.Simulation;

    public SimulatedNode Add<TClass>(Action<NameOptions>? names = null)
        where TClass : class =>
        Start(
            cluster.Nodes.First(static n => !n.IsRunning).Name,
            new ProcessOptions().Add<TClass>(names ?? (_ => { }))
        );

    /// <summary>Adds a node that advertises no versions, like one with too many methods.</summary>
    public SimulatedNode AddUnversioned<TClass>()
        where TClass : class
    {
        SimulatedNode node = Add<TClass>();
        SessionManager sessions = node.LockService!.Sessions;
        node.Loop!.Post(static s => s.Record = s.Record with { Versions = [] }, sessions);
        Until(() =>
            cluster.Nodes.All(n => !n.IsRunning || n.NameService!.Members.Find(node.Name)!.Versions.Count == 0)
        );
        return node;
    }

    public void Leave(SimulatedNode node)
    {
        node.Leave();
        Until(() => !node.IsRunning);
        Settle();
    }

    public void Until(Func<bool> isDone) => Assert.True(Simulation.RunUntil(isDone, TimeSpan.FromMinutes(1)));

    public void Run(Func<INames, Task> code, SimulatedNode? on = null) =>
        SimulatedNameTests.Run(cluster, on ?? Caller, () => code((on ?? Caller).Names));

    /// <summary>Calls a method of some keys, and returns the nodes on which they ran.</summary>
    public string[] NodesOf<TContract>(Range keys, Func<TContract, ValueTask<Pid>> call, SimulatedNode? on = null)
        where TContract : class
    {
        SortedSet<string> nodes = new(StringComparer.Ordinal);
        Each<TContract>(keys, async kiosk => nodes.Add((await call(kiosk)).Node), on);
        return [.. nodes];
    }

    public void Each<TContract>(Range keys, Func<TContract, Task> code, SimulatedNode? on = null)
        where TContract : class =>
        Run(
            async names =>
            {
                for (int key = keys.Start.Value; key < keys.End.Value; key++)
                    await code(names.Get<TContract>(key));
            },
            on
        );

    /// <summary>Returns the message of the error with which a call of key 0 fails within a second.</summary>
    public string ErrorOf<TContract>(Func<TContract, Task> call)
        where TContract : class
    {
        string message = "";
        long begun = Caller.Clock.GetTimestamp();
        Each<TContract>(..1, async k => message = (await Assert.ThrowsAsync<ContractException>(() => call(k))).Message);
        Assert.InRange(Caller.Clock.GetElapsedTime(begun), TimeSpan.Zero, TimeSpan.FromSeconds(1.5));
        return message;
    }

    private SimulatedNode Start(string name, ProcessOptions program)
    {
        SimulatedNode node = cluster[name];
        node.Program = program
            .AddClient<IKiosk1>("kiosk")
            .AddClient<IKiosk2>("kiosk")
            .AddClient<IKiosk3>("kiosk")
            .AddClient<IKioskAudit>("kiosk");
        node.Start();
        Settle();
        return node;
    }

    private void Settle()
    {
        SimulatedNode[] running = [.. cluster.Nodes.Where(static n => n.IsRunning)];
        Until(() => running.All(n => n.NameService!.Members.All.Count == running.Length));
    }
}
