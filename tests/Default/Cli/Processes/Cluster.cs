namespace Paxtor.Cli.Tests.Processes;

/// <summary>Three durable nodes on this machine, each a process started as a user would start it.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    public const int Voters = 3;
    public const string Program = "Paxtor.Cli";
    private readonly TempFolder folder = new();
    private readonly string[] voters;
    private readonly ChildProcess?[] nodes = new ChildProcess?[Voters];

    /// <param name="program">The program of the nodes.</param>
    /// <param name="secretFile">The cluster's secret; null for none.</param>
    public Cluster(string program = Program, string? secretFile = null)
    {
        SecretFile = secretFile;
        voters = [.. OwnPorts.Take(Voters).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}")];
        for (int i = 0; i < Voters; i++)
            Start(i, program);
    }

    public string? SecretFile { get; }

    /// <summary>The options of commands that name the secret.</summary>
    public string[] SecretArguments => SecretFile is null ? [] : ["--secret-file", SecretFile];

    public string Quorum => string.Join(',', voters);

    public ChildProcess this[int index] =>
        nodes[index] ?? throw new InvalidOperationException($"Node {index} does not run.");

    public static string NameOf(int index) => $"n{index + 1}@127.0.0.1";

    public static int IndexOf(string name) => name[1] - '1';

    public void Start(int index, string program = Program) =>
        nodes[index] = ChildProcess.Start(
            program,
            [
                "node",
                "--name",
                NameOf(index),
                "--quorum",
                Quorum,
                "--data",
                DataOf(index),
                "--log",
                "Warning",
                "--until-input-closes",
                .. SecretArguments,
            ]
        );

    public string DataOf(int index) => folder[$"n{index + 1}"];

    /// <summary>Waits until all voters have a quorum, and know the same leader.</summary>
    /// <returns>The index of the leader.</returns>
    public async Task<int> UntilHealthyAsync()
    {
        await using PaxtorNode observer = await PaxtorNode.StartAsync(ClientOptions("observer"));
        IReadOnlyList<PaxtorVoterStatus> seen = await Wait.ForAsync(
            () => observer.GetVotersAsync(),
            static all =>
                all.Count == Voters
                && all.All(v => v is { HasQuorum: true, Leader: not null } && v.Leader == all[0].Leader)
        );
        return IndexOf(seen[0].Leader!);
    }

    /// <summary>Runs a command that can find no quorum, with deadlines that the test can wait for.</summary>
    public static async Task<(int Code, string Output, string Errors)> RunWithoutQuorumAsync(params string[] arguments)
    {
        await using ChildProcess command = ChildProcess.Start(Program, arguments, static start =>
            start.Environment["PAXTOR_REQUEST_TIMEOUT"] = "1"
        );
        return await command.EndAsync();
    }

    /// <summary>Stops a node as an operator does.</summary>
    public async Task StopAsync(int index)
    {
        this[index].Signal(Signals.SIGTERM);
        Assert.Equal(0, await this[index].ExitAsync());
        await KillAsync(index);
    }

    public async Task KillAsync(int index)
    {
        await this[index].DisposeAsync();
        nodes[index] = null;
    }

    public PaxtorOptions ClientOptions(string name)
    {
        PaxtorOptions options = new PaxtorOptions { Name = $"{name}@127.0.0.1", SecretFile = SecretFile }.Patient();
        options.Quorum.Add(Quorum);
        return options;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess? node in nodes)
        {
            if (node is not null)
                await node.DisposeAsync();
        }

        folder.Dispose();
    }
}
