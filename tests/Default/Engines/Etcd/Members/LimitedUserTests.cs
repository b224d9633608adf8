using Paxtor.Etcd.Tests.Servers;
using Paxtor.Node;

namespace Paxtor.Etcd.Tests.Members;

/// <summary>
/// Tests what a user who is limited to a prefix sees of the members. Some versions of etcd deny it their status, so
/// these tests matter when <see cref="Versions.OtherVersionTests"/> runs them.
/// </summary>
[Trait("Run", "Long")]
public sealed class LimitedUserTests
{
    [Fact]
    public async Task Members_AreHealthy_UntilTheyFail()
    {
        using EtcdCluster etcd = new(3, "http", "--bcrypt-cost=4");
        await etcd.AddLimitedUserAsync();
        TestLog log = new();
        await using PaxtorNode node = await StartAsync(etcd, log);
        ClusterView view = await ViewAsync(node, static v =>
            v.Health == "all 3 voters healthy" && v.Voters.All(static m => m.Name.StartsWith('m'))
        );
        Assert.All(view.Voters, static v =>
        {
            Assert.True(v is { Term: > 0, Revision: > 0, ClusterId.Length: > 8 });
            Assert.Equal(v.Role == "unknown", v.Leader is null);
        });
        await log.UntilAsync(" runs etcd 3.");

        etcd.Members[0].Kill();
        await ViewAsync(node, static v => v.Health == "quorum of 2 of 3 voters; 0 more may fail");
        etcd.Members[1].Kill();
        await ViewAsync(node, static v => v.Health == "NO QUORUM: 2 of 3 voters are needed, 1 reached, 0 healthy");
    }

    [Fact]
    public async Task FullMember_SaysSo()
    {
        using EtcdCluster etcd = new(1, "http", "--bcrypt-cost=4", "--quota-backend-bytes=1");
        await etcd.AddLimitedUserAsync();
        await using PaxtorNode node = await StartAsync(etcd, new TestLog());
        ClusterView view = await ViewAsync(node, static v => v.Voters is [{ HasQuorum: true, Problem: not null }]);
        Assert.Contains("reached its quota", view.Voters[0].Problem, StringComparison.Ordinal);
    }

    private static Task<PaxtorNode> StartAsync(EtcdCluster etcd, TestLog log)
    {
        EtcdOptions options = etcd.Options("app/");
        (options.UserName, options.Password) = ("app", "secret");
        return PaxtorNode.StartAsync(new PaxtorOptions { Name = "a@127.0.0.1" }.UseEtcd(options), log);
    }

    private static Task<ClusterView> ViewAsync(PaxtorNode node, Func<ClusterView, bool> isWanted) =>
        Wait.ForAsync(async () => ClusterView.Of("c", await node.GetVotersAsync()), isWanted);
}
