using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>The jobs that an operator deletes at once.</summary>
/// <param name="States">Their states.</param>
/// <param name="Key">Their key; null for all jobs.</param>
/// <param name="Revision">The store's revision when they were selected. Jobs that are enqueued later stay.</param>
/// <param name="Time">Milliseconds since 1970 by then. Only this tells a replacement from a change of state.</param>
internal sealed record JobSelection(IReadOnlyList<QueuedJobState> States, string? Key, long Revision, long Time)
{
    /// <summary>Returns, for example, <c>blocked and ready jobs with the key "acme"</c>.</summary>
    public string Describe()
    {
        string[] words = [.. States.Select(static state => state.ToString().ToLowerInvariant())];
        string states = words.Length == 1 ? words[0] : $"{string.Join(", ", words[..^1])} and {words[^1]}";
        // As a LockKey, the key is quoted and escaped, so it cannot pass for the rest of a message.
        return Key is null ? $"{states} jobs" : $"{states} jobs with the key {(LockKey)Key}";
    }
}

/// <summary>The outcome of deleting a <see cref="JobSelection"/>.</summary>
/// <param name="Count">The jobs that were deleted, including running ones whose handlers have yet to return.</param>
/// <param name="RecurringKept">The recurring jobs that were selected, and keep their schedules.</param>
internal sealed record DeletedJobs(int Count, int RecurringKept);

/// <summary>Deletes the jobs of a selection.</summary>
[OnLoop]
internal sealed class JobDeletion(QueueClient client, JobSelection selection, CancellationToken stop)
{
    private readonly HashSet<string> recurring = new(StringComparer.Ordinal);
    private int deleted;

    private QueueStore Queue => client.Queue;

    public async ValueTask<DeletedJobs> RunAsync()
    {
        // Deleting a key's scheduled or ready job makes a blocked one ready. So blocked jobs go before the ready ones
        // if they are selected, and otherwise the ready ones go first.
        bool keepsBlocked = !selection.States.Contains(QueuedJobState.Blocked);
        IEnumerable<QueuedJobState> states = selection
            .States.OrderByDescending(state => keepsBlocked && state == QueuedJobState.Ready)
            .ThenBy(static state => state);
        foreach (QueuedJobState state in states)
        {
            // Workers take the earliest jobs, and would win each race for those. Backwards, the scan also ends however
            // fast new jobs arrive.
            JobScan scan = new(Queue, new JobCursor((JobStage)state, []), selection.Key, isBackwards: true);
            while (!scan.IsDone)
            {
                stop.ThrowIfCancellationRequested();
                await DeleteAsync(await scan.StepAsync());
            }
        }

        return new DeletedJobs(deleted, recurring.Count);
    }

    /// <summary>A recurring job that has failed has no further due time.</summary>
    private static bool HasSchedule(StoredJob job) =>
        job.Stage != JobStage.Failed && (job.Recurrence ?? job.Successor?.Recurrence) is not null;

    private static long EnqueueTimeOf(StoredJob job) => (job.Successor ?? job).Enqueued;

    private async ValueTask DeleteAsync(List<(KeyValue Entry, StoredJob Job)> found)
    {
        HashSet<string> later = await FindLaterAsync(found);
        List<ValueTask<bool>> changes = [];
        foreach ((_, StoredJob job) in found.Where(one => !later.Contains(one.Job.Id)))
        {
            if (HasSchedule(job))
                recurring.Add(job.Id);
            else
                changes.Add(client.ChangeAsync(job.Id, (now, _) => DeleteIfSelected(now, EnqueueTimeOf(job)), stop));
        }

        foreach (ValueTask<bool> change in changes)
            deleted += await change ? 1 : 0;
    }

    /// <summary>Returns the ids of the jobs that were enqueued or replaced after the selection.</summary>
    private async ValueTask<HashSet<string>> FindLaterAsync(List<(KeyValue Entry, StoredJob Job)> found)
    {
        StoredJob[] changed =
        [
            .. found
                .Where(one => one.Entry.ModRevision > selection.Revision || one.Job.Successor is not null)
                .Select(static one => one.Job),
        ];
        var records = await Queue.ReadEachAsync(changed.Select(job => Operation.Get(Queue.Keys.Job(job.Id))));
        return [.. changed.Where(IsLater).Select(static job => job.Id)];

        bool IsLater(StoredJob job, int index) =>
            records[index].Items.Any(record => record.CreateRevision > selection.Revision)
            || EnqueueTimeOf(job) > selection.Time;
    }

    /// <summary>The job may have been started or replaced since it was read.</summary>
    private StoredJob? DeleteIfSelected(StoredJob? job, long enqueued)
    {
        bool isSelected =
            job is not null
            && EnqueueTimeOf(job) == enqueued
            && selection.States.Contains((QueuedJobState)job.Stage)
            && job.Stop != JobStop.Delete
            && !HasSchedule(job);
        return isSelected ? JobTransitions.Delete(job) : job;
    }
}
