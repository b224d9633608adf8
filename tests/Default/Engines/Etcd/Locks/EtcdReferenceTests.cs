using Paxtor.Etcd.Tests.Servers;
using Paxtor.Tests.Names;

namespace Paxtor.Etcd.Tests.Locks;

/// <summary>Tests actor references of clusters that have the same name.</summary>
[Trait("Run", "Full")]
public sealed class EtcdReferenceTests
{
    [Fact]
    public async Task References_AreEqual_OnlyWithTheSameEtcdAndPrefix()
    {
        using EtcdCluster etcd = new(1);
        using EtcdCluster second = new(1);
        EtcdOptions alias = new() { Prefix = "a/", Endpoints = { $"http://localhost:{etcd.Members[0].ClientPort}" } };
        await using PaxtorNode node = await StartAsync("node", etcd.Options("a/"));
        await using PaxtorNode same = await StartAsync("same", alias);
        await using PaxtorNode otherPrefix = await StartAsync("prefix", etcd.Options("b/"));
        await using PaxtorNode otherEtcd = await StartAsync("etcd", second.Options("a/"));

        IClerk clerk = node.Processes.Get<IClerk>(ProcessRef.Named("clerk", node.Name));
        Assert.Equal(
            [true, false, false],
            ((PaxtorNode[])[same, otherPrefix, otherEtcd]).Select(other =>
                clerk.Equals(other.Processes.Get<IClerk>(ProcessRef.Named("clerk", node.Name)))
            )
        );
    }

    private static async Task<PaxtorNode> StartAsync(string name, EtcdOptions etcd)
    {
        PaxtorOptions options = new() { Name = $"{name}@127.0.0.1", SessionWitness = false };
        PaxtorNode node = await PaxtorNode.StartAsync(options.Patient().UseEtcd(etcd));
        await Wait.UntilAsync(() => node.Status.SessionValid);
        return node;
    }
}
