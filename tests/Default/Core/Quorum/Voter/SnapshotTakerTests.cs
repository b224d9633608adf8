using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Voter;

public sealed class SnapshotTakerTests
{
    private const int Keys = 70;
    private static readonly string Value = new('x', 60_000);

    /// <summary>A store of 4 MB was written again after each 10 entries, which are 0.6 MB.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public void LargeStore_IsWrittenAgain_OnceTheLogHasGrownAsMuch()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { SnapshotEntries = 10 });
        SimulatedNode voter = run.Followers.First();
        Write(run, Keys);
        HashSet<ulong> snapshots = [];
        for (int i = 0; i < 3 * Keys; i++)
        {
            Write(run, 1);
            snapshots.Add(voter.Voter!.Raft!.Snapshot.Index);
        }

        Assert.InRange(snapshots.Count, 3, 6);

        // After a restart, the size of the snapshot on the disk counts.
        ulong last = voter.Voter!.Raft!.Snapshot.Index;
        run.Until(
            () =>
            {
                Write(run, 1);
                return voter.Voter!.Raft!.Snapshot.Index > last;
            },
            "the next snapshot"
        );
        last = voter.Voter.Raft.Snapshot.Index;
        voter.Kill();
        voter.Start();
        Write(run, 30);
        run.Until(() => voter.Voter!.Machine.Revision == run.Leader!.Voter!.Machine.Revision, "the voter to catch up");
        run.For(TimeSpan.FromSeconds(2));
        Assert.Equal(last, voter.Voter!.Raft!.Snapshot.Index);
    }

    private static void Write(ClusterRun run, int times)
    {
        for (int i = 0; i < times; i++)
        {
            run.Put(run.Client, $"k{run.Leader!.Voter!.Machine.Revision % Keys}", Value);
            run.For(TimeSpan.FromMilliseconds(100)); // a tick, at which a snapshot may begin
        }
    }
}
