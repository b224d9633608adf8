using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Launching;

/// <summary>
/// Cancels a start that has made no progress for <see cref="PoolOptions.StartTimeout"/>. Bytes that reach its host are
/// progress, whichever start sends them.
/// </summary>
internal sealed class StartLimit : IDisposable
{
    private readonly TimeSpan limit;
    private readonly string? host;
    private readonly CopyProgress copies;
    private readonly CancellationTokenSource expiry;
    private readonly CancellationTokenSource either;

    /// <param name="limit">The time without progress.</param>
    /// <param name="host">The host, as in the names of its nodes. Null for any.</param>
    /// <param name="copies">Reports the bytes.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Also cancels <see cref="Token"/>.</param>
    public StartLimit(
        TimeSpan limit,
        string? host,
        CopyProgress copies,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        (this.limit, this.host, this.copies) = (limit, host, copies);
        expiry = new CancellationTokenSource(limit, time);
        either = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, cancellationToken);
        copies.Watch(OnCopied);
    }

    public CancellationToken Token => either.Token;

    public bool HasExpired => expiry.IsCancellationRequested;

    /// <summary>Records progress.</summary>
    public void Renew() => expiry.CancelAfter(limit);

    public void Dispose()
    {
        copies.Unwatch(OnCopied);
        either.Dispose();
        expiry.Dispose();
    }

    private void OnCopied(string receiver)
    {
        if (host is null || host == receiver)
            Renew();
    }
}
