using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.StateMachine;

/// <summary>
/// A captured state of a <see cref="StoreStateMachine"/>. The loop captures it quickly. Any thread may encode it.
/// </summary>
internal sealed class StoreSnapshot
{
    /// <summary>The version of the format. Snapshots of later versions are refused.</summary>
    public const int Format = 1;

    /// <summary>The default size of a chunk. Arrays of this size are not moved by the garbage collector.</summary>
    private const int DefaultChunkBytes = 1 << 20;

    /// <summary>The revision of the store.</summary>
    public required long Revision { get; init; }

    /// <summary>The number of leases that were ever granted.</summary>
    public required long Grants { get; init; }

    /// <summary>The last revision whose changes are not in the history.</summary>
    public required long CompactedRevision { get; init; }

    /// <summary>See <see cref="StoreStateMachine.StateHash"/>.</summary>
    public required ulong StateHash { get; init; }

    /// <summary>The leases, by id.</summary>
    public required (long Id, long TimeToLiveSeconds, long Grant)[] Leases { get; init; }

    /// <summary>The keys, in order. Do not use the links of the records; they belong to the loop.</summary>
    public required StoreRecord[] Records { get; init; }

    /// <summary>The history, by revision.</summary>
    public required StoreChange[] Changes { get; init; }

    /// <summary>Encodes the state as a <c>StoreSnapshot</c> message of store.proto, in chunks. Thread-safe.</summary>
    /// <param name="chunkBytes">The approximate size of a chunk.</param>
    public IReadOnlyList<ReadOnlyMemory<byte>> Encode(int chunkBytes = DefaultChunkBytes) =>
        [.. EncodeInSteps(chunkBytes, chunkBytes).Where(static chunk => !chunk.IsEmpty)];

    /// <summary>Encodes the state in steps. Each step returns a chunk, or an empty one if there is none yet.</summary>
    /// <param name="stepBytes">The approximate size of the data that a step encodes.</param>
    /// <param name="chunkBytes">The approximate size of a chunk.</param>
    public IEnumerable<ReadOnlyMemory<byte>> EncodeInSteps(int stepBytes, int chunkBytes = DefaultChunkBytes)
    {
        ProtoWriter writer = new(chunkBytes + 1024);
        int stepEnd = stepBytes;
        WriteHeader(writer);
        int fields = Leases.Length + Records.Length + Changes.Length;
        for (int i = 0; i < fields; i++)
        {
            WriteField(writer, i);
            if (writer.Length < stepEnd)
                continue;
            stepEnd += stepBytes;
            if (writer.Length < chunkBytes)
            {
                yield return default;
                continue;
            }

            yield return writer.Written.ToArray();
            writer.Clear();
            stepEnd = stepBytes;
        }

        yield return writer.Written.ToArray();
    }

    private void WriteField(ProtoWriter writer, int index)
    {
        if (index < Leases.Length)
        {
            (long id, long timeToLive, long grant) = Leases[index];
            new StoreLeaseProto(id, timeToLive, grant).Write(writer, StoreSnapshotProto.LeasesField);
        }
        else if ((index -= Leases.Length) < Records.Length)
        {
            RecordCodec.WriteKeyValue(writer, StoreSnapshotProto.KeysField, Records[index]);
        }
        else
        {
            StoreChange change = Changes[index - Records.Length];
            int mark = writer.BeginMessage(StoreSnapshotProto.ChangesField);
            new StoreChangeProto(change.Kind, change.Revision).Write(writer);
            RecordCodec.WriteKeyValue(writer, StoreChangeProto.RecordField, change.Record);
            writer.EndMessage(mark);
        }
    }

    private void WriteHeader(ProtoWriter writer) =>
        new StoreHeaderProto
        {
            Format = Format,
            Revision = Revision,
            Grants = Grants,
            CompactedRevision = CompactedRevision,
            StateHash = StateHash,
            LeaseCount = Leases.Length,
            KeyCount = Records.Length,
            ChangeCount = Changes.Length,
        }.Write(writer, StoreSnapshotProto.HeaderField);
}

/// <summary>The state that was built from a snapshot, before a state machine uses it.</summary>
/// <param name="State">Keys, leases and counters.</param>
/// <param name="History">The latest changes.</param>
internal sealed record RestoredState(StoreState State, ChangeHistory History);
