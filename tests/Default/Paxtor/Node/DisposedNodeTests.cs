using Paxtor.Testing;

namespace Paxtor.Tests.Node;

/// <summary>No static cache and no shared thread keeps a node alive after its end.</summary>
public sealed class DisposedNodeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nodes_on_sockets_are_collected(bool isKilled) =>
        await UntilCollectedAsync(await Task.Run(() => RunOnSocketsAsync(isKilled)));

    [Fact]
    public async Task Nodes_of_a_test_cluster_are_collected() =>
        await UntilCollectedAsync(await Task.Run(RunInMemoryAsync));

    private static async Task<Dictionary<string, WeakReference>> RunOnSocketsAsync(bool isKilled)
    {
        PaxtorOptions hosting = Options("host@127.0.0.1", PaxtorOptions.SingleQuorum);
        hosting.Listen = $"127.0.0.1:{OwnPorts.Take()}";
        hosting.Durability = DurabilityMode.Memory;
        hosting.Processes.Add<Visits>();
        PaxtorOptions calling = Options("caller@127.0.0.1", $"host@{hosting.Listen}");
        calling.Processes.AddClient<IVisits>(Visits.Name);
        await using PaxtorNode host = await PaxtorNode.StartAsync(hosting);
        await using PaxtorNode caller = await PaxtorNode.StartAsync(calling);
        Dictionary<string, WeakReference> parts = await UseAsync(host, caller);
        if (isKilled)
        {
            await caller.KillAsync();
            await host.KillAsync();
        }

        return parts;

        static PaxtorOptions Options(string name, string quorum) =>
            new PaxtorOptions { Name = name, Quorum = { quorum } }.Patient();
    }

    private static async Task<Dictionary<string, WeakReference>> RunInMemoryAsync()
    {
        await using TestCluster cluster = new();
        return await UseAsync(
            await cluster.StartNodeAsync("host", static o => o.Processes.Add<Visits>()),
            await cluster.StartNodeAsync("caller", static o => o.Processes.AddClient<IVisits>(Visits.Name))
        );
    }

    /// <summary>Takes a lock, and makes a local and a remote call. Returns the main parts of both nodes.</summary>
    private static async Task<Dictionary<string, WeakReference>> UseAsync(PaxtorNode host, PaxtorNode caller)
    {
        Dictionary<string, WeakReference> parts = [];
        CallOptions patient = new() { Timeout = Wait.Limit };
        foreach (PaxtorNode node in new[] { host, caller })
        {
            await using LockHandle held = await node.Locks.AcquireAsync("door");
            IVisits visits = node.Names.Get<IVisits>("visits", patient);
            Assert.Equal((await visits.AddAsync()).Count + 1, (await visits.AddAsync()).Count);
            parts[node.Name] = new WeakReference(node);
            parts[$"the processes of {node.Name}"] = new WeakReference(node.ProcessRuntime);
            parts[$"the loop of {node.Name}"] = new WeakReference(node.LockService!.Loop);
        }

        return parts;
    }

    private static Task UntilCollectedAsync(Dictionary<string, WeakReference> parts) =>
        Wait.UntilAsync(
            () =>
            {
                GC.Collect();
                return !parts.Values.Any(static part => part.IsAlive);
            },
            () =>
                "Still alive: " + string.Join(", ", parts.Where(static p => p.Value.IsAlive).Select(static p => p.Key))
        );
}

/// <summary>A result type that no other test uses, so none replaces what is cached for it.</summary>
public sealed record VisitCount(int Count);

[ProcessContract]
public interface IVisits
{
    ValueTask<VisitCount> AddAsync();
}

[Process(Name)]
public sealed class Visits : IVisits
{
    public const string Name = "visits";

    private int count;

    public ValueTask<VisitCount> AddAsync() => new(new VisitCount(++count));
}
