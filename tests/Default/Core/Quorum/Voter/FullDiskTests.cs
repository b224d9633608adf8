using System.Diagnostics.CodeAnalysis;
using Paxtor.Coordination;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Voter;

/// <summary>Voters whose disks are full, all at the same time, as equal machines are.</summary>
public sealed class FullDiskTests
{
    private const int ValueBytes = 4_000;
    private ClusterRun run;
    private RawPeer peer;
    private ulong lastId;

    public FullDiskTests() => Start(snapshotEntries: 100);

    /// <summary>Something else fills the disk and takes every byte that the voters give back.</summary>
    [Fact]
    public void FullDisks_EndNoVoter_PutsAreRefused_DeletesAreTaken_AndAllGoesOnWhenThereIsRoom()
    {
        for (int i = 0; i < 20; i++)
            Assert.Equal(ResponseStatus.Ok, Put(i));
        SetFree(0, othersTakeAll: true);
        int taken = 0;
        while (Put(taken % 20) == ResponseStatus.Ok)
        {
            run.For(TimeSpan.FromMilliseconds(10));
            Assert.True(++taken < 1_000, "The log never gets full.");
        }

        Assert.Contains("full", peer.Responses.Last().Message, StringComparison.Ordinal);
        for (int i = 0; i < 20; i++)
            Assert.Equal(ResponseStatus.Ok, Ask(Operation.Delete(KeyOf(i))));
        Assert.All(run.Voters, static v =>
            Assert.Contains("No space left", v.Voter!.Status.Problem, StringComparison.Ordinal)
        );

        Assert.Contains(
            "disks of the voters are full",
            run.On(run.Client, static store => Task.FromResult(((IStoreStatus)store).Problem)),
            StringComparison.Ordinal
        );

        // A restart on the full disk changes nothing.
        foreach (SimulatedNode voter in run.Voters)
        {
            voter.Kill(NodeEndKind.Machine);
            voter.Start();
            Assert.True(voter.IsRunning, voter.Problem?.Message);
        }

        Assert.Equal(ResponseStatus.Ok, Ask(Operation.Delete(KeyOf(0))));
        SetFree(null, othersTakeAll: false);
        for (int tries = 0; Put(1) != ResponseStatus.Ok; tries++)
        {
            Assert.True(tries < 60, "There is room, and puts are still refused.");
            run.For(TimeSpan.FromSeconds(1));
        }

        run.Until(
            () => run.Voters.All(static v => v.Voter!.Status.Problem.Length == 0),
            "nothing to be wrong any more"
        );
    }

    [Fact]
    public void NewVoters_WhoseDisksFillAtOnce_ContinueInTheirFiles()
    {
        run.For(TimeSpan.FromSeconds(1));
        SetFree(0, othersTakeAll: true);

        // More than one segment holds.
        for (int i = 0; i < 80; i++)
            Assert.Equal(ResponseStatus.Ok, Put(0));
    }

    [Fact]
    public void NewVoters_WithoutRoomForTheLog_SaySo_AndBootstrapOnceThereIsRoom()
    {
        run = new ClusterRun();
        SetFree(100_000, othersTakeAll: false);
        run.Cluster.Start();
        run.Until(
            () => run.Voters.Any(static v => v.Voter!.Status.Problem.Contains("is full", StringComparison.Ordinal)),
            "the report"
        );
        SetFree(null, othersTakeAll: false);
        run.WaitForLeader();
    }

    /// <summary>The voters use their own files again, so a store that does not grow needs no room.</summary>
    [Fact]
    public void FullDisks_OfAStoreThatDoesNotGrow_HinderNothing()
    {
        for (int i = 0; i < 300; i++)
            Assert.Equal(ResponseStatus.Ok, Put(i % 20));
        SetFree(0, othersTakeAll: false);
        int refused = 0;
        for (int i = 0; i < 1_000; i++)
        {
            // While a snapshot makes room, a moment may pass in which puts have to wait.
            while (Put(i % 20) != ResponseStatus.Ok)
            {
                Assert.True(++refused < 100, $"Put {i} is refused: {peer.Responses.Last().Message}");
                run.For(TimeSpan.FromSeconds(1));
            }
        }

        Assert.All(run.Voters, static v => Assert.True(v.IsRunning));
    }

    /// <summary>
    /// There is one great snapshot, and no room for another one. Many deletes would make the next one small, and the
    /// disk had no room even for that.
    /// </summary>
    [Fact]
    public void FullDisks_GoOn_OnceEnoughIsDeleted()
    {
        Start(snapshotEntries: 150);
        int keys = 0;
        for (; keys < 160; keys++)
            Assert.Equal(ResponseStatus.Ok, Put(keys));
        run.Until(() => run.Voters.All(static v => v.Voter!.Raft!.Snapshot.Index > 0), "a snapshot on every voter");
        SetFree(0, othersTakeAll: false);
        while (Put(keys) == ResponseStatus.Ok)
            Assert.True(++keys < 1_000, "The log never gets full.");
        for (int i = 0; i <= keys; i++)
            Assert.Equal(ResponseStatus.Ok, Ask(Operation.Delete(KeyOf(i))));
        for (int i = 0, tries = 0; i < 200; tries++)
        {
            Assert.True(tries < 400, "Nearly all is deleted, and puts are still refused.");
            if (Put(1) == ResponseStatus.Ok)
                i++;
            else
                run.For(TimeSpan.FromSeconds(1));
        }
    }

    [MemberNotNull(nameof(run), nameof(peer))]
    private void Start(int snapshotEntries)
    {
        run = ClusterRun.Started(options: new SimulatedClusterOptions { SnapshotEntries = snapshotEntries });
        peer = new RawPeer(run, "raw@sim");
    }

    private static StoreKey KeyOf(int number) => StoreKey.FromText($"k{number}");

    private ResponseStatus Put(int number) => Ask(Operation.Put(KeyOf(number), new byte[ValueBytes]));

    private ResponseStatus Ask(Operation operation)
    {
        ulong id = ++lastId;
        run.Until(() => run.Leader is not null && peer.Connected.Contains(run.Leader.Name), "a leader that is reached");
        peer.Received.Clear();
        peer.Send(
            run.Leader!,
            RawPeer.Request(id, RequestOperation.Write, w => StoreCodec.WriteTransaction(w, Transaction.Of(operation)))
        );
        run.Until(() => peer.Responses.Any(r => r.Id == id), "an answer");
        return peer.Responses.Last(r => r.Id == id).Status;
    }

    private void SetFree(long? bytes, bool othersTakeAll)
    {
        foreach (SimulatedNode voter in run.Voters)
        {
            voter.Disk!.Faults.FreeBytes = bytes;
            voter.Disk.Faults.OthersTakeAll = othersTakeAll;
        }
    }
}
