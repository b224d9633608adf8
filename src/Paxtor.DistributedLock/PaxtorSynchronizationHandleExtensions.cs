using Medallion.Threading;

namespace Paxtor.DistributedLock;

/// <summary>Gives code that has a handle of DistributedLock what only Paxtor has, such as the fencing token.</summary>
public static class PaxtorSynchronizationHandleExtensions
{
    /// <summary>
    /// Returns Paxtor's handle of a lock, for its <see cref="LockHandle.Token"/>. It is valid as long as this
    /// handle. Dispose only this one.
    /// </summary>
    /// <param name="handle">A handle of a lock that <see cref="PaxtorSynchronizationProvider"/> has made.</param>
    /// <exception cref="ArgumentException">
    /// The handle is of another kind. That of several locks at once has no token.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The handle is disposed.</exception>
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
