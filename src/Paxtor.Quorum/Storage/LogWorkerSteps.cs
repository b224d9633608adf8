namespace Paxtor.Quorum.Storage;

/// <summary>
/// The steps of a log worker. A thread runs them in a row; the simulator puts time and crashes between them. The order
/// is <c>while (steps.Write()) { steps.Sync(); steps.Complete(); }</c>, then <see cref="Background"/> while it returns
/// true. All steps but <see cref="Complete"/> may throw the exceptions of the disk. After that, the owner reports a
/// fatal error and runs no more steps.
/// </summary>
/// <remarks>
/// A full disk does not end the voter. Work that needs new space, such as the next segment or a snapshot, does not
/// throw, and is repeated. If the log itself has no space, its batches wait; see <see cref="HasRetry"/>.
/// </remarks>
internal sealed class LogWorkerSteps
{
    /// <summary>The maximum number of group commits between two steps of background work.</summary>
    private const int CommitsPerBackgroundStep = 8;

    private readonly Lock gate = new();
    private readonly VoterStorage storage;
    private readonly ILogWorkerEvents events;
    private readonly RetryPause installing;
    private readonly List<StoredIdentity> saved = [];
    private List<PersistBatch> queue = [];
    private List<PersistBatch> taken = [];
    private List<StoredIdentity> identities = [];
    private SnapshotData? snapshotToSave;
    private bool loadAsked;
    private SnapshotWriter? writer;
    private SnapshotReader? reader;
    private (ulong Index, ulong Before, long Bytes)? installed;
    private readonly DiskRoomMonitor monitor;
    private Exception? snapshotRefusal;
    private int takenNext;
    private int partsAppended;
    private ulong writtenSequence;
    private ulong syncedSequence;
    private ulong completedSequence;
    private int commits;
    private long backgroundAt;

    /// <summary>True while a step runs. If a step throws, it stays true, and no other step runs.</summary>
    private bool failed;

    /// <summary>Makes the steps for an open storage.</summary>
    public LogWorkerSteps(VoterStorage storage, ILogWorkerEvents events)
    {
        this.storage = storage;
        this.events = events;
        installing = new RetryPause(storage.Time);
        monitor = new DiskRoomMonitor(storage, storage.Time);
    }

    /// <summary>
    /// Whether the log or the identity waits for space on a full disk. Then call <see cref="Write"/> and
    /// <see cref="Background"/> again after about a second, also without new work.
    /// </summary>
    public bool HasRetry => takenNext < taken.Count || (installing.Problem ?? storage.LogProblem) is not null;

    /// <summary>Called when work was added, on the thread of the caller. It wakes the worker.</summary>
    public Action? Wake { get; set; }

    /// <summary>Adds a batch to the queue. Thread-safe.</summary>
    public void Enqueue(in PersistBatch batch)
    {
        if (batch.Raft.IsEmpty || (batch.Raft.Snapshot is null) != (batch.Snapshot is null))
            throw new ArgumentException(
                "A batch is not empty, and the bytes of a snapshot come with its name.",
                nameof(batch)
            );
        lock (gate)
            queue.Add(batch);
        Wake?.Invoke();
    }

    /// <summary>See <see cref="ILogWorker.SaveSnapshot"/>. Thread-safe.</summary>
    public void SaveSnapshot(SnapshotData snapshot)
    {
        lock (gate)
        {
            if (snapshotToSave is not null)
                throw new InvalidOperationException("A snapshot is being saved.");
            snapshotToSave = snapshot;
        }

        Wake?.Invoke();
    }

    /// <summary>See <see cref="ILogWorker.LoadSnapshot"/>. Thread-safe.</summary>
    public void LoadSnapshot()
    {
        lock (gate)
            loadAsked = true;
        Wake?.Invoke();
    }

    /// <summary>See <see cref="ILogWorker.SaveIdentity"/>. Thread-safe.</summary>
    public void SaveIdentity(StoredIdentity identity)
    {
        lock (gate)
            identities.Add(identity);
        Wake?.Invoke();
    }

    /// <summary>Writes all queued batches, without a sync. Returns false if it wrote nothing.</summary>
    public bool Write() => Guard(static steps => steps.WriteQueued());

