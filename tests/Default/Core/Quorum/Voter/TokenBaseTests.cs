using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Voter;

/// <summary>The voters let the token base only grow, whatever a client sends.</summary>
public sealed class TokenBaseTests
{
    private static readonly StoreKey Key = WellKnownKeys.TokenBase;

    private readonly ClusterRun run = ClusterRun.Started();

    private KeyValue Stored => Commit(Transaction.Of(Operation.Get(Key))).Results[0].First!;

    [Theory]
    [InlineData("lower")]
    [InlineData("lower, compared")]
    [InlineData("lower, if the comparison fails")]
    [InlineData("negative")]
    [InlineData("too great")]
    [InlineData("short")]
    [InlineData("with a lease")]
    [InlineData("deleted")]
    [InlineData("deleted with its prefix")]
    public void Change_ThatCouldRepeatTokens_IsRefused(string change)
    {
        Commit(Transaction.Of(Put(100)));
        LeaseId lease = new(5);
        run.On(run.Client, store => store.GrantLeaseAsync(lease, TimeSpan.FromMinutes(1)).AsTask());
        Transaction transaction = change switch
        {
            "lower" => Transaction.Of(Put(99)),
            "lower, compared" => new Transaction([Compare.ModIs(Key, Stored.ModRevision)], [Put(99)], []),
            "lower, if the comparison fails" => new Transaction([Compare.ModIs(Key, 0)], [], [Put(99)]),
            "negative" => Transaction.Of(Put(-1)),
            "too great" => Transaction.Of(Put(long.MaxValue)),
            "short" => Transaction.Of(Operation.Put(Key, new byte[] { 200 })),
            "with a lease" => Transaction.Of(Operation.Put(Key, Bytes(200), lease)),
            "deleted" => Transaction.Of(Operation.Delete(Key)),
            _ => Transaction.Of(Operation.Delete(KeyRange.Prefix(StoreKey.FromText("\0paxtor/")))),
        };
        InvalidStoreRequestException refused = Assert.Throws<InvalidStoreRequestException>(() => Commit(transaction));
        Assert.Contains("token base", refused.Message, StringComparison.Ordinal);
        Assert.Equal(Bytes(100), Stored.Value.ToArray());
    }

    [Fact]
    public void LowerBase_WhileAHigherOneIsNotCommitted_IsRefused()
    {
        RawPeer peer = new(run, "x@sim");
        run.For(TimeSpan.FromSeconds(1));
        peer.Send(run.Leader!, Request(1, Transaction.Of(Put(200))), Request(2, Transaction.Of(Put(100))));
        run.Until(() => peer.Responses.Count() == 2, "the answers");
        Assert.Equal(ResponseStatus.Invalid, peer.Responses.Single(static r => r.Id == 2).Status);
        Assert.Equal(Bytes(200), Stored.Value.ToArray());
    }

    /// <summary>The slower one reads again when its comparison fails, so it must not get an error.</summary>
    [Fact]
    public void TwoRaisesAtOnce_TheLowerOneFailsItsComparison()
    {
        RawPeer peer = new(run, "x@sim");
        run.For(TimeSpan.FromSeconds(1));
        peer.Send(run.Leader!, Request(1, Raise(200)), Request(2, Raise(100)));
        run.Until(() => peer.Responses.Count() == 2, "the answers");
        Assert.All(peer.Responses, static r => Assert.Equal(ResponseStatus.Ok, r.Status));
        Assert.False(Commit(Raise(150)).Succeeded);
        Assert.Equal(Bytes(200), Stored.Value.ToArray());

        static Transaction Raise(long value) => new([Compare.ModIs(Key, 0)], [Put(value)], []);
    }

    [Fact]
    public void LowerBase_AtANewLeaderThatHasNotAppliedTheHigherOne_IsRefused()
    {
        RawPeer peer = new(run, "x@sim");
        run.For(TimeSpan.FromSeconds(1));
        SimulatedNode former = run.Leader!;
        SimulatedNode[] followers = [.. run.Followers];
        ulong last = former.Voter!.Raft!.LastIndex;
        foreach (SimulatedNode follower in followers)
            run.Cluster.Block(follower.Name, former.Name);
        peer.Send(former, Request(1, Transaction.Of(Put(200))));
        run.Until(() => followers.All(f => f.Voter!.Raft!.DurableIndex > last), "the entry to be copied");
        former.Kill();

        // They keep the request until one of them leads.
        foreach (SimulatedNode follower in followers)
            peer.Send(follower, Request(2, Transaction.Of(Put(100))));
        run.Until(() => peer.Responses.Count(static r => r.Id == 2) == 2, "the answers");
        run.WaitForLeader();
        Assert.DoesNotContain(peer.Responses, static r => r.Status == ResponseStatus.Ok);
        Assert.Equal(Bytes(200), Stored.Value.ToArray());
    }

    private static byte[] Bytes(long value)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes;
    }

    private static Operation Put(long value) => Operation.Put(Key, Bytes(value));

    private static byte[] Request(ulong id, Transaction transaction) =>
        RawPeer.Request(id, RequestOperation.Write, w => StoreCodec.WriteTransaction(w, transaction));

    private TransactionResult Commit(Transaction transaction) =>
        run.On(run.Client, store => store.CommitAsync(transaction).AsTask());
}
