using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.JobQueues;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>
/// Takes a backup of a running cluster as its client: all keys that are attached to no lease. A key with a lease
/// belongs to a session. No session outlives the cluster, so a restore would drop the key.
/// </summary>
internal static class StoreBackup
{
    private const int TriesMax = 20;

    /// <summary>All keys but those of states and reminders.</summary>
    private static readonly KeyRange[] Others =
    [
        KeyRange.Between(new StoreKey(new byte[] { 0 }), StateKeys.All),
        KeyRange.Between(KeyRange.Prefix(StateKeys.All).End, StateKeys.Wakes),
        KeyRange.From(KeyRange.Prefix(StateKeys.Wakes).End),
    ];

    /// <summary>See <see cref="PaxtorNode.BackupAsync"/>.</summary>
    public static async Task<long> WriteAsync(NodeRuntime node, string file, CancellationToken cancellationToken)
    {
        if (node.Engine is { IsExternal: true } engine)
            throw new InvalidOperationException(
                $"This node uses the engine {engine.Name}. Create the backup with the tools of {engine.Name}."
            );
        DateTimeOffset takenAt = node.Loop.Time.GetUtcNow();
        try
        {
            StoreSnapshot state = await node.OnStoreAsync(ReadAsync).WaitAsync(cancellationToken).ConfigureAwait(false);
            BackupFile.Write(file, takenAt, state.Revision, state.Encode());
            return state.Revision;
        }
        catch (NoQuorumException e)
        {
            throw StoreErrors.ToPublic(e, "There is no quorum to read the cluster's state.");
        }
    }

    /// <summary>Reads the state, on the loop.</summary>
    /// <remarks>
    /// <para>The keys are read in pages, which are from different revisions. So they are read twice. A key with the
    /// same mod revision both times had it all the time in between. So if all keys are equal, this was the state at the
    /// moment when the first reading ended.</para>
    /// <para>States may be saved all the time, so two readings would never be equal. But each record is whole in
    /// itself, and one reading is enough. The indexes of reminders and queues are not read. They are made from the
    /// records, as they would not fit records that were read at another moment.</para>
    /// </remarks>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    /// <exception cref="LimitReachedException">The keys changed too fast to read them at one moment.</exception>
    public static async ValueTask<StoreSnapshot> ReadAsync(ICoordinationStore store)
    {
        List<KeyValue> keys = await ReadOthersAsync(store).ConfigureAwait(false);
        (List<KeyValue> states, long revision) = await store
            .ScanAsync(KeyRange.Prefix(StateKeys.All), HasNoLease)
            .ConfigureAwait(false);
        keys.AddRange(QueueBackup.Complete(states, revision));
        keys.AddRange(states.Select(WakeOf).OfType<KeyValue>());
        return InitialStateFromBackup.StateOf(revision, keys.OrderBy(static k => k.Key));
    }

    private static async ValueTask<List<KeyValue>> ReadOthersAsync(ICoordinationStore store)
    {
        List<KeyValue>? first = null;
        for (int i = 0; i <= TriesMax; i++)
        {
            List<KeyValue> second = [];
            foreach (KeyRange range in Others)
                second.AddRange((await store.ScanAsync(range, HasNoLease).ConfigureAwait(false)).Items);
            if (
                first
                    ?.Select(static k => (k.Key, k.ModRevision))
                    .SequenceEqual(second.Select(static k => (k.Key, k.ModRevision))) == true
            )
                return first;
            first = second;
        }

        throw new LimitReachedException(
            $"The keys of the cluster changed during each of {TriesMax} attempts to read them. Retry when the cluster "
                + "is less busy, or back up a stopped voter."
        );
    }

    private static bool HasNoLease(KeyValue item) => item.Lease.IsNone;

    /// <summary>Returns the key that wakes a name for the earliest reminder in its record; null for none.</summary>
    private static KeyValue? WakeOf(KeyValue record)
    {
        if (StateKeys.ReadName(record.Key, StateKeys.Names) is not { } name)
            return null;
        try
        {
            return StateRecord.Decode(record.Value) is { WakeAt: { } due, Start: var start }
                ? new KeyValue(StateKeys.Wake(due, name), start, record.ModRevision, record.ModRevision, 1, default)
                : null;
        }
        catch (WireFormatException)
        {
            return null; // The backup keeps the record as it is. No node can read it, so none could handle a reminder.
        }
    }
}
