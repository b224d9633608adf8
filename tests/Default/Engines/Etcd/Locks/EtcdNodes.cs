using Paxtor.Etcd.Tests.Servers;

namespace Paxtor.Etcd.Tests.Locks;

/// <summary>Real nodes on an etcd cluster.</summary>
public sealed class EtcdNodes(EtcdCluster cluster, string prefix) : IAsyncDisposable
{
    private readonly List<PaxtorNode> nodes = [];

    public async Task<PaxtorNode> StartAsync(string name, Action<PaxtorOptions>? change = null)
    {
        PaxtorOptions options = new PaxtorOptions
        {
            Name = $"{name}@127.0.0.1",
            OnFatal = static e => Console.Error.WriteLine(e),
        }.Patient();
        change?.Invoke(options);
        PaxtorNode node = await PaxtorNode.StartAsync(options.UseEtcd(cluster.Options(prefix)));
        nodes.Add(node);
        return node;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (PaxtorNode node in nodes)
            await node.DisposeAsync();
    }
}
