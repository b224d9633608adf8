using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Store;

/// <summary>
/// Admits new work in the order of asking, before it makes its transactions. It may use half of the window of an
/// <see cref="AdmittingStore"/>, so a burst of acquisitions does not hold up releases and saves.
/// </summary>
/// <remarks>
/// Work that queues here can be cancelled without a trace in the store. It has not read the session's fence yet either.
/// In the queue of the store, one rewrite of the fence would make the whole burst fail and begin again.
/// </remarks>
[OnLoop]
internal sealed class AdmissionGate(AdmittingStore store)
{
    private readonly LinkedList<LoopAutoResetEvent> queue = new();
    private int admitted;

    /// <summary>The number of admitted waiters that have not continued yet. No new caller may overtake them.</summary>
    private int woken;

    private bool HasRoom => admitted < store.Window / 2;

    /// <summary>Admits the caller if it need not queue. Then it must call <see cref="Leave"/>.</summary>
    public bool TryEnter()
    {
        if (!HasRoom || queue.Count > 0 || woken > 0)
            return false;
        admitted++;
        return true;
    }

    /// <summary>Queues a caller that <see cref="TryEnter"/> has refused.</summary>
    /// <param name="wake">Set when it is admitted. The caller sets it when it is no longer wanted.</param>
    /// <param name="state">The argument of <paramref name="isWanted"/>.</param>
    /// <param name="isWanted">Whether the caller still waits.</param>
    /// <returns>Whether it is admitted. Then it must call <see cref="Leave"/>.</returns>
    public async ValueTask<bool> WaitAsync<TState>(LoopAutoResetEvent wake, TState state, Func<TState, bool> isWanted)
    {
        LinkedListNode<LoopAutoResetEvent> place = queue.AddLast(wake);
        store.QueuedAboveChanged(1);
        while (place.List is not null && isWanted(state))
            await wake.WaitAsync();
        store.QueuedAboveChanged(-1);
        if (place.List is not null)
        {
            queue.Remove(place);
            return false;
        }

        woken--;
        AdmitNext();
        return true;
    }

    /// <summary>Frees the place of admitted work.</summary>
    public void Leave()
    {
        admitted--;
        AdmitNext();
    }

    private void AdmitNext()
    {
        while (HasRoom && queue.First is { Value: var next })
        {
            queue.RemoveFirst();
            admitted++;
            woken++;
            next.Set();
        }
    }
}
