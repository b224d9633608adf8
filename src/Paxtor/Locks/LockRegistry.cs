namespace Paxtor;

/// <summary>
/// A registry in which the owner of a lock has the lock's key as its name. Each use asks the quorum for the owner.
/// </summary>
/// <remarks>
/// An owner that is not a process, such as a call of <see cref="ILocks"/> outside of one, has a pid but takes no
/// messages.
/// </remarks>
/// <param name="locks">The locks.</param>
public sealed class LockRegistry(ILocks locks) : IProcessRegistry
{
    /// <inheritdoc/>
    public async ValueTask<Pid?> WhereIsAsync(object key, CancellationToken cancellationToken = default) =>
        await locks.WhereIsAsync(LockKey.From(key), cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
}

/// <summary>References to the owners of locks.</summary>
public static class LockReferences
{
    /// <summary>Makes a reference to the process that owns a lock. Each use finds the present owner.</summary>
    /// <param name="locks">The locks.</param>
    /// <param name="key">The key of the lock.</param>
    public static ProcessRef Via(this ILocks locks, LockKey key)
    {
        ArgumentNullException.ThrowIfNull(locks);
        key.ThrowIfDefault();
        return ProcessRef.Via(new LockRegistry(locks), key);
    }
}
