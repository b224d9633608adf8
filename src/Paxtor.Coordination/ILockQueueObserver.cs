namespace Paxtor.Coordination;

/// <summary>Watches one entry of a lock's queue. Some engines tell it who is first, which saves it a read.</summary>
internal interface ILockQueueObserver : IWatchObserver
{
    /// <summary>Called before the removal of the entry is reported.</summary>
    /// <param name="createRevision">
    /// That of the entry that was the first of the queue at some revision, not before the removal.
    /// </param>
    void OnFirstInQueue(long createRevision);
}
