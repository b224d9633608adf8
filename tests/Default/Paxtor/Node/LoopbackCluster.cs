using System.Collections.Concurrent;

namespace Paxtor.Tests.Node;

/// <summary>
/// Three real nodes in this process, on loopback, with data in a temporary directory, and clients of them.
/// </summary>
internal sealed class LoopbackCluster : IAsyncDisposable
{
    private readonly TempFolder folder = new();
    private readonly List<PaxtorNode> clients = [];

    public LoopbackCluster() => Voters = [.. OwnPorts.Take(3).Select(static (p, i) => $"n{i + 1}@127.0.0.1:{p}")];

    public string[] Voters { get; }

    public TimeSpan SessionTimeToLive { get; init; } = TestOptions.SessionTimeToLive;

    /// <summary>The secret of the nodes; null for none.</summary>
    public string? Secret { get; init; }

    public bool HasProductionFiles { get; init; }

    public PaxtorNode?[] Nodes { get; } = new PaxtorNode?[3];

    public ConcurrentQueue<Exception> Fatal { get; } = new();

    public TestLog Log { get; } = new();

    public string DirectoryOf(int index) => folder[$"n{index + 1}"];

    public PaxtorOptions Options(int? voter)
    {
        PaxtorOptions options = new()
        {
            Name = voter is { } i ? Voters[i][..Voters[i].LastIndexOf(':')] : null,
            DataDirectory = voter is { } j ? DirectoryOf(j) : null,
            OnFatal = Fatal.Enqueue,
            Secret = Secret,
            // For its small log files. Filling those of production would take longer than most tests.
            IsDevelopment = !HasProductionFiles,
            SurvivePauses = false,
        };
        options.Patient().SessionTimeToLive = SessionTimeToLive;
        foreach (string name in Voters)
            options.Quorum.Add(name);
        return options;
    }

    public async Task StartAsync(int index, Action<PaxtorOptions>? change = null)
    {
        PaxtorOptions options = Options(index);
        change?.Invoke(options);
        Nodes[index] = await PaxtorNode.StartAsync(options, Log);
    }

    /// <summary>Starts the three voters.</summary>
    public async Task StartAsync()
    {
        for (int i = 0; i < Nodes.Length; i++)
            await StartAsync(i);
    }

    /// <param name="secret">Its credential; null for that of the nodes.</param>
    /// <param name="change">Changes its settings.</param>
    public async Task<PaxtorNode> ClientAsync(string? secret = null, Action<PaxtorOptions>? change = null)
    {
        PaxtorOptions options = Options(null);
        options.Secret = secret ?? Secret;
        change?.Invoke(options);
        PaxtorNode client = await PaxtorNode.StartAsync(options, Log);
        clients.Add(client);
        return client;
    }

    public async Task KillAsync(int index)
    {
        await Nodes[index]!.KillAsync();
        Nodes[index] = null;
    }

    public async Task StopAsync(int index)
    {
        await Nodes[index]!.DisposeAsync();
        Nodes[index] = null;
    }

    public int LeaderIndex(string name) =>
        Array.FindIndex(Voters, v => v.StartsWith(name + ":", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        foreach (PaxtorNode client in clients)
            await client.DisposeAsync();
        for (int i = 0; i < Nodes.Length; i++)
        {
            if (Nodes[i] is { } node)
                await node.KillAsync();
        }

        folder.Dispose();
        Assert.Empty(Fatal);
    }
}
