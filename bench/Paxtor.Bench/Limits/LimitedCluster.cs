using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Limits;

/// <summary>Nodes in processes of their own, each with a hard limit of its heap.</summary>
/// <param name="voters">The number of voters: n1, n2 and so on.</param>
/// <param name="heapMiB">The value of <c>DOTNET_GCHeapHardLimit</c>.</param>
internal sealed class LimitedCluster(int voters, long heapMiB) : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("paxtor-bench-").FullName;
    private readonly Dictionary<string, ChildProcess> nodes = [];

    public string Quorum { get; } =
        string.Join(',', FreePorts.Find(voters).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}"));

    public long HeapMiB => heapMiB;

    public ChildProcess this[string name] => nodes[name];

    public ChildProcess Start(string name, bool votes = true) =>
        nodes[name] = ChildProcess.StartSelfUnder(
            ["env", $"DOTNET_GCHeapHardLimit={heapMiB << 20:X}"],
            null,
            [LimitedNode.Verb, name, Quorum, .. votes ? [Path.Combine(folder, name)] : (string[])[]]
        );

    public async Task KillAsync(string name)
    {
        nodes.Remove(name, out ChildProcess? node);
        node!.Kill();
        await node.DisposeAsync();
    }

    /// <summary>Waits for a condition. Fails if a node exits, as it does when its heap is too small.</summary>
    public async Task UntilAsync(Func<Task<bool>> condition)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(10));
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(500));
        while (!await condition())
        {
            if (nodes.Values.FirstOrDefault(static n => n.EndedAsync().IsCompleted) is { } ended)
                await ended.ReadAsync();
            await timer.WaitForNextTickAsync(limit.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (string name in nodes.Keys.ToList())
            await KillAsync(name);
        Directory.Delete(folder, recursive: true);
    }
}
