using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.StateMachine;

/// <summary>Converts the records of the state machine to and from the messages of Protos/store.proto.</summary>
internal static class RecordCodec
{
    /// <summary>Writes a record as a <c>KeyValue</c> message.</summary>
    public static void WriteKeyValue(ProtoWriter writer, int field, StoreRecord record, bool omitsValue = false) =>
        new KeyValueView
        {
            Key = record.Key,
            Value = omitsValue ? default : record.Value,
            CreateRevision = record.CreateRevision,
            ModRevision = record.ModRevision,
            Version = record.Version,
            Lease = record.Lease,
        }.Write(writer, field);

    /// <summary>Reads a <c>KeyValue</c> message into a record of the tree.</summary>
    public static StoreRecord ReadRecord(ReadOnlySpan<byte> bytes)
    {
        KeyValueView view = KeyValueView.Read(bytes);
        return new StoreRecord(view.Key, view.Value, view.CreateRevision, view.ModRevision, view.Version, view.Lease);
    }

    /// <summary>Writes a <c>WatchEvents</c> message.</summary>
    public static void WriteWatchEvents(ProtoWriter writer, ReadOnlySpan<StoreChange> changes, long revision)
    {
        foreach (ref readonly StoreChange change in changes)
        {
            int mark = writer.BeginMessage(WatchEventsProto.EventsField);
            new WatchEventProto(change.Kind).Write(writer);
            if (change.Kind == WatchEventKind.Put)
                WriteKeyValue(writer, WatchEventProto.ItemField, change.Record);
            else
                new KeyValueView(change.Record.Key, modRevision: change.Revision).Write(
                    writer,
                    WatchEventProto.ItemField
                );
            writer.EndMessage(mark);
        }

        writer.Int64(WatchEventsProto.RevisionField, revision);
    }

    /// <summary>Writes a transaction that deletes keys if all of them are attached to a lease.</summary>
    public static void WriteDeleteOfLease(ProtoWriter writer, long lease, ReadOnlySpan<StoreRecord> records)
    {
        int mark = writer.BeginMessage(StoreRequestProto.TransactionField);
        CompareView attached = new(target: CompareTarget.Lease, @operator: CompareOperator.Equal, number: lease);
        foreach (StoreRecord record in records)
            (attached with { Start = record.Key }).Write(writer, TransactionProto.ComparesField);
        foreach (StoreRecord record in records)
            new OperationView(OperationKind.Delete, record.Key).Write(writer, TransactionProto.ThenField);
        writer.EndMessage(mark);
    }
}
