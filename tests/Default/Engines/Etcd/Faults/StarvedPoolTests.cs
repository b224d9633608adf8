using Paxtor.Etcd.Tests.Security;

namespace Paxtor.Etcd.Tests.Faults;

/// <summary>Tests nodes whose applications block every thread of the pool for longer than the TTL.</summary>
[Trait("Run", "Full")]
public sealed class StarvedPoolTests
{
    [Fact]
    public async Task PoolBlocked_LocksAreKeptAndAcquired()
    {
        using EtcdCluster etcd = new(1);
        string url = etcd.Members[0].ClientUrl;
        await using ChildProcess node = ChildProcess.Start("TestWorker", "starved", "a@127.0.0.1", url, "none", "12");
        Assert.StartsWith("ACQUIRED ", await node.LineAsync(), StringComparison.Ordinal);
        Assert.StartsWith("KEPT ", await node.LineAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task StandbyBlocked_PassesTheSingletonOn()
    {
        using EtcdCluster etcd = new(1);
        await StuckStandby.PassesOnAndReturnsAsync(etcd.Members[0].ClientUrl);
    }

    /// <summary>The two nodes wait for each other's lock, which needs their watches.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task PoolsBlocked_LockIsHandedOver()
    {
        using EtcdCluster etcd = new(1);
        string url = etcd.Members[0].ClientUrl;
        await using ChildProcess first = ChildProcess.Start("TestWorker", "starved", "a@127.0.0.1", url, "none", "20");
        await using ChildProcess second = ChildProcess.Start("TestWorker", "starved", "b@127.0.0.1", url, "none", "20");
        foreach (ChildProcess node in new[] { first, second })
        {
            Assert.StartsWith("ACQUIRED ", await node.LineAsync(), StringComparison.Ordinal);
            Assert.StartsWith("KEPT ", await node.LineAsync(), StringComparison.Ordinal);
            await Wait.UntilAsync(() => node.HasSaid("thread pool is starved"));
        }
    }

    /// <summary>After the restart, the node needs a new connection, a TLS handshake and a new token.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task PoolBlocked_WithTlsAndAUser_SessionSurvivesARestartOfEtcd()
    {
        using Certificates files = new();
        (string authority, string certificate, string key) = (
            files.File("authority"),
            files.File("client"),
            files.KeyFile("client")
        );
        using EtcdCluster etcd = new(
            1,
            "https",
            $"--cert-file={files.File("server")}",
            $"--key-file={files.KeyFile("server")}",
            $"--trusted-ca-file={authority}",
            "--client-cert-auth",
            "--bcrypt-cost=4"
        );
        await etcd.AddLimitedUserAsync($"--cacert={authority}", $"--cert={certificate}", $"--key={key}");
        await using ChildProcess node = ChildProcess.Start(
            "TestWorker",
            "starved",
            "a@127.0.0.1",
            etcd.Members[0].ClientUrl,
            "secret",
            "30",
            authority,
            certificate,
            key
        );
        Assert.StartsWith("ACQUIRED ", await node.LineAsync(), StringComparison.Ordinal);
        await Wait.UntilAsync(() => node.HasSaid("thread pool is starved"));
        etcd.Members[0].Kill();
        etcd.StartAll();
        Assert.StartsWith("KEPT ", await node.LineAsync(), StringComparison.Ordinal);
    }
}
