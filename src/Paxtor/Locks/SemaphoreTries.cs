using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// Coordinates the acquisitions of this node that want a place in a semaphore at once. One of them asks the store, and
/// the others wait for its answer. If the semaphore is full, that answers all that came before the question. If not, as
/// many enter the queue as there are places. On the loop.
/// </summary>
/// <remarks>
/// Counter-example without it: 1,000 callers try in a loop. When a place is free, they all enter the queue, and all but
/// one leave it again. Meanwhile their entries keep out the others, also when the semaphore has no owner.
/// </remarks>
internal sealed class SemaphoreTries(AdmittingStore store)
{
    private readonly LinkedList<LockSetAcquisition> waiting = new();

    /// <summary>The number of acquisitions that have their turn. While there is none, no acquisition waits.</summary>
    private int turns;

    /// <summary>The number of free places that no acquisition tries to take yet.</summary>
    private long places;

    public bool IsEmpty => turns == 0;

    /// <summary>Adds an acquisition. When it has its turn, it is woken, and the returned node is in no list.</summary>
    public LinkedListNode<LockSetAcquisition> Add(LockSetAcquisition acquisition)
    {
        LinkedListNode<LockSetAcquisition> added = waiting.AddLast(acquisition);
        GiveTurns();
        return added;
    }

    /// <summary>Ends the turn of an acquisition, or its wait for it.</summary>
    public void Remove(LinkedListNode<LockSetAcquisition> added)
    {
        if (added.List is null)
            turns--;
        else
            waiting.Remove(added);
        GiveTurns();
    }

    /// <summary>Reports the answer of the store to an acquisition that has its turn.</summary>
    /// <param name="free">The number of free places, besides the one that it takes itself.</param>
    /// <param name="rivals">The owners if there is no place at all, otherwise null.</param>
    /// <param name="askedAt">The timestamp of the question.</param>
    public void Found(long free, LockRivals? rivals, long askedAt)
    {
        // While each answer finds a free place, the last in line waits for many of them. That is no loss of the quorum.
        if (waiting.Count > 0)
            store.QueueAdvanced();
        places = rivals is null ? places + free : 0;
        if (rivals is not null)
        {
            foreach (LockSetAcquisition other in waiting)
                other.AnswerBusy(rivals.Value, askedAt);
        }

        GiveTurns();
    }

    private void GiveTurns()
    {
        while ((turns == 0 || places > 0) && waiting.First is { Value: var next })
        {
            waiting.RemoveFirst();
            next.HasPlace = turns++ > 0;
            places = next.HasPlace ? places - 1 : 0;
            next.Wake();
        }
    }
}
