using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>Reads the records of a job, and writes the orders of operators into them.</summary>
[OnLoop]
internal static class JobOrders
{
    /// <summary>How often an order is tried while its outcome is unknown, or others change the record first.</summary>
    private const int MaxTries = 30;

    /// <summary>Reads all records of a job at one moment.</summary>
    /// <exception cref="ForeignValueException">Paxtor did not write one of them.</exception>
    public static async ValueTask<StoredScheduledJob> ReadAsync(ICoordinationStore store, LockKey key)
    {
        StateAddress address = new(key, IsSingleton: true);
        Operation[] reads = [Operation.Get(JobKeys.Record(key)), Operation.Get(address.Record), .. address.ReadOwner];
        if (reads.Any(r => r.Range.Start.Length > store.Limits.MaxKeyBytes))
            return new StoredScheduledJob(null, new JobRecord(), null, null);
        OperationResult[] read = (await store.CommitAsync(Transaction.Of(reads))).Results;
        return new StoredScheduledJob(
            read[0].First,
            JobRecordFormat.Decode(read[0].First),
            read[1].First is { } state ? StateRecord.Decode(state).ReadRun(state.Key) : null,
            address.OwnerIn(read.Skip(2))?.Node
        );
    }

    /// <summary>Requests a manual run.</summary>
    /// <returns>Its due time.</returns>
    public static async ValueTask<DateTimeOffset> RunNowAsync(ICoordinationStore store, LockKey key)
    {
        DateTimeOffset? sent = null;
        JobRecord job = await ChangeAsync(store, key, (stored, now) =>
        {
            // Either the write without a response has committed, or another request has come during this call.
            if (stored.Job.RequestedAt >= sent && stored.Job.Request != ScheduledJobTrigger.Startup)
                return stored.Job;
            JobRecord next = stored.Job.WithRequest(ScheduledJobTrigger.Manual, now, stored.Run);
            sent ??= next.RequestedAt;
            return next;
        });
        return job.RequestedAt!.Value;
    }

    public static ValueTask<JobRecord> PauseAsync(ICoordinationStore store, LockKey key) =>
        ChangeAsync(store, key, static (stored, now) =>
            stored.Job.IsPaused ? stored.Job : stored.Job with { PausedAt = now, ResumedAt = null }
        );

    public static ValueTask<JobRecord> ResumeAsync(ICoordinationStore store, LockKey key) =>
        ChangeAsync(store, key, static (stored, now) =>
            stored.Job.IsPaused ? stored.Job with { ResumedAt = now } : stored.Job
        );

    /// <summary>Cancels the run for a due time.</summary>
    /// <returns>False if it is not in progress.</returns>
    /// <exception cref="ContractException">Its node would ignore the order.</exception>
    public static async ValueTask<bool> CancelAsync(ICoordinationStore store, LockKey key, DateTimeOffset due)
    {
        (bool runs, bool ran) = (false, false);
        JobRecord job = await ChangeAsync(store, key, (stored, _) =>
        {
            runs =
                stored.Run is { } run
                && ScheduledJobInfo.Of(key, run.Schedule, run, stored.Job, stored.Leader).RunningDue == due;
            ran |= runs;
            if (
                runs
                && (
                    stored.Job.Runs is not [{ Outcome: ScheduledJobOutcome.Running } open, ..]
                    || open.Node != stored.Leader
                )
            )
                throw new ContractException(
                    $"The run of the job {key} cannot be cancelled: its node {stored.Leader} cannot save the job's "
                        + "history. To stop the run, pause the job and restart that node."
                );
            return runs ? stored.Job.WithStop(RunStop.Cancelled) : stored.Job;
        });
        // A write without a response may have stopped the run already.
        return runs
            || (
                ran
                && job.WithoutRunning(null).Runs.Any(r => r.Due == due && r.Outcome == ScheduledJobOutcome.Cancelled)
            );
    }

    /// <summary>Changes the record. A late copy of a write does no harm, because it compares the revision.</summary>
    /// <param name="store">The store.</param>
    /// <param name="key">The key of the job.</param>
    /// <param name="change">Makes the next record at a time; the same object when there is nothing left to do.</param>
    /// <exception cref="LimitReachedException">The store is full.</exception>
    private static async ValueTask<JobRecord> ChangeAsync(
        ICoordinationStore store,
        LockKey key,
        Func<StoredScheduledJob, DateTimeOffset, JobRecord> change
    )
    {
        RetryBackoff backoff = new(store.Loop.Random);
        LoopAutoResetEvent timer = new(store.Loop);
        Operation[] signal = [Operation.Put(JobKeys.Signal(key), default)];
        NoQuorumException? rejection = null;
        for (int tries = 0; tries < MaxTries; tries++)
        {
            StoredScheduledJob stored = await ReadAsync(store, key);
            JobRecord next = change(stored, JobRecord.Cut(store.Loop.Time.GetUtcNow()));
            if (ReferenceEquals(next, stored.Job))
                return next;
            if (rejection is not null)
                throw rejection;
            Transaction write = new(
                [Compare.ModIs(JobKeys.Record(key), stored.Item?.ModRevision ?? 0)],
                [Operation.Put(JobKeys.Record(key), next.Encode()), .. signal],
                []
            );
            try
            {
                if ((await store.CommitAsync(write)).Succeeded)
                    return next;
            }
            catch (OutcomeUnknownException e)
            {
                // The next round reads whether it has committed.
                rejection = StoreObstacle.RejectionIn(store, e);
                await timer.WaitAsync(backoff.Next());
            }
            catch (InvalidStoreRequestException e) when (e is not PermissionDeniedException)
            {
                if (signal.Length == 0)
                    throw new LimitReachedException($"The job {key} is unchanged: {e.Message}");
                // A full store still takes a record that does not grow. The owner reads it within a minute.
                signal = [];
            }
        }

        throw new OutcomeUnknownException(
            $"The cluster confirmed none of {MaxTries} attempts to change the job {key}. Read the job to see whether "
                + "the change was made."
        );
    }
}

/// <summary>The records of a job.</summary>
/// <param name="Item">The stored form of <paramref name="Job"/>; null if there is none.</param>
/// <param name="Job">Its record.</param>
/// <param name="Run">Its last scheduled run; null if no node has recorded a schedule.</param>
/// <param name="Leader">The node that owns it.</param>
internal sealed record StoredScheduledJob(KeyValue? Item, JobRecord Job, RunRecord? Run, string? Leader);
