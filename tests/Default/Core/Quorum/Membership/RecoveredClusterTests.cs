using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Testing;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Membership;

/// <summary>Two of three voters are lost for good. The third one makes a new cluster, and the others join it.</summary>
public sealed class RecoveredClusterTests
{
    [Theory]
    [InlineData("v1@sim")]
    [InlineData("v2@sim")]
    [InlineData("v3@sim")]
    public void LastVoter_MakesANewCluster_WhichTheOthersJoin(string survivor)
    {
        ClusterRun old = ClusterRun.Started();
        old.Put(old.Client, "k", "v");
        old.For(TimeSpan.FromSeconds(1));
        SimulatedDisk disk = old.Cluster[survivor].Disk!;
        old.Cluster[survivor].Kill();
        DateTimeOffset now = new(2026, 12, 24, 3, 0, 0, TimeSpan.Zero);
        ClusterRecovery.Make(
            disk,
            old.Cluster.StorageOptions,
            [.. old.Voters.Select(static n => n.Name).Where(n => n != survivor)],
            new RestoredTokens(now, 0, HasSmallTokens: true)
        );

        // The others start with the same settings and new disks.
        ClusterRun run = new(seed: 2);
        run.Cluster[survivor].ReplaceDisk(disk);
        foreach (SimulatedNode node in run.Cluster.Nodes)
            node.Start();
        Operator operates = new(run);
        run.Until(() => run.Leader?.Name == survivor, "the survivor to lead");
        run.Until(() => operates.Look().Willing.Count == 2, "the others to be willing");
        operates.SetVoters("v1@sim", "v2@sim", "v3@sim");
        run.Cluster[survivor].Kill();
        Assert.Equal("v", run.Get(run.Client, "k"));
    }
}
