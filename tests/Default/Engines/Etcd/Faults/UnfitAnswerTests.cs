using System.Text;
using Google.Protobuf;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Etcd.Wire;
using Paxtor.Tests.Conformance;
using Proto = Paxtor.Etcd.Generated;

namespace Paxtor.Etcd.Tests.Faults;

/// <summary>Tests responses that have the status OK and are well-formed, but cannot answer their request.</summary>
[Collection(nameof(OneMember))]
[Trait("Run", "Full")]
public sealed class UnfitAnswerTests(OneMember cluster)
{
    private const string Right = "the right answer";
    private const string Unknown = nameof(Coordination.OutcomeUnknownException);
    private const string Fails = nameof(NoQuorumException);
    private const string Marker = "marked";

    private static readonly StoreKey Key = StoreKey.FromText(Marker);
    private static readonly Operation Get = Operation.Get(Key);
    private static readonly Operation Put = Operation.Put(Key, "v"u8.ToArray());
    private static readonly Call Read = Commit(Transaction.Of(Get));
    private static readonly Call Reads = Commit(Transaction.Of(Get, Get));
    private static readonly Call Writes = Commit(Transaction.Of(Get, Put));
    private static readonly Call Create = Commit(new([Compare.CreateIs(Key, 0)], [Put], [Get]));
    private static readonly Call Guarded = Commit(
        new([Compare.CreateIs(StoreKey.FromText("x"), 0)], [Get, Put], [Get])
    );
    private static readonly Call Delete = Commit(Transaction.Of(Operation.Delete(Key, returnPrevious: true)));
    private static readonly Call Grant = new(GrpcMethod.LeaseGrant, "", GrantAsync);
    private static readonly Call Revoke = new(GrpcMethod.LeaseRevoke, "", static async s =>
        await s.RevokeLeaseAsync(await GrantAsync(s))
    );
    private static readonly Call Renew = new(GrpcMethod.LeaseKeepAlive, "", static async s =>
        Assert.Equal(Wait.Limit, await s.KeepAliveAsync(await GrantAsync(s)))
    );
    private static readonly Call Watch = new(GrpcMethod.Watch, Marker, WatchAsync);

    /// <summary>The node's own first transaction.</summary>
    private static readonly Call Start = new(GrpcMethod.Txn, "", static _ => Task.CompletedTask);

    private static readonly Dictionary<string, (Call Call, Func<byte[], byte[]> Damage, string Outcome)> Rows = new()
    {
        ["start: empty"] = (Start, Empty, Right),
        ["start: only a header"] = (Start, OnlyHeader, Right),
        ["start: the session fails, but its key is free"] = (
            Start with
            {
                Text = "a@127.0.0.1",
            },
            Txn(static r => (r.Succeeded, r.Responses[1]) = (false, r.Responses[0])),
            Right
        ),
        ["probe: empty"] = (Renew with { Method = GrpcMethod.Range }, Empty, Right),
        ["range: empty"] = (Read, Empty, Right),
        ["range: revision 0"] = (Read, Range(static r => r.Header.Revision = 0), Right),
        ["range: count without items"] = (Read, Range(static r => r.Kvs.Clear()), Fails),
        ["range: items without count"] = (Read, Range(static r => r.Count = 0), Fails),
        ["range: other key"] = (Read, Range(static r => r.Kvs[0].Key = Other(r.Kvs[0].Key)), Fails),
        ["range: bare key"] = (Read, Range(static r => r.Kvs[0] = new() { Key = r.Kvs[0].Key }), Fails),
        ["put: empty"] = (Commit(Transaction.Of(Put)), Empty, Unknown),
        ["delete: no header"] = (Delete, NoHeader, Unknown),
        ["delete: count without items"] = (
            Delete,
            Edit<Proto.DeleteRangeResponse>(static r => r.PrevKvs.Clear()),
            Unknown
        ),
        ["reads: empty"] = (Reads, Empty, Right),
        ["reads: only a header"] = (Reads, OnlyHeader, Fails),
        ["reads: empty result"] = (Reads, Txn(static r => r.Responses[0].ResponseRange = new()), Fails),
        ["writes: empty"] = (Writes, Empty, Unknown),
        ["writes: only a header"] = (Writes, OnlyHeader, Unknown),
        ["writes: missing result"] = (Writes, Txn(static r => r.Responses.RemoveAt(1)), Unknown),
        ["writes: results of the other branch"] = (Guarded, Txn(static r => r.Succeeded = false), Unknown),
        ["writes: failed, but the key is free"] = (
            Create,
            Txn(static r => r.Responses[0].ResponseRange = new() { Header = r.Header }),
            Unknown
        ),
        ["grant: empty"] = (Grant, Empty, Unknown),
        ["grant: only a header"] = (Grant, OnlyHeader, Unknown),
        ["grant: no TTL"] = (Grant, Edit<Proto.LeaseGrantResponse>(static r => r.TTL = 0), Unknown),
        ["grant: other lease"] = (Grant, Edit<Proto.LeaseGrantResponse>(static r => r.ID ^= 1), Unknown),
        ["revoke: empty"] = (Revoke, Empty, Unknown),
        ["keep-alive: empty"] = (Renew, Empty, Right),
        ["keep-alive: only a header"] = (Renew, OnlyHeader, Right),
        ["keep-alive: no header"] = (Renew, NoHeader, Right),
        ["watch: empty confirmation"] = (Watch with { Text = "" }, Empty, Right),
        ["watch: empty"] = (Watch, Empty, Right),
        ["watch: only a header"] = (Watch, OnlyHeader, Right),
        ["watch: other watch"] = (Watch, Events(static r => r.WatchId = 1_000), Right),
        ["watch: other key"] = (Watch, Events(static r => r.Events[0].Kv.Key = Other(r.Events[0].Kv.Key)), Right),
        ["watch: revision 0"] = (Watch, Events(static r => r.Events[0].Kv.ModRevision = 0), Right),
    };

