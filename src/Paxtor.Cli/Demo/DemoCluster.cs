using Microsoft.Extensions.Logging.Abstractions;

namespace Paxtor.Cli.Demo;

/// <summary>The processes of the demo. Disposal ends them.</summary>
internal sealed class DemoCluster : IAsyncDisposable
{
    private readonly EventStream events;
    private readonly Dictionary<string, DemoChild> workers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, DemoChild> hosts = new(StringComparer.Ordinal);

    public DemoCluster(EventStream events, string folder, DemoEngine engine)
    {
        this.events = events;
        Folder = folder;
        CounterFile = Path.Combine(Folder, "counter");
        File.WriteAllText(CounterFile, "0");
        Engine = engine;
    }

    public string Folder { get; }

    public string CounterFile { get; }

    /// <summary>Keeps the locks.</summary>
    public DemoEngine Engine { get; }

    public IReadOnlyDictionary<string, DemoChild> Workers => workers;

    public IReadOnlyDictionary<string, DemoChild> Hosts => hosts;

    /// <summary>Starts a node in this process, to observe a cluster that has already granted a lock.</summary>
    public Task<PaxtorNode> StartClientAsync(string name, CancellationToken cancellationToken)
    {
        PaxtorOptions options = new() { Name = $"{name}@127.0.0.1", SurvivePauses = false };
        Engine.Configure(options);
        // Without a logger, a node that is merely slow to connect would tell the user to start the running voters.
        return PaxtorNode.StartAsync(options, NullLoggerFactory.Instance, cancellationToken);
    }

    /// <summary>Starts workers with new names.</summary>
    public DemoChild[] StartWorkers(int count) =>
        Start(workers, "worker", count, i => ["--file", CounterFile, "--seed", $"{i}"]);

    /// <summary>Starts hosts with new names.</summary>
    public DemoChild[] StartHosts() => Start(hosts, "host", DemoSettings.Hosts, static _ => []);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(workers.Values.Concat(hosts.Values).Select(static w => w.DisposeAsync().AsTask()))
            .ConfigureAwait(false);
        await Engine.StopAsync().ConfigureAwait(false);
    }

    private DemoChild[] Start(Dictionary<string, DemoChild> all, string kind, int count, Func<int, string[]> options)
    {
        return [.. Enumerable.Range(all.Count + 1, count).Select(StartOne)];

        DemoChild StartOne(int number)
        {
            string name = $"{kind}{number}";
            string[] arguments = [$"demo-{kind}", .. options(number), "--name", name, .. Engine.WorkerArguments];
            return all[name] = DemoChild.Start(name, arguments, events, connectionString: Engine.ConnectionString);
        }
    }
}

/// <summary>Three durable nodes that form the quorum.</summary>
internal sealed class DemoQuorum : DemoEngine
{
    private readonly Dictionary<string, int> portsOfSpares = new(StringComparer.Ordinal);

    private string[] voters =
    [
        .. FreePorts(DemoSettings.Voters).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}"),
    ];

    public DemoQuorum(string folder, EventStream events)
        : base(folder, events) { }

    public override string Headline => $"{DemoSettings.Voters} durable voters";

    public override string[] WorkerArguments => ["--quorum", string.Join(',', voters)];

    public override void Configure(PaxtorOptions options) => options.Quorum.Add(string.Join(',', voters));

    public override Task<string?> LeaderAsync(PaxtorNode observer, CancellationToken cancellationToken)
    {
        PaxtorNodeStatus status = observer.Status;
        return Task.FromResult(status.HasQuorum ? status.Leader : null);
    }

    /// <summary>Returns the data directory of a member.</summary>
    public string DataOf(string name) => Path.Combine(Folder, name[..name.IndexOf('@', StringComparison.Ordinal)]);

    /// <summary>Deletes the data of a member that does not run.</summary>
    public void LoseDisk(string name) => Directory.Delete(DataOf(name), recursive: true);

    /// <summary>Starts a node that does not vote yet, and returns its name. It knows only the first voters.</summary>
    public string StartSpare()
    {
        string name = $"n{DemoSettings.Voters + portsOfSpares.Count + 1}@127.0.0.1";
        portsOfSpares[name] = FreePorts(1)[0];
        StartOne(name, [.. Arguments(name), "--listen", $"127.0.0.1:{portsOfSpares[name]}"]);
        return name;
    }

    /// <summary>Lets nodes that start later find the quorum by its new voters.</summary>
    public void MoveTo(string[] spares) => voters = [.. spares.Select(name => $"{name}:{portsOfSpares[name]}")];

    protected override (string Name, string[] Arguments) Member(int index)
    {
        string name = voters[index][..voters[index].LastIndexOf(':')];
        return (name, Arguments(name));
    }

    protected override Task KillAsync(DemoChild member) => member.KillAsync();

    private string[] Arguments(string name) =>
        [
            "node",
            "--name",
            name,
            "--quorum",
            string.Join(',', voters),
            "--data",
            DataOf(name),
            "--log",
            "Warning",
            "--until-input-closes",
        ];
}
