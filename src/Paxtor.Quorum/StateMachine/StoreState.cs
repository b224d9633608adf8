using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Paxtor.Coordination;

namespace Paxtor.Quorum.StateMachine;

/// <summary>Keys, leases and counters of the store, with the changes of the current command.</summary>
internal sealed class StoreState
{
    /// <summary>The maximum size of a record in a snapshot besides its key and value.</summary>
    private const int RecordOverheadBytes = 64;

    private readonly List<StoreChange> changes = [];

    /// <summary>The sum of the hashes of all records and leases.</summary>
    private ulong hashes;

    /// <summary>The keys.</summary>
    public RecordTree Keys { get; private set; } = new();

    /// <summary>The leases.</summary>
    public LeaseTable Leases { get; private set; } = new();

    /// <summary>The revision of the last change; 1 before the first, as in etcd.</summary>
    public long Revision { get; private set; } = 1;

    /// <summary>See <see cref="StoreStateMachine.StateHash"/>.</summary>
    public ulong Hash => StateHasher.Of(hashes, Revision, Leases.Grants);

    /// <summary>
    /// The approximate size of the keys in a snapshot: keys, values, and <see cref="RecordOverheadBytes"/> for each.
    /// </summary>
    public long StoredBytes { get; private set; }

    /// <summary>The part of <see cref="StoredBytes"/> that belongs to leases.</summary>
    public long LeasedBytes { get; private set; }

    /// <summary>The observer of rare changes, or null.</summary>
    public IStoreObserver? Observer { get; set; }

    /// <summary>The number of keys that were written or deleted.</summary>
    public long KeysTouched { get; private set; }

    /// <summary>
    /// The changes of the current command. After <see cref="Seal"/>, only those that watches report.
    /// </summary>
    public ReadOnlySpan<StoreChange> Changes => CollectionsMarshal.AsSpan(changes);

    /// <summary>
    /// The revision that reads in a transaction see. After the first change this is the next revision.
    /// </summary>
    public long RevisionBeingMade => changes.Count > 0 ? Revision + 1 : Revision;

    /// <summary>Ends the current command. If it has changes, begins a new revision and returns true.</summary>
    public bool Seal()
    {
        if (changes.Count == 0)
            return false;
        Revision++;
        KeysTouched += changes.Count;
        changes.RemoveAll(static change => WellKnownKeys.IsUnwatched(change.Record.Key));
        return true;
    }

    /// <summary>Clears the changes, after <see cref="Seal"/>.</summary>
    public void ForgetChanges() => changes.Clear();

    /// <summary>Writes a key. Its lease must exist.</summary>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long lease)
    {
        long revision = Revision + 1;
        StoreRecord? old = Keys.Find(key);
        StoreRecord record = new(key, value, old?.CreateRevision ?? revision, revision, (old?.Version ?? 0) + 1, lease);
        if (old is null)
        {
            Keys.Add(record);
        }
        else
        {
            hashes -= StateHasher.Of(old);
            Count(old, -1);
            if (old.Lease != 0 && old.Lease != lease)
            {
                Observer?.OnMoved(old, record);
                Leases.Detach(old);
            }

            Keys.Replace(old, record);
        }

        hashes += StateHasher.Of(record);
        Count(record, 1);
        if (lease != 0 && old?.Lease == lease)
            Leases.Replace(old, record);
        else if (lease != 0)
            Leases.Attach(record);
        changes.Add(new StoreChange(record, WatchEventKind.Put, revision));
        if (key is [0, ..])
            Observer?.OnSpecialKey(record);
    }

    /// <summary>Deletes an existing record.</summary>
    public void Delete(StoreRecord record)
    {
        hashes -= StateHasher.Of(record);
        Count(record, -1);
        if (record.Lease != 0)
            Leases.Detach(record);
        Keys.Remove(record.Key);
        changes.Add(new StoreChange(record, WatchEventKind.Delete, Revision + 1));
    }

    /// <summary>Grants a lease. Returns null if its id exists.</summary>
    public LeaseRecord? Grant(long id, long timeToLiveSeconds)
    {
        LeaseRecord? lease = Leases.Grant(id, timeToLiveSeconds);
        if (lease is not null)
            hashes += StateHasher.Of(lease);
        return lease;
    }