    /// <summary>Syncs what was written.</summary>
    public void Sync() => Guard(static steps => steps.SyncWritten());

    /// <summary>Reports the batches that are durable.</summary>
    public void Complete()
    {
        CheckUsable();
        foreach (StoredIdentity identity in saved)
            events.IdentitySaved(identity);
        saved.Clear();
        if (syncedSequence == completedSequence)
            return;
        completedSequence = syncedSequence;
        events.Persisted(syncedSequence);
        if (storage.Log.Problem is not null)
            CheckRoom();
    }

    /// <summary>
    /// Does a short step of background work: a part of a snapshot, or of the next segment. Returns false if there is
    /// none. Call it when there is nothing to write. It does its own syncs and reports.
    /// </summary>
    public bool Background() => Guard(static steps => steps.BackgroundStep());

    /// <summary>
    /// Does the background work that is due while the log is busy. Call it after <see cref="Complete"/>.
    /// </summary>
    /// <remarks>
    /// There is a step for every few commits, and for each quarter of a step's size in the log. So a snapshot is
    /// finished when the log has grown by little more than its size. Otherwise, a large one would take minutes under
    /// many writes, and the voter would keep all entries of that time in memory.
    /// </remarks>
    public void BackgroundIfDue()
    {
        if (!storage.IsFormed)
            return;
        int stepBytes = storage.BackgroundStepBytes / 4;
        if (++commits >= CommitsPerBackgroundStep)
            backgroundAt = Math.Min(backgroundAt, storage.Log.WrittenBytes - stepBytes);
        while (storage.Log.WrittenBytes - backgroundAt >= stepBytes)
        {
            commits = 0;
            backgroundAt += stepBytes;
            if (!Background())
                backgroundAt = storage.Log.WrittenBytes;
        }
    }

    /// <summary>
    /// Records in the log that everything before is durable. So recovery can distinguish later damage from a torn
    /// write. Call it after about a second without work. See <see cref="WriteAheadLog.Confirm"/>.
    /// </summary>
    /// <returns>Whether it has written anything.</returns>
    public bool Confirm() => Guard(static steps => steps.storage.IsFormed && steps.storage.Log.Confirm());

    /// <summary>Closes the log cleanly, after a last durable <see cref="Confirm"/>.</summary>
    public void Close()
    {
        Sync();
        if (Confirm())
            Sync();
        reader?.Dispose();
    }

    private bool Guard(Func<LogWorkerSteps, bool> step)
    {
        CheckUsable();
        failed = true;
        bool answer = step(this);
        failed = false;
        return answer;
    }

    private void CheckUsable()
    {
        if (failed)
            throw new InvalidOperationException(
                "The disk failed, or a step runs within another: nothing more is written or reported."
            );
    }

    private bool WriteQueued()
    {
        List<StoredIdentity>? changes = null;
        lock (gate)
        {
            if (taken.Count == 0)
                (queue, taken) = (taken, queue);
            if (identities.Count > 0)
            {
                changes = identities;
                identities = [];
            }
        }

        for (int i = 0; i < (changes?.Count ?? 0); i++)
        {
            if (TrySave(storage.SaveIdentity, changes![i]))
            {
                saved.Add(changes[i]);
                continue;
            }

            // The batches must wait, too: the identity says what may be in the log.
            lock (gate)
                identities.InsertRange(0, changes[i..]);
            return i > 0;
        }

        bool any = changes is not null;
        while (takenNext < taken.Count)
        {
            int before = partsAppended;
            bool whole = TryAppend(taken[takenNext]);
            any |= whole || partsAppended > before;
            if (!whole)
                break;
            takenNext++;
            partsAppended = 0;
        }

        if (takenNext == taken.Count)
        {
            taken.Clear();
            takenNext = 0;
        }

        if (any && storage.IsFormed)
            storage.Log.Write();
        return any;
    }

    /// <summary>Appends a batch, or its rest. Returns false if the disk has no space for all of it.</summary>
    private bool TryAppend(in PersistBatch batch)
    {
        if (batch.Raft.Sequence <= writtenSequence)
            throw new InvalidOperationException($"Batch {batch.Raft.Sequence} came after batch {writtenSequence}.");
        if (batch.Snapshot is not null && partsAppended == 0 && !TryInstall(batch.Snapshot))
            return false;
        ulong before = storage.Log.MarkIndex;
        bool whole = storage.Log.TryAppend(batch.Raft, ref partsAppended);
        if (storage.Log.MarkIndex != before)
            installed = (storage.Log.MarkIndex, installed?.Before ?? before, batch.Snapshot!.LengthBytes);
        if (whole)
            writtenSequence = batch.Raft.Sequence;
        return whole;
    }

