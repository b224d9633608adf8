using System.Text.RegularExpressions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Etcd.Tests.Faults;

/// <summary>Tests an etcd whose database has reached its quota.</summary>
[Trait("Run", "Full")]
public sealed class FullEtcdTests
{
    private const string Remedy = "etcdctl alarm disarm";

    [Fact]
    public async Task NodeWithoutASession_NamesTheQuota()
    {
        using EtcdCluster etcd = new(1, "http", "--quota-backend-bytes=1");
        TestLog log = new();
        await using PaxtorNode node = await StartAsync(etcd, log);
        await log.UntilAsync(Remedy);
        QuorumUnavailableException failed = await Wait.ForAsync(
            () =>
                Assert.ThrowsAsync<QuorumUnavailableException>(() =>
                    node.Locks.LockAsync("k", new LockOptions { NoQuorum = NoQuorum.Fail })
                ),
            static e => !e.Message.Contains("no quorum", StringComparison.Ordinal)
        );
        Assert.Contains(Remedy, failed.Message, StringComparison.Ordinal);
        await Wait.ForAsync(
            () => Assert.ThrowsAsync<TimeoutException>(() => node.Locks.AcquireAsync("k", TimeSpan.FromSeconds(1))),
            static e => e.Message.Contains(Remedy, StringComparison.Ordinal)
        );
        await Wait.UntilAsync(() => node.Status is { HasQuorum: true, Problem.Length: > 0 });

        // An operator's write is repeated while its outcome is unknown, but not while etcd rejects it.
        await Wait.ForAsync(
            () =>
                Assert.ThrowsAsync<QuorumUnavailableException>(() =>
                    node.Admin.States.ChangeAsync(new StateAddress("s", IsSingleton: true), static _ => new StateRecord
                    {
                        Value = "1"u8.ToArray(),
                    })
                ),
            static e => e.Message.Contains(Remedy, StringComparison.Ordinal)
        );
    }

    /// <summary>Follows the runbook.</summary>
    [Fact]
    public async Task RunningNode_KeepsItsLocks_AndResumesAfterTheRemedy()
    {
        using EtcdCluster etcd = new(1, "http", "--quota-backend-bytes=2000000");
        TestLog log = new();
        await using PaxtorNode node = await StartAsync(etcd, log);
        LockHandle held = await node.Locks.AcquireAsync("held").WaitAsync(Wait.Limit);
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(etcd.Options("filler/"));
        Transaction put = Transaction.Of(Operation.Put(StoreKey.FromText("a"), new byte[60_000]));
        OutcomeUnknownException unknown = await Assert.ThrowsAsync<OutcomeUnknownException>(() =>
            host.OnLoop(async () =>
            {
                for (int i = 0; i < 10_000; i++)
                    await store.CommitAsync(put);
            })
        );
        Assert.Contains(Remedy, unknown.Message, StringComparison.Ordinal);

        Task<LockHandle> waiting = node.Locks.AcquireAsync("other");
        await log.UntilAsync(Remedy);
        await Wait.ForAsync(
            () => new ReadyCheck(node).CheckHealthAsync(Context()),
            static r => r.Status == HealthStatus.Degraded && r.Description!.Contains(Remedy, StringComparison.Ordinal)
        );

        EtcdMember member = etcd.Members[0];
        string status = member.Control("endpoint", "status", "--write-out=json");
        member.Control("compact", "--physical", Regex.Match(status, "\"revision\":([0-9]+)").Groups[1].Value);
        member.Control("defrag");
        member.Control("alarm", "disarm");
        await waiting.WaitAsync(Wait.Limit);
        await log.UntilAsync("etcd accepts writes again");
        await Wait.UntilAsync(() => node.Status.Problem is null);
        Assert.True(held.IsHeld);

        static HealthCheckContext Context() =>
            new() { Registration = new HealthCheckRegistration("ready", static _ => null!, null, null) };
    }

    private static Task<PaxtorNode> StartAsync(EtcdCluster etcd, TestLog log)
    {
        PaxtorOptions options = new() { Name = "a@127.0.0.1", SessionTimeToLive = TestOptions.SessionTimeToLive };
        return PaxtorNode.StartAsync(options.UseEtcd(etcd.Options()), log);
    }
}
