using Microsoft.Extensions.Logging;
using Paxtor.Quorum.Telemetry;

namespace Paxtor.Quorum.Storage;

/// <summary>The log worker of a real node. Its thread runs <see cref="LogWorkerSteps"/>.</summary>
/// <remarks>
/// All batches that arrive during a sync are written together and share the next sync (group commit). After a failure
/// the thread reports <see cref="ILogWorkerEvents.Fatal"/>, and does nothing more.
/// </remarks>
internal sealed class LogThread : ILogWorker
{
    private const int ConfirmAfterMilliseconds = 1000;

    /// <summary>
    /// The time between the loss of a file and the end of the node, in which nothing is acknowledged. A program may
    /// delete the directory just before it stops its node, and a network file system may miss a file for a moment.
    /// </summary>
    private static readonly TimeSpan LossGrace = TimeSpan.FromSeconds(3);

    private readonly VoterStorage storage;
    private readonly LogWorkerSteps steps;
    private readonly ILogWorkerEvents events;
    private readonly Thread thread;

    /// <summary>
    /// Wakes the thread. Never disposed, because the loop may still add work when the thread has ended.
    /// </summary>
    private readonly AutoResetEvent woken = new(initialState: false);
    private readonly ManualResetEventSlim leaving = new();
    private volatile bool stopping;
    private ILogger? lossLogger;
    private long allCheckedAt;

    /// <summary>Starts the thread.</summary>
    public LogThread(VoterStorage storage, ILogWorkerEvents events, ILogger? logger = null)
    {
        (this.storage, this.events, lossLogger) = (storage, events, logger);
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

    /// <summary>Records that the node has begun to stop, so deleted files no longer end it. Thread-safe.</summary>
    public void BeginStop() => leaving.Set();

    /// <summary>
    /// Writes the queued batches, unless the disk has failed, and ends the thread. Does not dispose the storage. Do not
    /// call it from an event.
    /// </summary>
    public void Dispose()
    {
        BeginStop();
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
            if (steps.Write())
            {
                steps.Sync();
                RequireFiles();
                steps.Complete();
                steps.BackgroundIfDue();
                continue;
            }

            if (isLast)
                return;
            if (steps.HasRetry)
                RequireFiles(all: !storage.IsFormed); // before the failure is reported as a full disk
            if (steps.Background())
                continue;

            // At most about a second, because writes that a full disk refused must be repeated.
            if (!woken.WaitOne(ConfirmAfterMilliseconds))
            {
                RequireFiles();
                steps.Confirm();
            }
        }
    }

    /// <summary>Throws if files are gone. Writes to a deleted file succeed, but no restart would find them.</summary>
    private void RequireFiles(bool all = false)
    {
        all |= TimeProvider.System.GetElapsedTime(allCheckedAt).TotalMilliseconds >= ConfirmAfterMilliseconds;
        if (all)
            allCheckedAt = TimeProvider.System.GetTimestamp();
        if (storage.FindLost(all) is not { } name || (!leaving.Wait(LossGrace) && storage.FindLost(all) is null))
            return;
        if (!leaving.IsSet)
            throw new IOException(
                $"The data directory {storage.Directory}, or its file {name}, was deleted, moved or replaced while "
                    + "this voter was running. If it was moved, move it back. Otherwise start the voter with an empty "
                    + "directory and run 'paxtor quorum replace', or restore a backup if it is the only voter."
            );
        if (Interlocked.Exchange(ref lossLogger, null) is { } once)
            VoterLogMessages.FileLost(once, name, storage.Directory);
    }
}
