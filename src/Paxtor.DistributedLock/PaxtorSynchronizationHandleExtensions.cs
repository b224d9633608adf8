using Medallion.Threading;

namespace Paxtor.DistributedLock;

/// <summary>
/// Extension methods that expose Paxtor features, such as the fencing token, on a DistributedLock handle.
/// </summary>
public static class PaxtorSynchronizationHandleExtensions
{
    /// <summary>
    /// Returns the underlying <see cref="LockHandle"/>, for example to read its <see cref="LockHandle.Token"/>.
    /// </summary>
    /// <param name="handle">The handle of a lock created by <see cref="PaxtorSynchronizationProvider"/>.</param>
    /// <exception cref="ArgumentException">
    /// The handle belongs to another provider, or combines several locks and so has no fencing token.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The handle is disposed.</exception>
    /// <remarks>
    /// The result is valid for as long as <paramref name="handle"/> is. Dispose that handle, not the result.
    /// </remarks>
    public static LockHandle GetLockHandle(this IDistributedSynchronizationHandle handle)
    {
        ArgumentNullException.ThrowIfNull(handle);
        return handle is SynchronizationHandle paxtor
            ? paxtor.Held
            : throw new ArgumentException(
                $"{handle.GetType()} is not a Paxtor lock handle. "
                    + "Register Paxtor's locks with AddPaxtorDistributedLock, and acquire one lock at a time.",
                nameof(handle)
            );
    }
}
