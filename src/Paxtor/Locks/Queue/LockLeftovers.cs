using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Locks;

/// <summary>
/// The entries of this node that no request needs any more, but that the store may still have: their request was
/// cancelled or has failed, or their release must be repeated. A request that such an entry could refuse waits for
/// their removal before it asks the store.
/// </summary>
/// <remarks>
/// Leftovers and those that wait for them stand in one line for each lock. So a request waits only for the leftovers
/// that it has found, and later ones do not starve it. The first of a line is always a leftover.
/// </remarks>
[OnLoop]
internal sealed class LockLeftovers
{
    /// <summary>The values are the acquisitions that wait, and null for leftovers.</summary>
    private readonly Dictionary<LockKey, LinkedList<LockAcquisition?>> lines = [];

    public bool IsEmpty => lines.Count == 0;

    /// <summary>Records a leftover in the queues of some locks. Pass the result to <see cref="Remove"/>.</summary>
    public LinkedListNode<LockAcquisition?>[] Add(ReadOnlySpan<LockKey> keys)
    {
        LinkedListNode<LockAcquisition?>[] places = new LinkedListNode<LockAcquisition?>[keys.Length];
        for (int i = 0; i < keys.Length; i++)
        {
            if (!lines.TryGetValue(keys[i], out LinkedList<LockAcquisition?>? line))
                lines.Add(keys[i], line = new());
            places[i] = line.AddLast(value: null);
        }

        return places;
    }

    /// <summary>Forgets a leftover, and wakes the acquisitions that have waited for no other.</summary>
    public void Remove(ReadOnlySpan<LockKey> keys, LinkedListNode<LockAcquisition?>[] places)
    {
        for (int i = 0; i < keys.Length; i++)
        {
            LinkedList<LockAcquisition?> line = places[i].List!;
            line.Remove(places[i]);
            while (line.First?.Value is { } waiter)
            {
                line.RemoveFirst();
                waiter.Wake();
            }

            if (line.Count == 0)
                lines.Remove(keys[i]);
        }
    }

    /// <summary>Waits until the present leftovers of an acquisition's locks are removed, or it need not wait.</summary>
    public async ValueTask WaitAsync(LockAcquisition acquisition, LoopAutoResetEvent wake)
    {
        foreach (LockKey key in acquisition.Keys.ToArray())
        {
            if (!lines.TryGetValue(key, out LinkedList<LockAcquisition?>? line))
                continue;
            LinkedListNode<LockAcquisition?> place = line.AddLast(acquisition);
            while (place.List is not null && acquisition.CanBeRefused)
                await wake.WaitAsync();
            place.List?.Remove(place);
        }
    }
}
