using System.Diagnostics.CodeAnalysis;

namespace Paxtor;

/// <summary>The result of a lock request.</summary>
public readonly record struct LockResult
{
    private LockResult(LockStatus status, LockHandle? handle, Pid? holder)
    {
        Status = status;
        Handle = handle;
        Holder = holder;
    }

    /// <summary>The status: acquired, held by another owner, or no quorum.</summary>
    public LockStatus Status { get; }

    /// <summary>The handle if the lock was acquired; otherwise null. Dispose it to release the lock.</summary>
    public LockHandle? Handle { get; }

    /// <summary>The pid of the other owner if the status is <see cref="LockStatus.Held"/>; otherwise null.</summary>
    public Pid? Holder { get; }

    /// <summary>Whether the lock was acquired.</summary>
    [MemberNotNullWhen(true, nameof(Handle))]
    public bool IsAcquired => Status == LockStatus.Acquired && Handle is not null;

    /// <summary>Creates a result for a lock that was acquired.</summary>
    /// <param name="handle">The handle of the lock.</param>
    public static LockResult Acquired(LockHandle handle)
    {
        ArgumentNullException.ThrowIfNull(handle);
        return new LockResult(LockStatus.Acquired, handle, null);
    }

    /// <summary>Creates a result for a lock that another owner holds.</summary>
    /// <param name="holder">The owner of the lock.</param>
    public static LockResult HeldBy(Pid holder) => new(LockStatus.Held, null, holder);

    /// <summary>The result of a request that found no quorum.</summary>
    public static LockResult NoQuorum { get; } = new(LockStatus.NoQuorum, null, null);
}
