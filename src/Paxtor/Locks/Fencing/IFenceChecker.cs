namespace Paxtor.Locks;

/// <summary>
/// Locks that check a fence without reading whole queues, which is all that <see cref="ILocks"/> offers.
/// </summary>
internal interface IFenceChecker
{
    /// <summary>See <see cref="LockFenceExtensions.ThrowIfStaleAsync"/>.</summary>
    Task CheckAsync(LockFence fence, CancellationToken cancellationToken);
}