    /// <summary>Ends a lease and deletes its keys.</summary>
    public void End(LeaseRecord lease)
    {
        foreach (StoreRecord record in LeaseTable.RecordsOf(lease))
            Delete(record);
        Leases.Remove(lease);
        hashes -= StateHasher.Of(lease);
    }

    /// <summary>Takes the content of another state. The other one must not be used after that.</summary>
    public void Take(StoreState other)
    {
        changes.Clear();
        hashes = other.hashes;
        (StoredBytes, LeasedBytes) = (other.StoredBytes, other.LeasedBytes);
        Revision = other.Revision;
        Leases = other.Leases;
        Keys = other.Keys;
    }

    /// <summary>Replaces the whole state.</summary>
    /// <param name="records">The keys, in order. This state owns the array from now on.</param>
    /// <param name="leases">The leases, without their keys.</param>
    /// <param name="revision">The revision.</param>
    /// <param name="grants">The number of leases that were ever granted.</param>
    public void Reset(StoreRecord[] records, IReadOnlyList<LeaseRecord> leases, long revision, long grants)
    {
        changes.Clear();
        hashes = 0;
        (StoredBytes, LeasedBytes) = (0, 0);
        Revision = revision;
        Leases.Reset(leases, grants);
        foreach (LeaseRecord lease in leases)
            hashes += StateHasher.Of(lease);
        RecordTree keys = new();
        foreach (StoreRecord record in records)
        {
            keys.Add(record);
            hashes += StateHasher.Of(record);
            Count(record, 1);
        }

        // In the order of their creation; see LeaseRecord.First. But the session's own key is always the first: a name
        // that moved to the session may have an older key.
        StoreRecord[] attached = Array.FindAll(records, static record => record.Lease != 0);
        Array.Sort(
            Array.ConvertAll(attached, static record =>
                record.Key.StartsWith(WellKnownKeys.Sessions.Span) ? 0 : record.CreateRevision
            ),
            attached
        );
        foreach (StoreRecord record in attached)
            Leases.Attach(record);
        Keys = keys;
    }

    private void Count(StoreRecord record, int sign)
    {
        long bytes = sign * SizeOf(record);
        StoredBytes += bytes;
        if (record.Lease != 0)
            LeasedBytes += bytes;
    }

    private static long SizeOf(StoreRecord record) => record.DataBytes + RecordOverheadBytes;
}

/// <summary>
/// Hashes parts of the state. The hash of a state is the sum of the hashes of its parts. So a change needs only the
/// hashes of the changed parts, and the order of the changes has no influence. It detects errors, not attacks.
/// </summary>
internal static class StateHasher
{
    private const ulong First = 0x9E37_79B9_7F4A_7C15;
    private const ulong Second = 0xC2B2_AE3D_27D4_EB4F;

    /// <summary>Hashes a record.</summary>
    public static ulong Of(StoreRecord record)
    {
        ulong hash = Mix((ulong)record.CreateRevision + First, (ulong)record.ModRevision + Second);
        hash = Mix(hash ^ (ulong)record.Version, (ulong)record.Lease + Second);
        return Bytes(Bytes(hash, record.Key), record.Value);
    }

    /// <summary>Hashes a lease.</summary>
    public static ulong Of(LeaseRecord lease) =>
        Mix(Mix((ulong)lease.Id + Second, (ulong)lease.TimeToLiveSeconds + First), (ulong)lease.Grant ^ Second);

    /// <summary>Combines the sum of the parts with the counters.</summary>
    public static ulong Of(ulong sum, long revision, long grants) =>
        Mix(sum ^ First, Mix((ulong)revision + First, (ulong)grants + Second));

    /// <summary>Hashes bytes and their number.</summary>
    public static ulong Bytes(ulong seed, ReadOnlySpan<byte> bytes)
    {
        ulong hash = Mix(seed ^ (ulong)bytes.Length, First);
        while (bytes.Length >= 8)
        {
            hash = Mix(hash ^ BinaryPrimitives.ReadUInt64LittleEndian(bytes), Second);
            bytes = bytes[8..];
        }

        ulong rest = 0;
        for (int i = bytes.Length - 1; i >= 0; i--)
            rest = (rest << 8) | bytes[i];
        return Mix(hash ^ rest, First);
    }

    /// <summary>Combines both halves of the 128-bit product of two numbers.</summary>
    private static ulong Mix(ulong left, ulong right)
    {
        ulong high = Math.BigMul(left, right, out ulong low);
        return high ^ low ^ left;
    }
}
