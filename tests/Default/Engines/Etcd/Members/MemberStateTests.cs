using Paxtor.Etcd.Tests.Locks;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Node;

namespace Paxtor.Etcd.Tests.Members;

/// <summary>A node shows the members of etcd as the voters of its cluster.</summary>
[Collection(nameof(FaultyMembers))]
[Trait("Run", "Full")]
public sealed class MemberStateTests(FaultyMembers cluster)
{
    [Fact]
    public async Task Members_AreShown_AlsoThoseThatAreGone()
    {
        await using EtcdNodes nodes = new(cluster, "members/");
        PaxtorNode node = await nodes.StartAsync("a", Deadlines.Hasty);
        // The list of members may come later than their states. A member that has just started has no URL in it.
        ClusterView view = await ViewAsync(node, static v =>
            v.Health == "all 3 voters healthy"
            && HasOneLeader(v)
            && v.Voters.All(static m => m.Name.StartsWith('m') && m.Endpoint.Length > 0)
        );
        Assert.Equal(["m1", "m2", "m3"], view.Voters.Select(static v => v.Name).Order());
        Assert.Equal(
            cluster.Members.Select(static m => m.ClientUrl).Order(),
            view.Voters.Select(static v => v.Endpoint).Order()
        );
        Assert.Equal(["follower", "follower", "leader"], view.Voters.Select(static v => v.Role).Order());
        Assert.All(view.Voters, v =>
        {
            Assert.Equal(view.Leader, v.Leader);
            Assert.InRange(v.AppliedIndex, 1, v.CommitIndex);
            Assert.True(v is { Term: > 0, Revision: > 0, ClusterId.Length: > 8, Problem: null });
        });

        EtcdMember killed = cluster.Members.Single(m => m.Name == view.Leader);
        try
        {
            killed.Kill();
            // The others name the old leader until they have elected the next one. After a stall, the request to the
            // killed member times out before it is refused.
            view = await ViewAsync(node, v =>
                v.Health == "quorum of 2 of 3 voters; 0 more may fail"
                && v.Leader != killed.Name
                && HasOneLeader(v)
                && v.Voters.Any(static m => m.Problem?.Contains("refused", StringComparison.Ordinal) == true)
            );
            PaxtorVoterStatus gone = Assert.Single(view.Voters, static v => !v.IsReached);
            Assert.Equal((killed.Name, killed.ClientUrl), (gone.Name, gone.Endpoint));
            Assert.Contains("refused", gone.Problem, StringComparison.Ordinal);
            Assert.Contains(view.Voters, v => v.Name == view.Leader && v.Role == "leader");

            cluster.Members.First(m => m != killed).Kill();
            view = await ViewAsync(node, static v => !v.HasQuorum && v.Voters.Any(static m => m.IsReached));
            Assert.StartsWith("NO QUORUM: 2 of 3 voters are needed", view.Health, StringComparison.Ordinal);
            Assert.Single(view.Voters, static v => v is { IsReached: true, Role: "follower", Leader: null });
        }
        finally
        {
            cluster.StartAll();
        }
    }

    /// <summary>The settings name one member, and another one does not answer.</summary>
    [Fact]
    public async Task MembersThatTheSettingsDoNotName_AreAskedToo()
    {
        EtcdOptions etcd = new() { Prefix = "one/", Endpoints = { cluster.Members[0].ClientUrl } };
        PaxtorOptions options = new PaxtorOptions { Name = "a@127.0.0.1" }.UseEtcd(etcd);
        Deadlines.Hasty(options);
        await using PaxtorNode node = await PaxtorNode.StartAsync(options);
        await ViewAsync(node, static v => v.Health == "all 3 voters healthy");
        cluster.Members[1].Pause();
        try
        {
            // During a stall, the others do not answer in time either.
            ClusterView view = await ViewAsync(node, static v => v.Voters.Count(static m => !m.IsReached) == 1);
            Assert.Equal("m2", Assert.Single(view.Voters, static v => !v.IsReached).Name);
        }
        finally
        {
            cluster.Members[1].Resume();
        }
    }

    [Fact]
    public async Task FullMember_SaysSo()
    {
        using EtcdCluster full = new(1, "http", "--quota-backend-bytes=1");
        await using EtcdNodes nodes = new(full, "full/");
        PaxtorNode node = await nodes.StartAsync("a", Deadlines.Hasty);
        ClusterView view = await ViewAsync(node, static v =>
            v.Voters.Any(static m => m is { IsReached: true, Problem: not null })
        );
        Assert.Contains("reached its quota", Assert.Single(view.Voters).Problem, StringComparison.Ordinal);
    }

    /// <summary>Whether all reached members name the same leader. They answer at different moments.</summary>
    private static bool HasOneLeader(ClusterView view) => view.Voters.All(m => !m.IsReached || m.Leader == view.Leader);

    private static Task<ClusterView> ViewAsync(PaxtorNode node, Func<ClusterView, bool> isWanted) =>
        Wait.ForAsync(async () => ClusterView.Of("c", await node.GetVotersAsync()), isWanted);
}
