namespace Paxtor.Locks;

/// <summary>
/// A lock that the running code has asked for, as its later requests see it. Each call of <see cref="ILocks"/> is a
/// separate owner. Only this tells that two of them have the same caller. It explains deadlocks, and never decides
/// who owns a lock. Thread-safe.
/// </summary>
/// <remarks>
/// A method sees the locks of the code that has called or started it. It does not see a lock that an async method has
/// acquired and returned to it.
/// </remarks>
/// <param name="pid">The owner of the lock.</param>
/// <param name="owner">The explicit owner, or null.</param>
internal sealed class CallerLock(Pid pid, LockOwnerState? owner)
{
    /// <summary>The greatest number of locks that are remembered for a caller: the last ones.</summary>
    private const int MaxLocks = 16;

    // An array of small objects, and no chain: in a chain, each lock of an endless loop could keep the one before. A
    // single lock, which is most common, is stored without an array.
    private static readonly AsyncLocal<object?> Current = new();
    private volatile bool hasEnded;

    private Pid Pid => pid;

    private bool HasEnded => hasEnded || owner is { IsDisposed: true };

    /// <summary>Finds the other owners as which the running code has locks, or has asked for them.</summary>
    /// <param name="own">The owner that asks.</param>
    public static Pid[] OthersThan(Pid own)
    {
        CallerLock[] locks = Open(Current.Value);
        return locks.Length == 0 ? [] : [.. locks.Select(static l => l.Pid).Except([own])];
    }

    /// <summary>Adds the lock to those of the running code, and of all code that it calls from now on.</summary>
    public void Enter()
    {
        CallerLock[] locks = Open(Current.Value);
        Current.Value = locks.Length == 0 ? this : (CallerLock[])[this, .. locks.Take(MaxLocks - 1)];
    }

    /// <summary>Ends it: the lock was released, or not acquired.</summary>
    public void End() => hasEnded = true;

    /// <summary>Ends it, and removes it from the locks of the running code.</summary>
    public void Leave()
    {
        End();
        object? locks = Current.Value;
        if (locks == this || (locks is CallerLock[] several && Array.IndexOf(several, this) >= 0))
            Current.Value = Open(locks) is { Length: > 0 } left ? left : null;
    }

    private static CallerLock[] Open(object? current) =>
        current is CallerLock { HasEnded: false } only ? [only]
        : current is not CallerLock[] locks || Array.TrueForAll(locks, static l => l.HasEnded) ? []
        : Array.TrueForAll(locks, static l => !l.HasEnded) ? locks
        : Array.FindAll(locks, static l => !l.HasEnded);
}
