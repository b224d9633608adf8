using Paxtor.Coordination;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Tests.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Backup;

/// <summary>A cluster that lost its majority goes on as a new one, in the directory of a voter that is left.</summary>
public sealed class ClusterRecoveryTests
{
    private static readonly StorageOptions Options = StorageRun.Options;
    private static readonly DateTimeOffset Now = new(2026, 12, 24, 3, 0, 0, TimeSpan.Zero);
    private static readonly VoterAddress[] Voters =
    [
        new("n1@a", "a:1"),
        new("n2@b", "b:1"),
        new("n2@c", "c:1"),
        new("n4@d", "d:1"),
        new("n5@e", "e:1"),
    ];

    [Fact]
    [Trait("Run", "Full")]
    public void Recovery_EndedAtAnyOperation_LeavesTheOldClusterOrTheNewOne()
    {
        int old = 0,
            made = 0;
        bool failed = true;
        for (int operation = 0; failed; operation++)
        {
            for (int seed = 0; seed < 3; seed++)
            {
                SimulatedDisk disk = NewDisk(seed, Voters[..3]);
                disk.Faults.FailAfterOperations = operation;
                Exception? e = Record.Exception(() => Recover(disk, "n2@b", "n2@c"));
                Assert.True(e is null or IOException or InvalidOperationException, e?.ToString());
                failed = disk.Faults.FailAfterOperations is null;
                disk.Faults.FailAfterOperations = null;
                if (seed == 0)
                    disk.Kill();
                else
                    disk.Crash();

                // The node starts, or the command is called again.
                VoterDirectory found = VoterDirectoryReader.Read(disk, Options);
                Assert.Equal("n1@a", found.Identity.NodeName);
                if (found.Voters.Count() == 3)
                {
                    old++;
                    Assert.Equal((StorageRun.Cluster, 7), (found.Identity.ClusterId, found.State.Revision));
                    if (seed != 1)
                        VoterStorage.Open(disk, Options, found.Identity).Dispose();
                    else
                        DirectoryReplacement.Begin(disk);
                    Assert.DoesNotContain(disk.List(), static n => n.StartsWith("new-", StringComparison.Ordinal));
                    Recover(disk, "n2@b", "n2@c");
                    disk.Crash();
                    found = VoterDirectoryReader.Read(disk, Options);
                }
                else
                {
                    made++;
                }

                QuorumMember member = Assert.Single(found.Members.Members);
                Assert.Equal((1UL, "n1@a", "a:1", true), (member.Id, member.Name, member.Endpoint, member.IsVoter));
                Assert.NotEqual(StorageRun.Cluster, found.Identity.ClusterId);
                Assert.Contains(found.State.Records, static r => r.Key.SequenceEqual("job"u8));
                Assert.True(InitialStateFromBackup.TokenBaseOf(found.State) > 1L << 44);

                // The files of the old cluster are whole, under their other names.
                using PrefixedDisk before = new(disk, "before-20261224T030000Z-");
                Assert.Equal(StorageRun.Cluster, VoterDirectoryReader.Read(before, Options).Identity.ClusterId);
            }
        }

        Assert.True(old > 50 && made > 10, $"{old} old, {made} new");
    }

    [Fact]
    public void SecondRecoveryOfTheSameSecond_KeepsAllOldFiles()
    {
        SimulatedDisk disk = NewDisk(1, Voters[..3]);
        using (IDisk added = DirectoryReplacement.Begin(disk))
            RestoreNote.Write(added, Now, "first");
        string first = DirectoryReplacement.Commit(disk, Now);
        DirectoryReplacement.Begin(disk);
        string second = DirectoryReplacement.Commit(disk, Now);
        Assert.Equal(("before-20261224T030000Z-", "before-20261224T030000Z.2-"), (first, second));
        Assert.True(disk.Exists(first + "meta"));
        Assert.Equal([second + "restored.txt"], disk.List().Where(n => n.StartsWith(second, StringComparison.Ordinal)));
        Assert.DoesNotContain(disk.List(), static n => !n.StartsWith("before-", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("n4,n5", "are a majority")]
    [InlineData("n2,n4,n5", "several voters")]
    [InlineData("n3", "matches no voter")]
    [InlineData("n1,n4,n5", "n1@a is not lost")]
    [InlineData("", "are a majority")]
    public void LostVoters_MustBeNamedRightly(string lost, string problem)
    {
        SimulatedDisk disk = NewDisk(1, Voters);
        string[] names = lost.Split(',', StringSplitOptions.RemoveEmptyEntries);
        string message = Assert.Throws<StorageMismatchException>(() => Recover(disk, names)).Message;
        Assert.Contains(problem, message, StringComparison.Ordinal);
        Assert.Equal(5, VoterDirectoryReader.Read(disk, Options).Voters.Count());
    }

    [Fact]
    public void LostVoters_OfALargerCluster_AreEnoughWithoutAMajority()
    {
        SimulatedDisk disk = NewDisk(1, Voters);
        Recover(disk, "n2@b", "n4", "n5@e");
        Assert.Throws<StorageMismatchException>(() => Recover(disk, "n2@b", "n4", "n5@e"));
    }

    private static RecoveredCluster Recover(SimulatedDisk disk, params string[] lost) =>
        ClusterRecovery.Make(disk, Options, lost, new RestoredTokens(Now, 0, HasSmallTokens: true));

    private static SimulatedDisk NewDisk(int seed, VoterAddress[] voters)
    {
        SimulatedDisk disk = new("/data/n1", new Random(seed));
        IReadOnlyList<ReadOnlyMemory<byte>> state = InitialStateFromBackup
            .StateOf(7, [new KeyValue(StoreKey.FromText("job"), "done"u8.ToArray(), 7, 7, 1, default)])
            .Encode();
        VoterDirectoryWriter.Make(disk, Options, "n1@a", voters, StorageRun.Cluster, state);
        return disk;
    }
}
