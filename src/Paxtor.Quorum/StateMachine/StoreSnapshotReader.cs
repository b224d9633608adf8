using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.StateMachine;

/// <summary>
/// Reads an encoded <see cref="StoreSnapshot"/>, and checks everything on which a state machine relies. The storage has
/// already checked the checksums.
/// </summary>
internal sealed class StoreSnapshotReader(long revision, long grants, long compacted)
{
    private const string HeaderMisplaced = "the header of a snapshot is missing, repeated or not first";
    private const string Incomplete = "a snapshot is incomplete";

    private readonly List<(long Id, long TimeToLiveSeconds, long Grant)> leases = [];
    private readonly HashSet<long> leaseIds = [];
    private readonly List<StoreRecord> records = [];
    private readonly List<StoreChange> changes = [];
    private ulong hashes;

    /// <summary>Reads a snapshot.</summary>
    /// <exception cref="WireFormatException">The bytes are not a snapshot, or of a later version.</exception>
    public static StoreSnapshot Read(IReadOnlyList<ReadOnlyMemory<byte>> chunks)
    {
        ChunkReader fields = new(chunks);
        StoreHeaderProto header = ReadHeader(fields);
        StoreSnapshotReader reader = new(header.Revision, header.Grants, header.CompactedRevision);
        reader.ReadRest(fields, header);
        return new StoreSnapshot
        {
            Revision = header.Revision,
            Grants = header.Grants,
            CompactedRevision = header.CompactedRevision,
            StateHash = header.StateHash,
            Leases = [.. reader.leases],
            Records = [.. reader.records],
            Changes = [.. reader.changes],
        };
    }

    private void ReadRest(ChunkReader chunks, in StoreHeaderProto header)
    {
        while (chunks.Next(out int field, out ReadOnlySpan<byte> bytes))
        {
            switch (field)
            {
                case StoreSnapshotProto.HeaderField:
                    throw new WireFormatException(HeaderMisplaced);
                case StoreSnapshotProto.LeasesField:
                    ReadLease(bytes);
                    break;
                case StoreSnapshotProto.KeysField:
                    ReadRecord(bytes);
                    break;
                case StoreSnapshotProto.ChangesField:
                    ReadChange(bytes);
                    break;
                default:
                    throw new WireFormatException($"a snapshot has an unknown field {field}");
            }
        }

        if (
            leases.Count != header.LeaseCount
            || records.Count != header.KeyCount
            || changes.Count != header.ChangeCount
        )
            throw new WireFormatException(Incomplete);
        if (StateHasher.Of(hashes, revision, grants) != header.StateHash)
            throw new WireFormatException("the state hash of a snapshot does not match");
    }

    private static StoreHeaderProto ReadHeader(ChunkReader chunks)
    {
        if (!chunks.Next(out int field, out ReadOnlySpan<byte> bytes))
            throw new WireFormatException(Incomplete);
        if (field != StoreSnapshotProto.HeaderField)
            throw new WireFormatException(HeaderMisplaced);
        StoreHeaderProto header = StoreHeaderProto.Read(bytes);
        if (header.UnknownField != 0)
            throw new WireFormatException($"the header of a snapshot has an unknown field {header.UnknownField}");
        if (header.Format != StoreSnapshot.Format)
            throw new WireFormatException(
                $"a snapshot has format {header.Format}; this version reads format {StoreSnapshot.Format}"
            );
        if (
            header.Revision < 1
            || header.Grants < 0
            || header.CompactedRevision < 0
            || header.CompactedRevision > header.Revision
        )
            throw new WireFormatException("the header of a snapshot is inconsistent");
        return header;
    }

    private void ReadLease(ReadOnlySpan<byte> bytes)
    {
        StoreLeaseProto lease = StoreLeaseProto.Read(bytes);
        if (lease.UnknownField != 0)
            throw new WireFormatException($"a lease in a snapshot has an unknown field {lease.UnknownField}");
        (long id, long timeToLive, long grant) = (lease.Id, lease.TimeToLiveSeconds, lease.Grant);
        if (
            id <= 0
            || timeToLive <= 0
            || timeToLive > StoreLimits.MaxTimeToLiveSeconds
            || grant <= 0
            || grant > grants
            || !leaseIds.Add(id)
        )
            throw new WireFormatException("a lease in a snapshot is out of range or duplicated");
        leases.Add((id, timeToLive, grant));
        hashes += StateHasher.Of(new LeaseRecord(id, timeToLive, grant));
    }

    private void ReadRecord(ReadOnlySpan<byte> bytes)
    {
        StoreRecord record = ReadChecked(bytes);
        if (records.Count > 0 && records[^1].Key.SequenceCompareTo(record.Key) >= 0)
            throw new WireFormatException("the keys of a snapshot are out of order");
        if (record.Lease != 0 && !leaseIds.Contains(record.Lease))
            throw new WireFormatException("a key in a snapshot is attached to a missing lease");
        records.Add(record);
        hashes += StateHasher.Of(record);
    }

    private void ReadChange(ReadOnlySpan<byte> bytes)
    {
        StoreChangeProto change = StoreChangeProto.Read(bytes);
        if (change.UnknownField != 0)
            throw new WireFormatException($"a change in a snapshot has an unknown field {change.UnknownField}");
        long at = change.Revision;
        bool inOrder = at > compacted && at <= revision && (changes.Count == 0 || at >= changes[^1].Revision);
        if (!change.HasRecord || !inOrder || change.Kind is not (WatchEventKind.Put or WatchEventKind.Delete))
            throw new WireFormatException("a change in a snapshot is out of range or out of order");
        changes.Add(new StoreChange(ReadChecked(change.Record), change.Kind, at));
    }

    private StoreRecord ReadChecked(ReadOnlySpan<byte> bytes)
    {
        StoreRecord record = RecordCodec.ReadRecord(bytes);
        if (
            record.CreateRevision < 1
            || record.ModRevision < record.CreateRevision
            || record.ModRevision > revision
            || record.Version < 1
            || record.Lease < 0
        )
            throw new WireFormatException("a key in a snapshot is inconsistent");
        return record;
    }
}
