using System.Text;
using Paxtor.Coordination;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Backup;

/// <summary>What a leader holds for a backup, and for how long.</summary>
public sealed class BackupSourceTests
{
    private static readonly TimeSpan NearlyIdle = BackupSource.IdleLimit - TimeSpan.FromSeconds(1);

    private readonly ClusterRun run = new();

    public BackupSourceTests()
    {
        // Each key fills a page.
        run.Cluster.AdjustVoter = static options => options with { SnapshotChunkBytes = 1 };
        run.Cluster.Start();
        run.WaitForLeader();
        foreach (string key in (string[])["a", "b", "c", "d"])
            run.Put(run.Client, key, "1");
    }

    [Fact]
    public void Pages_HaveTheKeysOfTheFirstQuestion_WithoutThoseOfLeases()
    {
        run.On(run.Client, static store => store.GrantLeaseAsync(new LeaseId(7), TimeSpan.FromMinutes(1)).AsTask());
        run.Put(run.Client, "leased", "1", new LeaseId(7));
        long revision = run.Put(run.Client, "z", "1");
        List<BackupPage> pages = [Ask(1, null)];
        run.Put(run.Client, "z", "2");
        run.Put(run.Client, "new", "2");
        while (pages[^1].Status == BackupStatus.More)
            pages.Add(Ask(1, pages[^1]));

        Assert.Equal((BackupStatus.Last, revision), (pages[^1].Status, pages[^1].Revision));
        Assert.Equal(
            ["a 1", "b 1", "c 1", "d 1", "z 1"],
            pages.SelectMany(static page => page.Keys).Select(static k => $"{Text(k.Key.Span)} {Text(k.Value.Span)}")
        );
        Assert.Equal(BackupStatus.More, Ask(2, null).Status);

        static string Text(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes);
    }

    [Fact]
    public void SlowReader_KeepsItsCapture_AndOthersWait()
    {
        BackupPage page = Ask(1, null);
        for (int i = 0; i < 2; i++)
        {
            run.For(NearlyIdle);
            Assert.Equal(BackupStatus.Busy, Ask(2, null).Status);
            page = Ask(1, page);
            Assert.Equal(BackupStatus.More, page.Status);
        }
    }

    [Fact]
    public void ReaderThatDoesNotAdvance_LosesItsCapture()
    {
        BackupPage first = Ask(1, null);
        Ask(1, first);
        run.For(NearlyIdle);
        Assert.Equal(BackupStatus.More, Ask(1, first).Status);
        run.For(TimeSpan.FromSeconds(2));
        Assert.Equal(BackupStatus.Gone, Ask(1, first).Status);
        Assert.Equal(BackupStatus.More, Ask(2, null).Status);
    }

    [Fact]
    public void RepeatedFirstQuestion_ReplacesTheReadersCapture()
    {
        BackupPage first = Ask(1, null);
        long revision = run.Put(run.Client, "z", "1");
        Assert.Equal(revision, Ask(1, null).Revision);
        Assert.Equal(BackupStatus.Gone, Ask(1, first).Status);
    }

    [Fact]
    public void NextLeader_DoesNotContinueACapture()
    {
        BackupPage first = Ask(1, null);
        SimulatedNode former = run.Leader!;
        former.Kill();
        run.WaitForLeader(former);
        Assert.Equal(BackupStatus.Gone, Ask(1, first).Status);
    }

    [Fact]
    public void BadQuestions_AreAnswered_AlsoThroughAFollower()
    {
        BackupPage first = Ask(1, null);
        Assert.Equal(BackupStatus.Gone, Ask(1, first with { Next = -1 }).Status);
        Assert.Equal(BackupStatus.Gone, Ask(1, first with { Next = int.MaxValue }).Status);

        RawPeer peer = new(run, "raw@sim");
        peer.Send(run.Followers.First(), RawPeer.Request(1, RequestOperation.Backup, static w => w.Raw([1, 2, 3])));
        run.Until(() => peer.Responses.Any(), "the answer");
        Assert.Equal(ResponseStatus.Invalid, peer.Responses.Single().Status);
        Assert.Equal(BackupStatus.More, Ask(1, first).Status);
    }

    private BackupPage Ask(ulong reader, BackupPage? previous) =>
        run.On(run.Client, store => ((QuorumStore)store).ReadBackupPageAsync(reader, previous).AsTask());
}