    public static TheoryData<string> Cases => [.. Rows.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Request_FailsOrIsRepeated_AndTheNodeKeepsItsLock(string row)
    {
        (Call call, Func<byte[], byte[]> damage, string outcome) = Rows[row];
        bool isAtStart = call.RunAsync == Start.RunAsync;
        bool isArmed = isAtStart;
        using RewritingProxy proxy = new(cluster.Members[0], (request, answer) =>
            call.Matches(request, answer) && Interlocked.Exchange(ref isArmed, false) ? damage(answer) : answer
        );
        TaskCompletionSource fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ExposedEngine engine = new(new EtcdOptions { Endpoints = { proxy.Url }, Prefix = $"{row}/" });
        PaxtorOptions options = new()
        {
            Name = "a@127.0.0.1",
            Engine = engine,
            OnFatal = e => fatal.TrySetException(e),
        };
        // A request that timed out would throw the same exceptions as one whose answer is rejected.
        await using PaxtorNode node = await PaxtorNode.StartAsync(options.Patient());
        await await Task.WhenAny(fatal.Task, RunAsync()).WaitAsync(Wait.Limit);

        async Task RunAsync()
        {
            LockHandle held = await node.Locks.AcquireAsync("held");
            await node.OnStoreAsync(static store => store.CommitAsync(Transaction.Of(Put)));
            if (!isAtStart)
                isArmed = true;
            Exception? error = await node.OnStoreAsync(_ => Record.ExceptionAsync(() => call.RunAsync(engine.Store!)));
            Assert.Equal(outcome, error is StoreException ? error.GetType().Name : error?.ToString() ?? Right);
            Assert.False(isArmed);
            Assert.True(held.IsHeld);
            Assert.True((await node.Locks.AcquireAsync("next")).Token > held.Token);
        }
    }

    private static Call Commit(Transaction transaction) =>
        new(TransactionWriter.MethodOf(transaction), Marker, async store =>
            Assert.Equal(Key, (await store.CommitAsync(transaction)).Results[0].First?.Key)
        );

    private static async Task<LeaseId> GrantAsync(EtcdStore store)
    {
        LeaseId lease = new(Random.Shared.NextInt64(2, long.MaxValue));
        Assert.Equal(Wait.Limit, await store.GrantLeaseAsync(lease, Wait.Limit));
        return lease;
    }

    private static async Task WatchAsync(EtcdStore store)
    {
        WatchRecorder watch = new(store, new WatchRequest(KeyRange.Single(Key), store.KnownRevision + 1));
        long first = (await store.CommitAsync(Transaction.Of(Put))).Revision;
        await watch.Await(1, Wait.Limit);
        Assert.Equal(first, watch.Events[0].Item.ModRevision);
    }

    private static byte[] Empty(byte[] answer) => [];

    private static byte[] OnlyHeader(byte[] answer) => answer[..(2 + answer[1])];

    private static byte[] NoHeader(byte[] answer) => answer[(2 + answer[1])..];

    private static ByteString Other(ByteString key) => ByteString.CopyFrom(key.Span[..^1]);

    private static Func<byte[], byte[]> Range(Action<Proto.RangeResponse> change) => Edit(change);

    private static Func<byte[], byte[]> Txn(Action<Proto.TxnResponse> change) => Edit(change);

    private static Func<byte[], byte[]> Events(Action<Proto.WatchResponse> change) => Edit(change);

    private static Func<byte[], byte[]> Edit<T>(Action<T> change)
        where T : IMessage, new() =>
        answer =>
        {
            T message = new();
            message.MergeFrom(answer);
            change(message);
            return message.ToByteArray();
        };

    /// <summary>A use of the store. A text in its request or event tells it from the node's own.</summary>
    private sealed record Call(string Method, string Text, Func<EtcdStore, Task> RunAsync)
    {
        public bool Matches(string request, byte[] answer) =>
            request.Contains(Method, StringComparison.Ordinal)
            && (Method == GrpcMethod.Watch ? Encoding.Latin1.GetString(answer) : request).Contains(
                Text,
                StringComparison.Ordinal
            );
    }

    private sealed class ExposedEngine(EtcdOptions options) : StoreEngine
    {
        private readonly EtcdEngine engine = new(options);

        public EtcdStore? Store { get; private set; }

        public override string Name => engine.Name;

        internal override string Setting => engine.Setting;

        internal override void Check(string cluster) => engine.Check(cluster);

        internal override ICoordinationStore CreateStore(StoreEngineContext context)
        {
            Store = (EtcdStore)engine.CreateStore(context);
            return Store;
        }
    }
}
