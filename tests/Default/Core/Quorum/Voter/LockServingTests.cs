using Paxtor.Coordination;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Tests.Voter;

/// <summary>What a leader does for the queues of locks.</summary>
public sealed class LockServingTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public void Releases_HoweverMany_AreToldTheirOrder_AndCommitWithoutAnotherRequest(int count)
    {
        ClusterRun run = ClusterRun.Started();
        RawPeer peer = new(run, "raw@sim");
        peer.Send(run.Leader!, [.. Enumerable.Range(1, count).Select(static i => Release((ulong)i, $"{i};", 0))]);
        run.For(TimeSpan.FromMilliseconds(50));
        Assert.Equal(
            [.. Enumerable.Repeat(ResponseStatus.Ordered, count), .. Enumerable.Repeat(ResponseStatus.Ok, count)],
            peer.Responses.Select(static r => r.Status)
        );
    }

    [Theory]
    [InlineData(0, 1, 20)]
    [InlineData(1, 0, 20)]
    [InlineData(0, 1, 1_000)]
    [InlineData(2, 0, 1_000)]
    public void RemovalOfAWatchedEntry_NamesTheOldestOfItsQueue(byte removed, int first, int keyLength)
    {
        ClusterRun run = ClusterRun.Started();
        RawPeer peer = new(run, "raw@sim");
        string key = new('k', keyLength);
        Put(run, Entry("older;", 0));
        // The keys are in the opposite order of their ages.
        long[] created = [.. Enumerable.Range(0, 3).Select(i => Put(run, Entry(key, (byte)i)))];
        peer.Send(run.Leader!, RawPeer.WatchOpen(9, KeyRange.Single(Entry(key, removed)), created[^1] + 1));
        peer.Send(run.Leader!, Release(1, key, removed));
        run.For(TimeSpan.FromMilliseconds(50));
        Assert.Equal(
            [0, created[first]],
            peer.Received.Where(static r => r.Frame[0] == (byte)FrameKind.WatchEvents)
                .Select(static r => WatchEventsFrame.Read(r.Frame.AsSpan(1)).FirstInQueue)
        );
    }

    private static StoreKey Entry(string key, byte number) =>
        WellKnownKeys.Locks.Append(key).Append([.. new byte[15], (byte)(9 - number)]);

    private static long Put(ClusterRun run, StoreKey key) =>
        run.On(run.Client, async s => (await s.CommitAsync(Transaction.Of(Operation.Put(key, default)))).Revision);

    private static byte[] Release(ulong id, string key, byte number) =>
        RawPeer.Request(
            id,
            RequestOperation.Write,
            w => StoreCodec.WriteTransaction(w, Transaction.Of(Operation.Delete(Entry(key, number)))),
            lazyUnderPrefix: WellKnownKeys.Locks.Append(key).Span.ToArray()
        );
}
