using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>
/// Remembers for the locks that this node has released a revision below which their queues have no entries. Reads begin
/// at that floor, and so pass over the dead entries that an open transaction keeps in the table.
/// </summary>
/// <remarks>
/// A floor stays true, since new entries get higher revisions, and a server that has lost durable commits ends all
/// leases, and with them all entries. So it does not matter which nodes and routines have used the queue since.
/// <para>Only a release raises a floor, and never past a live entry. A read of the shared entries, or of the others,
/// passes over both kinds. So the check that one kind is absent uses no floor: it must stay cheap among many.</para>
/// </remarks>
[OnLoop]
internal sealed class LockQueueFloors
{
    /// <summary>With more, all are forgotten, which costs each lock one pair at the full price.</summary>
    public const int MaxQueues = 4096;

    private readonly Dictionary<StoreKey, long> floors = [];

    /// <summary>Returns the floor of the queue that an entry belongs to, or 0.</summary>
    public long OfEntry(byte[] entry) => floors.GetValueOrDefault(new StoreKey(entry[..^LockRun.SuffixBytes]));

    /// <summary>Returns the floor of a range that is a whole queue, or 0.</summary>
    public long OfRange(byte[] start, byte[] stop)
    {
        StoreKey queue = new(start);
        bool isKnown = floors.TryGetValue(queue, out long floor);
        return isKnown && KeyRange.Prefix(queue).End == new StoreKey(stop) ? floor : 0;
    }

    /// <summary>Returns the prefix and floor of the queue that contains a range, or null and 0.</summary>
    /// <remarks>The shared entries of a queue are a range of their own, whose start is one byte longer.</remarks>
    public (byte[]? Queue, long Floor) Around(byte[] start, byte[] stop)
    {
        byte[] prefix = start.Length == 0 || floors.ContainsKey(new StoreKey(start)) ? start : start[..^1];
        StoreKey queue = new(prefix);
        bool isKnown = floors.TryGetValue(queue, out long floor);
        return isKnown && new StoreKey(stop) <= KeyRange.Prefix(queue).End ? (prefix, floor) : (null, 0);
    }

    /// <summary>Records the floors that a batch has found. It must be durable.</summary>
    public void Learn(Batch batch)
    {
        foreach (KeyValue queue in KeyValueReader.Read(batch.NewFloors))
        {
            // The index does not tell longer queues apart.
            if (queue.Key.Length >= Batch.IndexedKeyBytes - LockRun.SuffixBytes)
                continue;
            if (floors.Count == MaxQueues && !floors.ContainsKey(queue.Key))
                floors.Clear();
            floors[queue.Key] = queue.CreateRevision;
        }
    }
}
