using System.Collections;

namespace Paxtor.Locks;

/// <summary>
/// The acquisitions of a node, the oldest first. They are its links, so adding one allocates nothing.
/// </summary>
internal sealed class AcquisitionList : IReadOnlyCollection<LockAcquisition>
{
    private LockAcquisition? first;
    private LockAcquisition? last;

    public int Count { get; private set; }

    public bool Has(LockAcquisition acquisition) => acquisition.Earlier is not null || acquisition == first;

    public void Add(LockAcquisition acquisition)
    {
        acquisition.Earlier = last;
        if (last is null)
            first = acquisition;
        else
            last.Later = acquisition;
        last = acquisition;
        Count++;
    }

    /// <summary>Removes an acquisition, if it is in the list.</summary>
    public void Remove(LockAcquisition acquisition)
    {
        if (!Has(acquisition))
            return;
        (LockAcquisition? earlier, LockAcquisition? later) = (acquisition.Earlier, acquisition.Later);
        if (earlier is null)
            first = later;
        else
            earlier.Later = later;
        if (later is null)
            last = earlier;
        else
            later.Earlier = earlier;
        acquisition.Earlier = acquisition.Later = null;
        Count--;
    }

    /// <summary>The list must not change meanwhile.</summary>
    public IEnumerator<LockAcquisition> GetEnumerator()
    {
        for (LockAcquisition? each = first; each is not null; each = each.Later)
            yield return each;
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
