using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.JobQueues;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>A backup of a running cluster, taken as its client.</summary>
internal sealed partial class StoreBackup(StoreSnapshot state, DateTimeOffset takenAt, bool isOneMoment)
{
    /// <summary>What to tell the user about a backup that cannot begin yet.</summary>
    public const string Waits = "waits, because the leader is serving another backup.";

    /// <summary>The state from which a new cluster can start.</summary>
    public StoreSnapshot State => state;

    /// <summary>See <see cref="StoreReading.IsOneMoment"/>.</summary>
    public bool IsOneMoment => isOneMoment;

    /// <summary>See <see cref="PaxtorNode.BackupAsync"/>.</summary>
    public static async Task<long> WriteAsync(NodeRuntime node, string file, CancellationToken cancellationToken)
    {
        if (node.Engine is { IsExternal: true } engine)
            throw new InvalidOperationException(
                $"This node uses the engine {engine.Name}. Create the backup with the tools of {engine.Name}."
            );
        StoreBackup backup = await ReadAsync(node, () => LogWaiting(node.Log), cancellationToken).ConfigureAwait(false);
        backup.Write(file);
        return backup.State.Revision;
    }

    /// <summary>Reads the cluster, on any engine.</summary>
    /// <param name="node">The node.</param>
    /// <param name="onWait">Called once if it must wait for another backup.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="LimitReachedException">It was interrupted too often.</exception>
    public static async Task<StoreBackup> ReadAsync(
        NodeRuntime node,
        Action? onWait,
        CancellationToken cancellationToken
    )
    {
        DateTimeOffset takenAt = node.Loop.Time.GetUtcNow();
        try
        {
            StoreReading reading = await node.OnStoreAsync(store =>
                    StoreReading.ReadAsync(store, onWait, cancellationToken)
                )
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
            return new StoreBackup(StateOf(reading), takenAt, reading.IsOneMoment);
        }
        catch (StoreException e) when (StoreErrors.HasPublic(e))
        {
            throw StoreErrors.ToPublic(e, "There is no quorum to read the cluster's state.");
        }
        catch (InvalidStoreRequestException e)
        {
            throw new LimitReachedException($"The cluster's state cannot be read: {e.Message}");
        }
    }

    /// <summary>
    /// Adds the indexes of queues and reminders to the records. That takes seconds for a million, so call it off the
    /// loop, which also renews the node's session and may run a voter.
    /// </summary>
    public static StoreSnapshot StateOf(StoreReading reading)
    {
        List<KeyValue> keys = QueueBackup.Complete(reading.Records, reading.Revision);
        keys.AddRange(reading.Records.Select(WakeOf).OfType<KeyValue>());
        return InitialStateFromBackup.StateOf(reading.Revision, keys.OrderBy(static k => k.Key));
    }

    /// <inheritdoc cref="BackupFile.Write" path="/exception"/>
    public void Write(string file) => BackupFile.Write(file, takenAt, state.Revision, state.Encode());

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

    [LoggerMessage(EventId = 696, Level = LogLevel.Warning, Message = "The backup " + Waits)]
    private static partial void LogWaiting(ILogger logger);
}
