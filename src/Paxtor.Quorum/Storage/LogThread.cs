using Paxtor.Quorum.Voter;

namespace Paxtor.Quorum.Storage;

/// <summary>The log worker of a real node. Its thread runs <see cref="LogWorkerSteps"/>.</summary>
/// <remarks>
/// All batches that arrive during a sync are written together and share the next sync (group commit). After a failure
/// the thread reports <see cref="ILogWorkerEvents.Fatal"/>, and does nothing more.
/// </remarks>
internal sealed class LogThread : ILogWorker
{
    private const int ConfirmAfterMilliseconds = 1000;

    private readonly LogWorkerSteps steps;
    private readonly ILogWorkerEvents events;
    private readonly Thread thread;

    /// <summary>
    /// Wakes the thread. Never disposed, because the loop may still add work when the thread has ended.
    /// </summary>
    private readonly AutoResetEvent woken = new(initialState: false);
    private volatile bool stopping;

    /// <summary>Starts the thread.</summary>
    public LogThread(VoterStorage storage, ILogWorkerEvents events)
    {
        this.events = events;
        steps = new LogWorkerSteps(storage, events) { Wake = () => woken.Set() };
        thread = new Thread(Run) { IsBackground = true, Name = "paxtor log" };
        thread.Start();
    }

    /// <inheritdoc/>
    public void Enqueue(in PersistBatch batch) => steps.Enqueue(batch);

    /// <inheritdoc/>
    public void SaveSnapshot(SnapshotData snapshot) => steps.SaveSnapshot(snapshot);

    /// <inheritdoc/>
    public void LoadSnapshot() => steps.LoadSnapshot();

    /// <inheritdoc/>
    public void SaveIdentity(StoredIdentity identity) => steps.SaveIdentity(identity);

    /// <summary>
    /// Writes the queued batches, unless the disk has failed, and ends the thread. Does not dispose the storage. Do not
    /// call it from an event.
    /// </summary>
    public void Dispose()
    {
        stopping = true;
        woken.Set();
        thread.Join();
    }

    private void Run()
    {
        try
        {
            RunUntilStopped();
            steps.Close();
        }
#pragma warning disable CA1031 // Reported to the owner, which ends the node.
        catch (Exception e)
#pragma warning restore CA1031
        {
            events.Fatal(e);
        }
    }

    private void RunUntilStopped()
    {
        while (true)
        {
            // What was queued before the stop is written first.
            bool isLast = stopping;

            // With direct I/O, a slow disk takes its time in the write.
            long begun = TimeProvider.System.GetTimestamp();
            if (steps.Write())
            {
                steps.Sync();
                QuorumMetrics.SyncDuration.Record(TimeProvider.System.GetElapsedTime(begun).TotalSeconds);
                steps.Complete();
                steps.BackgroundIfDue();
                continue;
            }

            if (isLast)
                return;
            if (steps.Background())
                continue;

            // At most about a second, because writes that a full disk refused must be repeated.
            if (!woken.WaitOne(ConfirmAfterMilliseconds))
                steps.Confirm();
        }
    }
}
