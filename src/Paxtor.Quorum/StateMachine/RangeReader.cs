using Paxtor.Coordination;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.StateMachine;

/// <summary>Reads the keys for a get.</summary>
internal sealed class RangeReader
{
    /// <summary>
    /// A get by create revision with a limit up to this searches for the first keys. Otherwise it sorts all keys.
    /// Each request that times out in the queue of a semaphore reads up to 100.
    /// </summary>
    private const int SearchLimit = 100;

    private readonly List<StoreRecord> found = [];
    private readonly StoreRecord[] best = new StoreRecord[SearchLimit];

    /// <summary>Writes the keys and the count of a get.</summary>
    public void Read(in OperationView get, RecordTree keys, ref BoundedResponse bounded)
    {
        int count = keys.CountIn(get.Range);
        if (!get.CountOnly && count > 0)
            ReadItems(get, keys, count, ref bounded);
        bounded.Writer!.Int64(OperationResultProto.CountField, count);
    }

    private void ReadItems(in OperationView get, RecordTree keys, int count, ref BoundedResponse bounded)
    {
        long maxCreate = get.MaxCreateRevision == 0 ? long.MaxValue : get.MaxCreateRevision;
        int wanted = get.Limit == 0 ? count : Math.Min(get.Limit, count);
        if (get.SortBy == SortTarget.Key && !get.Descending)
        {
            ReadInOrder(get, keys, maxCreate, wanted, ref bounded);
        }
        else if (get.SortBy == SortTarget.CreateRevision && wanted <= SearchLimit)
        {
            int hits = keys.ByCreateRevision(get.Range, get.Descending, maxCreate, best.AsSpan(0, wanted));
            for (int i = 0; i < hits; i++)
                bounded.Item(best[i], get.OmitValuesOver);
            Array.Clear(best, 0, hits);
        }
        else
        {
            ReadSorted(get, keys, maxCreate, wanted, ref bounded);
        }
    }

    private static void ReadInOrder(
        in OperationView get,
        RecordTree keys,
        long maxCreate,
        int wanted,
        ref BoundedResponse bounded
    )
    {
        RecordCursor cursor = keys.Scan(get.Range);
        while (wanted > 0 && !bounded.IsPassed && cursor.MoveNext())
        {
            if (cursor.Current.CreateRevision > maxCreate)
                continue;
            bounded.Item(cursor.Current, get.OmitValuesOver);
            wanted--;
        }
    }

    private void ReadSorted(
        in OperationView get,
        RecordTree keys,
        long maxCreate,
        int wanted,
        ref BoundedResponse bounded
    )
    {
        RecordCursor cursor = keys.Scan(get.Range);
        while (cursor.MoveNext())
        {
            if (cursor.Current.CreateRevision <= maxCreate)
                found.Add(cursor.Current);
        }

        found.Sort(new RecordOrder(get.SortBy, get.Descending));
        for (int i = 0; i < Math.Min(wanted, found.Count) && !bounded.IsPassed; i++)
            bounded.Item(found[i], get.OmitValuesOver);
        found.Clear();
    }

    /// <summary>
    /// The requested order. Equal records are ordered by key, so that the order is the same on every voter.
    /// </summary>
    private sealed class RecordOrder(SortTarget target, bool descending) : IComparer<StoreRecord>
    {
        public int Compare(StoreRecord? x, StoreRecord? y)
        {
            int order = target switch
            {
                SortTarget.Version => x!.Version.CompareTo(y!.Version),
                SortTarget.CreateRevision => x!.CreateRevision.CompareTo(y!.CreateRevision),
                SortTarget.ModRevision => x!.ModRevision.CompareTo(y!.ModRevision),
                SortTarget.Value => x!.Value.SequenceCompareTo(y!.Value),
                _ => x!.Key.SequenceCompareTo(y!.Key),
            };
            if (order != 0)
                return descending ? -order : order;
            return x!.Key.SequenceCompareTo(y!.Key);
        }
    }
}
