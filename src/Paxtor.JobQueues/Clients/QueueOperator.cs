using Paxtor.Coordination;

namespace Paxtor.JobQueues;

/// <summary>Changes a queue for a user of the command or the dashboard, and records that in the audit log.</summary>
/// <param name="node">The node.</param>
/// <param name="queue">The queue as it was read. A mistyped name would create one.</param>
/// <param name="user">The name of the user.</param>
internal sealed class QueueOperator(PaxtorNode node, JobQueueInfo queue, string user)
{
    /// <summary>The number of changes that are requested at once, so that they share commits.</summary>
    private const int BatchSize = 100;

    private readonly IJobQueues queues = node.GetJobQueues();

    public Task<bool> RetryAsync(string id, CancellationToken stop) =>
        ChangeJobAsync("request a retry of", id, () => queues.RetryAsync(queue.Name, id, stop), stop);

    public Task<bool> CancelAsync(string id, CancellationToken stop) =>
        ChangeJobAsync("cancel", id, () => queues.CancelAsync(queue.Name, id, stop), stop);

    public Task<bool> DeleteAsync(string id, CancellationToken stop) =>
        ChangeJobAsync("delete", id, () => queues.DeleteAsync(queue.Name, id, stop), stop);

    /// <summary>Returns the number of jobs that were retried.</summary>
    public Task<int> RetryFailedAsync(CancellationToken stop) =>
        AuditAsync(
            "request a retry of the failed jobs in",
            () => ChangeFailedAsync(JobTransitions.RetryUnlessCancelled, stop),
            stop
        );

    /// <summary>Returns the number of jobs that were deleted.</summary>
    public Task<int> DeleteFailedAsync(CancellationToken stop) =>
        AuditAsync("delete the failed jobs in", () => ChangeFailedAsync(static (_, _) => null, stop), stop);

    /// <summary>Selects the jobs that exist now, so that none that arrives during a prompt is deleted.</summary>
    public async Task<JobSelection> SelectAsync(IEnumerable<QueuedJobState> states, string? key, CancellationToken stop)
    {
        if (key is not null)
            NewJob.CheckText(key, "key", nameof(key));
        QueuedJobState[] distinct = [.. states.Distinct().OrderBy(QueuedJob.StageOf)];
        TransactionResult read = await NodeQueues
            .Of(node)
            .ReadAsync(queue.Name, static store => store.ReadAsync(Operation.Get(store.Keys.Queue)), stop)
            .ConfigureAwait(false);
        return new JobSelection(distinct, key, read.Revision, node.Time.GetUtcNow().ToUnixTimeMilliseconds());
    }

    /// <summary>Deletes the selected jobs, except recurring ones.</summary>
    public Task<DeletedJobs> DeleteAllAsync(JobSelection selection, CancellationToken stop)
    {
        return AuditAsync($"delete the {selection.Describe()} in", DeleteAsync, stop);

        Task<DeletedJobs> DeleteAsync() =>
            NodeQueues.Of(node).ChangeAsync(queue.Name, c => new JobDeletion(c, selection, stop).RunAsync(), stop);
    }

    public Task SetPausedAsync(bool isPaused, CancellationToken stop)
    {
        return AuditAsync(isPaused ? "pause" : "resume", SetAsync, stop);

        async Task<bool> SetAsync()
        {
            Task change = isPaused ? queues.PauseAsync(queue.Name, stop) : queues.ResumeAsync(queue.Name, stop);
            await change.ConfigureAwait(false);
            return true;
        }
    }

    private Task<bool> ChangeJobAsync(string verb, string id, Func<Task<bool>> make, CancellationToken stop)
    {
        NewJob.CheckText(id, "id", nameof(id));
        // As a key, the id is quoted and escaped, so it cannot pass for the rest of the entry.
        return AuditAsync($"{verb} the job {(LockKey)id} in", make, stop);
    }

    private Task<T> AuditAsync<T>(string change, Func<Task<T>> make, CancellationToken stop) =>
        node.Admin.Audit(user).RunOnKeyAsync($"{change} the queue {queue.Name}", queue.Name, make, stop);

    private async Task<int> ChangeFailedAsync(Func<StoredJob, Moment, StoredJob?> transition, CancellationToken stop)
    {
        // A retried job that fails again joins the end of the list, which would then never end.
        IAsyncEnumerable<QueuedJob> failed = queues
            .ListJobsAsync(queue.Name, QueuedJobState.Failed, stop)
            .Take(int.CreateSaturating(queue.Failed));
        int changed = 0;
        await foreach (QueuedJob[] batch in failed.Chunk(BatchSize).ConfigureAwait(false))
        {
            bool[] results = await Task.WhenAll(batch.Select(ChangeAsync)).ConfigureAwait(false);
            changed += results.Count(static isChanged => isChanged);
        }

        return changed;

        Task<bool> ChangeAsync(QueuedJob job) =>
            NodeQueues.Of(node).ChangeAsync(queue.Name, client => client.ChangeAsync(job.Id, IfFailed, stop), stop);

        // The job may have been retried or replaced since it was listed.
        StoredJob? IfFailed(StoredJob? job, Moment moment) =>
            job?.Stage == JobStage.Failed ? transition(job, moment) : job;
    }
}
