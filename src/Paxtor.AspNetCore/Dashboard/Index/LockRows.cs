namespace Paxtor.AspNetCore.Dashboard;

/// <summary>Rows of the list of locks.</summary>
/// <param name="Total">The number of locks that match the query.</param>
/// <param name="Offset">The position of the first row.</param>
/// <param name="Rows">The rows, sorted by the text of their keys.</param>
internal sealed record LockRows(int Total, int Offset, IReadOnlyList<LockRow> Rows);

/// <summary>A lock that is held.</summary>
/// <param name="Key">The text of the key; <see cref="LockKey.Parse"/> reads it.</param>
/// <param name="Holders">The first owners, at most <see cref="MaxShown"/>.</param>
/// <param name="HolderCount">The number of owners.</param>
/// <param name="Waiters">The first waiting requests, at most <see cref="MaxShown"/>.</param>
/// <param name="WaiterCount">The number of waiting requests.</param>
/// <param name="IsDeadlocked">Whether a request for it is in a deadlock, or waits for one.</param>
internal sealed record LockRow(
    string Key,
    IReadOnlyList<OwnerRow> Holders,
    int HolderCount,
    IReadOnlyList<WaiterRow> Waiters,
    int WaiterCount,
    bool IsDeadlocked
)
{
    public const int MaxShown = 10;

    /// <summary>How many of the waiting requests are standbys of a singleton.</summary>
    public int StandbyCount { get; init; }
}

/// <summary>An owner of a lock.</summary>
/// <param name="Pid">Its pid.</param>
/// <param name="Node">The name of its node.</param>
/// <param name="Token">Its fencing token.</param>
/// <param name="Mode">Such as "exclusive" or "semaphore of 5".</param>
/// <param name="Since">The time since which it has the lock, by the clock of its node.</param>
/// <param name="IsUpgrading">Whether it waits to hold the lock exclusively.</param>
internal sealed record OwnerRow(
    string Pid,
    string Node,
    long Token,
    string Mode,
    DateTimeOffset? Since,
    bool IsUpgrading
);

/// <summary>A request that waits for a lock.</summary>
/// <param name="Pid">The pid that will own the lock.</param>
/// <param name="Node">The name of its node.</param>
/// <param name="Token">The fencing token that it will have.</param>
/// <param name="Mode">Such as "exclusive" or "semaphore of 5".</param>
/// <param name="AskedAt">The time of the request, by the clock of its node.</param>
/// <param name="Call">The method that asked for the lock. Null unless its caller holds other locks.</param>
/// <param name="Holds">The locks that its caller holds meanwhile, as far as they are known.</param>
internal sealed record WaiterRow(
    string Pid,
    string Node,
    long Token,
    string Mode,
    DateTimeOffset AskedAt,
    string? Call,
    IReadOnlyList<string> Holds
)
{
    /// <summary>Whether it is a node that waits to take over a singleton.</summary>
    public bool IsStandby { get; init; }
}

/// <summary>Callers that wait for each other, so that none of them ever gets its lock.</summary>
/// <param name="Members">Each waits for what the next one has, and the last one for what the first one has.</param>
/// <param name="Remedy">How the callers can avoid it.</param>
internal sealed record DeadlockRow(IReadOnlyList<DeadlockMember> Members, string Remedy);

/// <summary>A caller in a deadlock.</summary>
/// <param name="Pid">The pid of the request that waits.</param>
/// <param name="Node">The name of its node.</param>
/// <param name="Has">The lock for which the member before waits.</param>
/// <param name="WaitsFor">The lock that it waits for.</param>
/// <param name="Call">The method that asked for it, if known.</param>
/// <param name="Text">All this as a sentence.</param>
internal sealed record DeadlockMember(string Pid, string Node, string Has, string WaitsFor, string? Call, string Text);
