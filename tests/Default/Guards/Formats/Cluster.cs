using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Formats.Tests;

/// <summary>Nodes of the present code in this process. The voters declare no classes, so they start no name.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    private readonly List<PaxtorNode> nodes = [];
    private readonly string[] voters;
    private readonly string? secret;
    private readonly Action<PaxtorOptions>? useServer;

    private Cluster(int count, string? secret, Action<PaxtorOptions>? useServer = null)
    {
        this.secret = secret;
        this.useServer = useServer;
        voters = [.. OwnPorts.Take(count).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}")];
    }

    public PaxtorNode Voter => nodes[0];

    public string Quorum => string.Join(',', voters);

    /// <summary>Returns a cluster on the PostgreSQL engine, without any node yet.</summary>
    public static Cluster OnPostgreSql(string connectionString) => new(0, null, o => o.UsePostgreSql(connectionString));

    /// <summary>Returns a cluster on etcd, without any node yet.</summary>
    public static Cluster OnEtcd(string endpoint) => new(0, null, o => o.UseEtcd(endpoint));

    /// <summary>Starts a voter on each directory. Null is a voter in memory.</summary>
    public static async Task<Cluster> StartAsync(IReadOnlyList<string?> directories, string? secret = null)
    {
        Cluster cluster = new(directories.Count, secret);
        cluster.nodes.AddRange(await Task.WhenAll(directories.Select(cluster.StartVoterAsync)));
        return cluster;
    }

    /// <summary>Runs the <c>paxtor</c> command, which must succeed, and returns what it prints.</summary>
    public static async Task<string> RunAsync(string[] arguments, TempFolder home, string input = "", int code = 0)
    {
        // A pool would take its hosts from the user's home directory.
        await using ChildProcess command = ChildProcess.Start(
            $"{Tree.OutputOf("src/Paxtor.Cli")}/Paxtor.Cli",
            arguments,
            start => start.WorkingDirectory = start.Environment["HOME"] = home.Path
        );
        await command.Input.WriteAsync(input);
        (int exited, string output, string errors) = await command.EndAsync();
        Assert.True(exited == code, $"Exit code {exited}: {output}{errors}");
        return output;
    }

    /// <summary>Runs <c>paxtor state</c> on this cluster.</summary>
    public Task<string> StateAsync(string verb, TempFolder home, string input = "") =>
        RunAsync(["state", verb, "--quorum", Quorum], home, input);

    /// <summary>Ends the session of a node that was killed. Only on voters.</summary>
    public async Task EndSessionAsync(string node)
    {
        await using ChildProcess command = ChildProcess.Start(
            $"{Tree.OutputOf("src/Paxtor.Cli")}/Paxtor.Cli",
            ["sessions", "end", node, "-y", "--watch", "0", "--quorum", Quorum],
            start => start.Environment["PAXTOR_SECRET"] = secret
        );
        (int exited, string output, string errors) = await command.EndAsync();
        Assert.True(exited == 0, $"Exit code {exited}: {output}{errors}");
    }

    public async Task<PaxtorNode> JoinAsync(string name, Action<PaxtorOptions>? configure = null)
    {
        PaxtorOptions options = new();
        Configure(options, name);
        configure?.Invoke(options);
        nodes.Add(await PaxtorNode.StartAsync(options).WaitAsync(Wait.Limit));
        return nodes[^1];
    }

    public void Configure(PaxtorOptions options, string name)
    {
        options.Name = $"{name}@127.0.0.1";
        options.Listen = "127.0.0.1:0";
        if (useServer is null)
            options.Quorum.Add(Quorum);
        else
            useServer(options);
        options.Secret = secret;
        options.Patient();
        options.SessionWitness = false;
        options.Locks = new LockServiceOptions { MaxKeyBytes = 3072 };
    }

    public async ValueTask DisposeAsync()
    {
        foreach (PaxtorNode client in nodes.Skip(voters.Length))
            await client.DisposeAsync();
        await Task.WhenAll(nodes.Take(voters.Length).Select(static voter => voter.DisposeAsync().AsTask()));
    }

    private Task<PaxtorNode> StartVoterAsync(string? directory, int index)
    {
        PaxtorOptions options = new()
        {
            DataDirectory = directory,
            Durability = directory is null ? DurabilityMode.Memory : DurabilityMode.Disk,
        };
        Configure(options, $"n{index + 1}");
        options.Listen = voters[index].Split('@')[1];
        if (voters.Length == 1)
            options.Quorum[0] = PaxtorOptions.SingleQuorum;
        return PaxtorNode.StartAsync(options).WaitAsync(Wait.Limit);
    }
}
