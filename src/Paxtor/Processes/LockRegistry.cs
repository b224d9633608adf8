namespace Paxtor;

/// <summary>
/// An actor registry that resolves a key to the owner of the lock with that key. Each lookup queries the quorum.
/// </summary>
/// <remarks>
/// An owner that is not an actor, such as an <see cref="ILocks"/> call from other code, has a pid but receives no
/// messages.
/// </remarks>
/// <param name="locks">The locks.</param>
internal sealed class LockRegistry(ILocks locks) : IProcessRegistry
{
    /// <inheritdoc/>
    public async ValueTask<Pid?> WhereIsAsync(object key, CancellationToken cancellationToken = default) =>
        await locks.WhereIsAsync(LockKey.From(key), cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
}

/// <summary>Extension methods that address an actor by a lock that it holds.</summary>
public static class LockReferences
{
    /// <summary>Creates a reference to the actor that owns a lock. Each use resolves the current owner.</summary>
    /// <param name="locks">The locks.</param>
    /// <param name="key">The key of the lock.</param>
    public static ProcessRef Via(this ILocks locks, LockKey key)
    {
        ArgumentNullException.ThrowIfNull(locks);
        key.ThrowIfDefault();
        return ProcessRef.Via(new LockRegistry(locks), key);
    }
}
