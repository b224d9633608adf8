using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Testing.Tests.Runs.Processes;

/// <summary>A store that refuses transactions now and then, as a quorum does while it changes its leader.</summary>
/// <param name="inner">The store.</param>
/// <param name="refuses">Whether it refuses a transaction.</param>
internal sealed class RefusingStore(ICoordinationStore inner, Predicate<Transaction> refuses) : ICoordinationStore
{
    /// <summary>Whether the result of a transaction comes a second after its commit.</summary>
    public Predicate<Transaction>? AnswersLate { get; init; }

    public EventLoop Loop => inner.Loop;

    public StoreLimits Limits => inner.Limits;

    public bool HasQuorum => inner.HasQuorum;

    public IDisposable ObserveQuorum(Action<bool> observer) => inner.ObserveQuorum(observer);

    public ValueTask<TransactionResult> CommitAsync(Transaction transaction) =>
        refuses(transaction) ? ValueTask.FromException<TransactionResult>(new NoQuorumException("The run refuses it."))
        : AnswersLate?.Invoke(transaction) == true ? CommitLateAsync(transaction)
        : inner.CommitAsync(transaction);

    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        inner.GrantLeaseAsync(lease, timeToLive);

    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) => inner.KeepAliveAsync(lease);

    public ValueTask RevokeLeaseAsync(LeaseId lease) => inner.RevokeLeaseAsync(lease);

    public IWatch Watch(WatchRequest request, IWatchObserver observer) => inner.Watch(request, observer);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private async ValueTask<TransactionResult> CommitLateAsync(Transaction transaction)
    {
        TransactionResult result = await inner.CommitAsync(transaction).ConfigureAwait(false);
        await new LoopAutoResetEvent(Loop).WaitAsync(TimeSpan.FromSeconds(1)).ConfigureAwait(false);
        return result;
    }
}
