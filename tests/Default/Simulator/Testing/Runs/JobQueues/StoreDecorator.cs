using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.JobQueues;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>Intercepts the transactions of queues, and passes on all other requests.</summary>
internal abstract class StoreDecorator(ICoordinationStore inner) : ICoordinationStore
{
    public EventLoop Loop => inner.Loop;

    public StoreLimits Limits { get; init; } = inner.Limits;

    public bool HasQuorum => inner.HasQuorum;

    protected ICoordinationStore Inner => inner;

    public ValueTask<TransactionResult> CommitAsync(Transaction transaction) =>
        transaction.Then.Length > 0 && QueueKeys.ReadName(transaction.Then[0].Range.Start.Span) is not null
            ? InterceptAsync(transaction)
            : inner.CommitAsync(transaction);

    public IDisposable ObserveQuorum(Action<bool> observer) => inner.ObserveQuorum(observer);

    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        inner.GrantLeaseAsync(lease, timeToLive);

    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) => inner.KeepAliveAsync(lease);

    public ValueTask RevokeLeaseAsync(LeaseId lease) => inner.RevokeLeaseAsync(lease);

    public virtual IWatch Watch(WatchRequest request, IWatchObserver observer) => inner.Watch(request, observer);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    protected abstract ValueTask<TransactionResult> InterceptAsync(Transaction transaction);
}
