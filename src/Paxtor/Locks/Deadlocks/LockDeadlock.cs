namespace Paxtor.Locks;

/// <summary>An entry in the queue of a lock.</summary>
internal readonly record struct LockPlace(LockKey Key, LockQueueEntry Entry);

/// <summary>Callers that wait for each other, so that none of them ever gets its lock.</summary>
/// <param name="Members">
/// Each waits for the entry that the next one has, and the last one for that of the first. If there is only one, its
/// caller waits for itself.
/// </param>
internal sealed record LockDeadlock(IReadOnlyList<LockDeadlock.Member> Members)
{
    /// <summary>Says how the callers can avoid it.</summary>
    public string Remedy =>
        Members is [var own]
            ? own.WantsMore
                ? "Acquire the lock once, with LockMode.Upgradeable. To write, call UpgradeAsync() on its handle."
                : "Each call to ILocks is a new owner. For nested use, acquire all locks through one LockOwner "
                    + "(CreateOwner)."
            : Members.All(static m => m.Has.Key == m.Waits.Key)
                ? "Do not acquire a lock that the caller already holds: pass its handle on instead."
                : "Acquire these locks in the same order everywhere, or together with AcquireAllAsync.";

    /// <summary>Returns a sentence for each member.</summary>
    public override string ToString() => string.Join(" ", Members);

    /// <summary>A caller in a deadlock.</summary>
    /// <param name="Has">The entry for which the member before waits. Most often its caller holds that lock.</param>
    /// <param name="Waits">The request that waits.</param>
    internal readonly record struct Member(LockPlace Has, LockPlace Waits)
    {
        /// <summary>Whether it waits to own alone what it has beside others. A LockOwner refuses this.</summary>
        public bool WantsMore =>
            Waits.Entry.IsUpgrading || (Waits.Entry.Mode == LockMode.Exclusive && Has.Entry.Mode != LockMode.Exclusive);

        /// <inheritdoc/>
        public override string ToString()
        {
            string has = Has.Entry.IsHolder ? $"holds {Has.Key}" : $"is queued for {Has.Key}";
            string waits = Waits.Entry.IsUpgrading ? $"waits to upgrade {Waits.Key}" : $"waits for {Waits.Key}";
            string call = Waits.Entry.Call is { } name ? $" in {name}" : "";
            return Has == Waits ? $"{Waits.Entry.Pid} {waits}{call}."
                : Has.Entry.Pid == Waits.Entry.Pid ? $"{Has.Entry.Pid} {has}, and {waits}{call}."
                : $"{Has.Entry.Pid} {has}, and its caller {waits}{call} as {Waits.Entry.Pid}.";
        }
    }
}
