using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Telemetry;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>Takes snapshots of this voter's state, when the log has grown enough since the last one.</summary>
internal sealed class SnapshotTaker(
    QuorumVoterOptions options,
    TimeProvider clock,
    RaftNode raft,
    StoreStateMachine machine,
    ILogWorker worker,
    ILogger logger
)
{
    /// <summary>The pauses between snapshots on a full disk.</summary>
    private static readonly Backoff FullDisk = Backoff.FromSeconds(5, 60);

    /// <summary>A snapshot of this size costs so little that it is never delayed.</summary>
    private const int SmallBytes = 1 << 20;

    /// <summary>
    /// The size of the store in the last snapshot; after a start, in the one that was loaded. The log must grow by as
    /// much before the next one. Otherwise, a large store would be written again after each small part of the log.
    /// </summary>
    private long storedBytes = machine.StoredBytes;
    private int refusals;
    private long notBefore;
    private long entries;
    private long bytes;
    private SnapshotData? saving;
    private long begunAt;

    /// <summary>
    /// The free space on the disk. On a full disk, the log may need a snapshot to continue, because it can then reuse
    /// older segments. These snapshots are small, without the history.
    /// </summary>
    public DiskRoom Room { get; set; } = DiskRoom.Enough;

    /// <summary>Counts an applied entry.</summary>
    public void OnApplied(in RaftEntry entry)
    {
        entries++;
        bytes += WalFrame.GroupBytes(entry.Data.Length); // small entries need much more space than their data
    }

    /// <summary>Begins to count again, because a snapshot of the leader has replaced the state.</summary>
    public void OnRestored() => BeginCount();

    /// <summary>Begins a snapshot, if one is due and none is being written.</summary>
    public void TakeIfDue()
    {
        // While a received snapshot is being written, the log no longer has the last applied entry. Then no snapshot is
        // due.
        bool isDue =
            (
                (entries >= options.SnapshotEntries || bytes >= options.SnapshotBytes)
                && bytes >= storedBytes - SmallBytes
            )
            || (Room.NeedsSnapshot && entries > 0)
            || (raft.SnapshotNeeded is > 0 and var needed && raft.Applied >= needed);
        if (saving is not null || !isDue || raft.Applied + 1 < raft.FirstIndex || clock.GetTimestamp() < notBefore)
            return;
        begunAt = clock.GetTimestamp();
        if (Room.NeedsSnapshot)
            notBefore = begunAt + clock.ToTimestamp(FullDisk.First);
        RaftSnapshot meta = raft.DescribeSnapshot(raft.Applied);
        bool withHistory = !Room.IsFull && !options.HasLightSnapshots;
        saving = SnapshotData.InSteps(meta, machine.Capture(withHistory).EncodeInSteps(options.SnapshotStepBytes));
        BeginCount();
        worker.SaveSnapshot(saving);
    }

    /// <summary>Compacts the log, because the snapshot is durable.</summary>
    public void OnSaved(ulong index)
    {
        if (saving is { } saved && index > raft.Snapshot.Index)
        {
            // A snapshot that was replaced by one of the leader does not count: it was never encoded.
            QuorumMetrics.Snapshots.Add(1);
            QuorumMetrics.SnapshotDuration.Record(clock.GetElapsedTime(begunAt).TotalSeconds);
            LogLevel level = options.HasLightSnapshots ? LogLevel.Debug : LogLevel.Information;
            VoterLogMessages.SnapshotTaken(logger, level, index, saved.LengthBytes);
        }

        saving = null;
        refusals = 0;
        raft.CompactTo(index);
    }

    /// <summary>
    /// Records that the snapshot could not be written. After a pause the next one is due, which may be smaller.
    /// </summary>
    public void OnRefused(Exception error)
    {
        TimeSpan pause = FullDisk.Delay(refusals++);
        VoterLogMessages.SnapshotRefused(logger, (long)pause.TotalSeconds, error.Message);
        saving = null;
        entries = Math.Max(entries, options.SnapshotEntries);
        bytes = Math.Max(bytes, storedBytes);
        notBefore = clock.GetTimestamp() + clock.ToTimestamp(pause);
    }

    private void BeginCount()
    {
        entries = 0;
        bytes = 0;
        storedBytes = machine.StoredBytes;
    }
}
