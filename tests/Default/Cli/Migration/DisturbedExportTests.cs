using Paxtor.Cli.Tests.Processes;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Migration;

/// <summary>Without a leader's capture, an export notices each change that could tear it.</summary>
[Trait("Run", "Full")]
public sealed class DisturbedExportTests
{
    private static readonly StoreKey Early = StateKeys.OfName("a");
    private static readonly StoreKey Other = StateKeys.OfName("b");

    [Theory]
    [InlineData(EngineKind.Quorum)]
    [InlineData(EngineKind.Postgres)]
    [InlineData(EngineKind.Etcd)]
    public async Task ChangeDuringTheScan_IsNoticed_UnlessItIsThatOfALock(EngineKind kind)
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        await using PaxtorNode node = await PaxtorNode.StartAsync(engine.ClientOptions("export"));
        await node.Admin.RaiseTokensAsync(1_000);
        await node.OnStoreAsync(static store => store.CommitAsync(Transaction.Of(Put(Early))));

        Assert.True(await IsOneMomentAsync(Put(WellKnownKeys.Locks.Append("held"))));
        Assert.False(await IsOneMomentAsync(Put(Early)));
        Assert.False(await IsOneMomentAsync(Operation.Delete(Early), Put(Other)));
        Assert.False(await IsOneMomentAsync(Operation.Delete(Other)));
        Assert.False(await IsOneMomentAsync(Put(Early)));
        Assert.True((await node.ReadBackupAsync(onWait: null, CancellationToken.None)).IsOneMoment);

        async Task<bool> IsOneMomentAsync(params Operation[] change)
        {
            StoreReading reading = await node.OnStoreAsync(store =>
                StoreReading.ReadAsync(
                    new DisturbedStore(store, Transaction.Of(change)),
                    onWait: null,
                    CancellationToken.None
                )
            );
            return reading.IsOneMoment;
        }
    }

    private static Operation Put(StoreKey key) => Operation.Put(key, new byte[1]);

    /// <summary>Commits a change between the first request and the reading of the states.</summary>
    private sealed class DisturbedStore(ICoordinationStore inner, Transaction change) : ICoordinationStore
    {
        private bool hasChanged;

        public EventLoop Loop => inner.Loop;

        public StoreLimits Limits => inner.Limits;

        public bool HasQuorum => inner.HasQuorum;

        public async ValueTask<TransactionResult> CommitAsync(Transaction transaction)
        {
            TransactionResult result = await inner.CommitAsync(transaction).ConfigureAwait(false);
            if (!hasChanged)
            {
                hasChanged = true;
                await inner.CommitAsync(change).ConfigureAwait(false);
            }

            return result;
        }

        public IDisposable ObserveQuorum(Action<bool> observer) => inner.ObserveQuorum(observer);

        public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
            inner.GrantLeaseAsync(lease, timeToLive);

        public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) => inner.KeepAliveAsync(lease);

        public ValueTask RevokeLeaseAsync(LeaseId lease) => inner.RevokeLeaseAsync(lease);

        public IWatch Watch(WatchRequest request, IWatchObserver observer) => inner.Watch(request, observer);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
