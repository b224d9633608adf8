namespace Paxtor.Cli.Tests.Processes;

/// <summary>
/// Three voters in the process of the tests. They cost far less than a <see cref="Cluster"/>, which is for tests of
/// what happens to a voter's process.
/// </summary>
public sealed class LocalQuorum : IAsyncLifetime
{
    private readonly string[] voters = [.. OwnPorts.Take(3).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}")];
    private readonly TempFolder folder = new();
    private readonly PaxtorNode[] nodes = new PaxtorNode[3];
    private readonly TestLog log = new();
    private DurabilityMode durability = DurabilityMode.Memory;

    internal string Address => string.Join(',', voters);

    internal static async Task<LocalQuorum> StartAsync(DurabilityMode durability = DurabilityMode.Memory)
    {
        LocalQuorum quorum = new() { durability = durability };
        await quorum.InitializeAsync();
        return quorum;
    }

    /// <summary>Starts the voters, and waits until each has a quorum.</summary>
    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, nodes.Length).Select(StartVoterAsync));
        await Wait.UntilAsync(() => nodes.All(static n => n.Status.HasQuorum));
    }

    internal string DataOf(int index) => folder[$"n{index + 1}"];

    internal PaxtorOptions ClientOptions(string name) =>
        new PaxtorOptions { Name = $"{name}@127.0.0.1", Quorum = { Address } }.Patient();

    /// <summary>Whether a voter has revoked the session of a crashed node.</summary>
    internal bool HasRevoked(string node) =>
        log.Entries.Any(e => e.Event == "Crashed" && e.Values.Contains($"{node}@127.0.0.1"));

    /// <summary>Waits for a lock, as another node than its owner.</summary>
    internal Task<LockHandle> AcquireAsync(string key) => nodes[2].Locks.AcquireAsync(key).WaitAsync(Wait.Limit);

    /// <summary>Waits until the lock has an owner and a waiter.</summary>
    internal Task UntilAwaitedAsync(string key) => Queues.UntilAwaitedAsync(nodes[0].Locks, key);

    /// <summary>Restarts a voter of a durable quorum.</summary>
    internal async Task RestartAsync(int index)
    {
        await nodes[index].DisposeAsync();
        await StartVoterAsync(index);
    }

    /// <summary>Stops a voter as a crash would.</summary>
    internal Task KillAsync(int index) => nodes[index].KillAsync();

    public async ValueTask DisposeAsync()
    {
        // In a graceful shutdown, the last ones would wait for a quorum.
        await Task.WhenAll(nodes.Select(static n => n.KillAsync()));
        folder.Dispose();
    }

    private async Task StartVoterAsync(int index)
    {
        PaxtorOptions options = ClientOptions($"n{index + 1}");
        options.Durability = durability;
        options.DataDirectory = durability == DurabilityMode.Disk ? DataOf(index) : null;
        nodes[index] = await PaxtorNode.StartAsync(options, log);
    }
}
