using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Membership;

/// <summary>Clients that know only the first voters, after others have taken their places.</summary>
public sealed class ClientsFollowTests
{
    private static readonly string[] Old = ["v1@sim", "v2@sim", "v3@sim"];
    private static readonly string[] New = ["s1@sim", "s2@sim", "s3@sim"];

    [Fact]
    public void AllVotersMove_ClientsGoOn_AlsoWhenTheOldOnesAreGone()
    {
        ClusterRun run = Moved();
        foreach (string name in Old)
            run.Cluster[name].Kill(NodeEndKind.Machine);
        run.For(TimeSpan.FromSeconds(5));
        Assert.Equal("v", run.Get(run.Client, "k"));
        run.Put(run.Client, "k", "w");
        run.Put(run.Cluster["s1@sim"], "k2", "w");
    }

    [Fact]
    public void ClientStartsWithOldSeeds_OneIsAnEmptyNodeByNow_TellsWhereTheVotersAre()
    {
        ClusterRun run = Moved();
        SimulatedNode restarted = run.Cluster["v2@sim"];
        restarted.Kill();
        restarted.Start();
        run.Until(() => restarted.QuorumStore!.HasQuorum, "the empty node to find the voters");
        Assert.Null(restarted.Voter!.Raft);
        ClientFindsTheVotersThroughV2(run);
    }

    [Fact]
    public void ClientStartsWithOldSeeds_RemovedVoterStillRuns_TellsWhereTheVotersAre()
    {
        ClusterRun run = Moved();
        ClientFindsTheVotersThroughV2(run);
    }

    /// <summary>Their settings name them as founders, and their directories are like new.</summary>
    [Fact]
    public void FormerVoters_StartAgainCutOffFromTheNewOnes_FoundNoSecondCluster()
    {
        ClusterRun run = Moved();
        run.Cluster.Partition(Old, New);
        foreach (string name in Old)
        {
            run.Cluster[name].Kill();
            run.Cluster[name].Start();
        }

        run.For(TimeSpan.FromSeconds(20));
        Assert.All(Old, name => Assert.Null(run.Cluster[name].Voter!.Raft));
    }

    private static void ClientFindsTheVotersThroughV2(ClusterRun run)
    {
        run.Cluster["v1@sim"].Kill();
        run.Cluster["v3@sim"].Kill();
        run.Client.Kill();
        run.Client.Start();
        run.Until(() => run.Client.QuorumStore!.HasQuorum, "the client to find the voters");
        Assert.Equal("v", run.Get(run.Client, "k"));
    }

    private static ClusterRun Moved()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 3 });
        run.Put(run.Client, "k", "v");
        new Operator(run).SetVoters(New);
        run.Until(() => Old.All(n => run.Cluster[n].IsRemoved), "the news of the removal");
        return run;
    }
}
