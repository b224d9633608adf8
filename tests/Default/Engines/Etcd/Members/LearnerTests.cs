using Paxtor.Node;

namespace Paxtor.Etcd.Tests.Members;

/// <summary>Tests a cluster with a learner, which serves neither requests nor the list of members.</summary>
[Trait("Run", "Full")]
public sealed class LearnerTests
{
    [Fact]
    public async Task LearnerListedFirstOrAlone_IsNoVoter()
    {
        using EtcdCluster etcd = new(1);
        EtcdMember voter = etcd.Members[0];
        using TempFolder folder = new();
        using EtcdMember learner = new(
            "learner",
            folder["data"],
            OwnPorts.Take(),
            OwnPorts.Take(),
            ["--initial-cluster-state=existing"]
        );
        await Wait.RetryAsync(
            () =>
                Task.Run(() =>
                    voter.Control("member", "add", "learner", "--learner", $"--peer-urls={learner.PeerUrl}")
                ),
            static e => e is InvalidOperationException
        );
        learner.Start($"{voter.Name}={voter.PeerUrl},learner={learner.PeerUrl}");

        await using PaxtorNode alone = await StartAsync("a", learner.ClientUrl);
        IReadOnlyList<PaxtorVoterStatus> shown = await Wait.ForAsync(
            () => alone.GetVotersAsync(),
            static v => v is [{ Problem: { } problem }] && problem.Contains("is a learner", StringComparison.Ordinal)
        );
        Assert.False(ClusterView.Of("c", shown).HasQuorum);

        await using PaxtorNode node = await StartAsync("b", learner.ClientUrl, voter.ClientUrl);
        await node.Locks.AcquireAsync("k").WaitAsync(Wait.Limit);
        await Wait.ForAsync(
            () => node.GetVotersAsync(),
            static v => v is [{ Name: "m1", Role: "leader", HasQuorum: true, Problem: null }]
        );
    }

    private static Task<PaxtorNode> StartAsync(string name, params string[] endpoints) =>
        PaxtorNode.StartAsync(
            new PaxtorOptions { Name = $"{name}@127.0.0.1" }
                .Patient()
                .UseEtcd(endpoints)
        );
}
