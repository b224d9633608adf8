namespace Paxtor;

/// <summary>The status of a <see cref="LockResult"/>.</summary>
public enum LockStatus
{
    /// <summary>The lock was acquired.</summary>
    Acquired,

    /// <summary>Another owner holds the lock. Returned only for requests that do not wait.</summary>
    Held,

    /// <summary>There is no quorum. This request did not acquire the lock, and never will.</summary>
    NoQuorum,
}