    /// <summary>Makes an identity or a received snapshot durable. Returns false if the disk has no space.</summary>
    private bool TrySave<T>(Action<T> save, T content)
    {
        if (!installing.IsOver)
            return false;
        try
        {
            save(content);
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            installing.Failed(e);
            return false;
        }

        installing.Reset();
        return true;
    }

    /// <summary>Makes a received snapshot durable.</summary>
    private bool TryInstall(SnapshotData snapshot)
    {
        if (!TrySave(storage.Install, snapshot))
            return false;
        _ = snapshot.State?.Value; // builds the state here, not on the loop
        return true;
    }

    private bool SyncWritten()
    {
        if (!storage.IsFormed)
            return true;
        storage.Log.Sync();
        syncedSequence = writtenSequence;
        if (installed is not { } mark)
            return true;
        installed = null;
        storage.Marked(mark.Index, mark.Before, reset: true, mark.Bytes);
        return true;
    }

    private bool BackgroundStep()
    {
        if (storage.IsFormed || installing.Problem is not null || monitor.Room.IsFull)
            CheckRoom();
        if (!storage.IsFormed)
            return false;
        SnapshotData? wanted;
        bool load;
        lock (gate)
        {
            wanted = snapshotToSave;
            load = loadAsked;
            loadAsked = false;
        }

        if (load || reader is not null)
        {
            LoadStep();
            return true;
        }

        if (wanted is not null)
        {
            SaveStep(wanted);
            return true;
        }

        return storage.Log.Background(hasRoom: monitor.Room.Problem is null);
    }

    private void SaveStep(SnapshotData snapshot)
    {
        ulong index = snapshot.Meta.Index;
        ulong before = storage.Log.MarkIndex;
        if (index <= before)
        {
            // A received snapshot is newer than this one.
            writer?.Abort();
        }
        else if (writer is null && !snapshot.EncodeStep())
        {
            return;
        }
        else
        {
            bool isWhole;
            try
            {
                writer ??= storage.Snapshots.Begin(snapshot);
                isWhole = writer.Step();
            }
            catch (Exception e) when (RetryPause.MayPass(e))
            {
                RefuseSnapshot(e);
                return;
            }

            if (!isWhole)
                return;
            if (!storage.Log.TryAppendMark(index, snapshot.Meta.Term, reset: false))
            {
                RefuseSnapshot(storage.Log.Problem!);
                return;
            }

            storage.Log.Write();
            storage.Log.Sync();
            snapshotRefusal = null;
            storage.Marked(index, before, reset: false, snapshot.LengthBytes);
        }

        writer = null;
        lock (gate)
            snapshotToSave = null;
        events.SnapshotSaved(index);
    }

    /// <summary>
    /// Abandons the snapshot that is being written. The owner tries again later, perhaps with a smaller one.
    /// </summary>
    private void RefuseSnapshot(Exception error)
    {
        writer?.Abort();
        writer = null;
        snapshotRefusal = error;
        lock (gate)
            snapshotToSave = null;
        CheckRoom();
        events.SnapshotRefused(error);
    }

    private void LoadStep()
    {
        SnapshotData? snapshot;
        try
        {
            reader ??= storage.BeginLoadNewest();
            snapshot = reader?.Step();
        }
        catch (Exception e) when (e is StorageException || RetryPause.MayPass(e))
        {
            EndLoad();
            events.SnapshotUnreadable(e);
            return;
        }

        if (snapshot is null && reader is not null)
            return;
        EndLoad();
        events.SnapshotLoaded(snapshot);
    }

    private void EndLoad()
    {
        reader?.Dispose();
        reader = null;
    }

    private void CheckRoom()
    {
        if (monitor.Check(storage.LogProblem ?? installing.Problem ?? snapshotRefusal))
            events.RoomChanged(monitor.Room);
    }
}
