using Paxtor.Etcd.Tests.Servers;

namespace Paxtor.Etcd.Tests.Members;

/// <summary>Tests endpoints that are etcd's grpc-proxy.</summary>
[Collection(nameof(OneMember))]
[Trait("Run", "Full")]
public sealed class GrpcProxyTests(OneMember cluster)
{
    private const string Refusal = "it is a grpc-proxy";

    [Fact]
    public async Task Proxy_IsRefused_AndAMemberListedWithItServes()
    {
        string address = $"127.0.0.1:{OwnPorts.Take()}";
        string member = cluster.Members[0].ClientUrl;
        using TempFolder folder = new();
        await using ChildProcess proxy = ChildProcess.Start(
            "etcd",
            "grpc-proxy",
            "start",
            $"--endpoints={member}",
            $"--listen-addr={address}",
            $"--advertise-client-url={address}",
            $"--data-dir={folder["proxy"]}"
        );
        TestLog log = new();
        PaxtorOptions hasty = Options("a", $"http://{address}");
        Deadlines.Hasty(hasty);
        await using PaxtorNode refused = await PaxtorNode.StartAsync(hasty, log);
        await log.UntilAsync(Refusal);
        await Wait.ForAsync(
            () =>
                Assert.ThrowsAsync<QuorumUnavailableException>(() =>
                    refused.Locks.LockAsync("k", new LockOptions { NoQuorum = NoQuorum.Fail })
                ),
            static e => e.Message.Contains(Refusal, StringComparison.Ordinal)
        );
        Assert.False(log.Has("etcd has a quorum"));
        await Wait.ForAsync(
            () => refused.GetVotersAsync(),
            static v =>
                v is [{ IsReached: false, Problem: { } problem }] && problem.Contains(Refusal, StringComparison.Ordinal)
        );

        await using PaxtorNode first = await PaxtorNode.StartAsync(Options("b", $"http://{address}", member), log);
        await using PaxtorNode second = await PaxtorNode.StartAsync(Options("c", $"http://{address}", member), log);
        LockHandle held = await first.Locks.AcquireAsync("k").WaitAsync(Wait.Limit);
        Task<LockHandle> next = second.Locks.AcquireAsync("k");
        await Wait.ForAsync(() => first.Locks.GetQueueAsync("k"), static queue => queue.Count == 2);
        await held.DisposeAsync();
        Assert.True((await next.WaitAsync(Wait.Limit)).Token > held.Token);
    }

    private static PaxtorOptions Options(string name, params string[] endpoints) =>
        new PaxtorOptions { Name = $"{name}@127.0.0.1", Cluster = "proxied" }
            .Patient()
            .UseEtcd(endpoints);
}
