using Paxtor.Coordination;
using Paxtor.State;
using Paxtor.Testing;

namespace Paxtor.Tests.State;

/// <summary>A simulated cluster with one <see cref="Errands"/>, which the client c1 calls.</summary>
internal sealed class ErrandsCluster : IDisposable
{
    private readonly string key;

    /// <param name="key">The actor's key, which no other test class uses. It decides the node, so it is fixed.</param>
    /// <param name="configure">Sets the options of the class.</param>
    public ErrandsCluster(string key, Action<NameOptions>? configure = null)
    {
        this.key = key;
        ErrandsScript.All[key] = Script;
        ProcessOptions processes = new ProcessOptions().Add<Errands>(o =>
        {
            o.Placement = static all => all.FirstOrDefault(static c => c.Member.Name != "c1@sim") ?? all[0];
            configure?.Invoke(o);
        });
        Cluster = new SimulatedCluster(new Simulation(1), new SimulatedClusterOptions { Processes = processes })
        {
            Loggers = Log,
        };
        Cluster.Start();
        // Nodes look for due reminders only when all had time to join.
        RunFor(12);
    }

    public SimulatedCluster Cluster { get; }

    public ErrandsScript Script { get; } = new();

    public TestLog Log { get; } = new();

    public SimulatedNode Caller => Cluster["c1@sim"];

    /// <summary>The node of the latest activation.</summary>
    public SimulatedNode Host => Cluster[Script.Latest!.Context.Self.Node];

    public void Dispose() => ErrandsScript.All.TryRemove(key, out _);

    /// <summary>Begins a call that runs code in the actor.</summary>
    public Task Begin(Func<Errands, ValueTask> body)
    {
        Script.OnCall = _ => body(Script.Latest!);
        return Caller.Run(async () => await Caller.Names.Get<IErrands>(key, Deadlines.PatientCalls).CallAsync());
    }

    public void Call(Func<Errands, ValueTask> body) => Finish(Begin(body));

    /// <summary>Reads the reminders from outside.</summary>
    public IReadOnlyList<ReminderInfo> Reminders()
    {
        IReadOnlyList<ReminderInfo> read = [];
        Finish(Caller.Run(async () => read = await Caller.Names.GetRemindersAsync<IErrands>(key)));
        return read;
    }

    /// <summary>Returns the record as each running voter has it.</summary>
    public List<StateRecord> Records()
    {
        List<StateRecord> all = [];
        foreach (SimulatedNode node in Cluster.Nodes)
            node.Voter?.Machine.ForEach(KeyRange.Prefix(StateKeys.Names), r =>
                all.Add(StateRecord.Decode(r.Value.ToArray()))
            );
        return all;
    }

    public void RunFor(double seconds) => Cluster.Simulation.RunFor(TimeSpan.FromSeconds(seconds));

    public void RunUntil(Func<bool> condition) =>
        Assert.True(Cluster.Simulation.RunUntil(condition, TimeSpan.FromMinutes(10)), Log.ToString());

    private void Finish(Task task)
    {
        RunUntil(() => task.IsCompleted);
        task.GetAwaiter().GetResult();
    }
}
