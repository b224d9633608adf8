using Paxtor.Foundation.Loop;

namespace Paxtor.Locks;

/// <summary>The acquisitions of an explicit owner, at most one for each key.</summary>
/// <param name="pid">The pid of the owner.</param>
[OnLoop]
internal sealed class LockOwnerState(Pid pid)
{
    private readonly Dictionary<LockKey, LockAcquisition> acquisitions = [];
    private volatile bool disposed;
    private int slots;
    private LoopCompletion<bool>? allReturned;

    public Pid Pid => pid;

    /// <summary>Whether it is a process. All its locks have its pid.</summary>
    public bool IsProcess { get; init; }

    /// <summary>Whether the owner is disposed. The loop may not know of it yet. Thread-safe.</summary>
    public bool IsDisposed => disposed;

    /// <summary>Marks the owner as disposed. From then on, none of its handles holds a lock. Thread-safe.</summary>
    /// <returns>Whether this call did it.</returns>
    public bool TryDispose() => !Interlocked.Exchange(ref disposed, true);

    /// <summary>
    /// Whether the owner neither has nor awaits a lock. Other threads may get an answer that is a moment old.
    /// </summary>
    public bool IsEmpty => acquisitions.Count == 0 && slots == 0;

    public LockAcquisition? Find(LockKey key) => acquisitions.GetValueOrDefault(key);

    public void Add(LockAcquisition acquisition)
    {
        foreach (LockKey key in acquisition.Keys)
            acquisitions.Add(key, acquisition);
    }

    /// <summary>Removes an acquisition from the owner. A later request for its keys gets another one.</summary>
    public void Remove(LockAcquisition acquisition)
    {
        foreach (LockKey key in acquisition.Keys)
        {
            if (acquisitions.TryGetValue(key, out LockAcquisition? found) && ReferenceEquals(found, acquisition))
                acquisitions.Remove(key);
        }
    }

    /// <summary>Counts an acquisition of the owner that may have an entry in the store.</summary>
    public void SlotTaken() => slots++;

    /// <summary>
    /// Ends the count of an acquisition. Its entry is removed from the store, or will end with its session.
    /// </summary>
    public void SlotReturned()
    {
        if (--slots == 0)
            allReturned?.TrySetResult(true);
    }

    /// <summary>
    /// Waits until the store has no entry of the owner, except those that end with a lost session. Called once, after
    /// the owner is disposed, so that no entry is added.
    /// </summary>
    public ValueTask WaitForRemovalsAsync(EventLoop loop)
    {
        if (slots == 0)
            return ValueTask.CompletedTask;
        allReturned = new LoopCompletion<bool>(loop);
        return new ValueTask(allReturned, 0);
    }

    /// <summary>Removes all acquisitions from the owner, and returns them.</summary>
    public LockAcquisition[] TakeAll()
    {
        LockAcquisition[] had = [.. acquisitions.Values.Distinct()];
        acquisitions.Clear();
        return had;
    }
}
