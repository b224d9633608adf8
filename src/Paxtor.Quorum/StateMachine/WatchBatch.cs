using System.Runtime.InteropServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.StateMachine;

/// <summary>
/// Changes for watches. All watches of the same keys share the object, so the changes are encoded once.
/// </summary>
internal sealed class WatchBatch(long upTo)
{
    private readonly List<StoreChange> changes = [];
    private readonly ProtoWriter encoded = new(256);

    /// <summary>The changes. Empty if the batch only reports progress.</summary>
    public ReadOnlySpan<StoreChange> Changes => CollectionsMarshal.AsSpan(changes);

    /// <summary>The revision up to which all changes are reported after this batch.</summary>
    public long Revision { get; private set; } = upTo;

    /// <summary>The size of its keys and values in bytes.</summary>
    public long DataBytes { get; private set; }

    /// <summary>The batch as a <c>WatchEvents</c> message of store.proto. The first call encodes it.</summary>
    public ReadOnlySpan<byte> Encoded
    {
        get
        {
            if (encoded.Length == 0)
                RecordCodec.WriteWatchEvents(encoded, Changes, Revision);
            return encoded.Written;
        }
    }

    /// <summary>Converts the changes to objects that the caller may keep.</summary>
    public WatchEvent[] ToEvents()
    {
        WatchEvent[] events = new WatchEvent[changes.Count];
        for (int i = 0; i < events.Length; i++)
        {
            StoreChange change = changes[i];
            KeyValue item =
                change.Kind == WatchEventKind.Put
                    ? change.Record.ToKeyValue()
                    : new KeyValue(StoreKey.Copy(change.Record.Key), default, 0, change.Revision, 0, default);
            events[i] = new WatchEvent(change.Kind, item);
        }

        return events;
    }

    /// <summary>Sets <see cref="Revision"/> to a later one.</summary>
    internal void Extend(long revision) => Revision = revision;

    /// <summary>Adds a change.</summary>
    internal void Add(in StoreChange change)
    {
        changes.Add(change);
        DataBytes += change.Record.DataBytes;
    }
}
