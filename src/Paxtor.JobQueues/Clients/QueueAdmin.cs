using System.Runtime.CompilerServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Node;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <inheritdoc cref="IJobQueues"/>
internal sealed class QueueAdmin(NodeQueues queues) : IJobQueues
{
    private const int PageSize = 100;

    public async Task<IReadOnlyList<JobQueueInfo>> ListAsync(CancellationToken cancellationToken = default)
    {
        IEnumerable<string> names = await ListNamesAsync(cancellationToken).ConfigureAwait(false);
        JobQueueInfo?[] all = await Task.WhenAll(names.Select(name => GetAsync(name, cancellationToken)))
            .ConfigureAwait(false);
        return [.. all.OfType<JobQueueInfo>()];
    }

    public async Task<IEnumerable<string>> ListNamesAsync(CancellationToken cancellationToken)
    {
        (List<KeyValue> records, _) = await queues
            .RunAsync(static node => node.Store.ScanAsync(KeyRange.Prefix(QueueKeys.AllQueues)), cancellationToken)
            .ConfigureAwait(false);
        return records.Select(static r => QueueKeys.ReadName(r.Key.Span)).OfType<string>();
    }

    public Task<JobQueueInfo?> GetAsync(string queue, CancellationToken cancellationToken = default) =>
        queues.ReadAsync(queue, store => ReadInfoAsync(store, cancellationToken), cancellationToken);

    public async IAsyncEnumerable<QueuedJob> ListJobsAsync(
        string queue,
        QueuedJobState state,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        NodeQueues.CheckName(queue);
        JobStage stage = QueuedJob.StageOf(state);
        StoreKey index = new QueueKeys(queue).Index(stage);
        await foreach (StoredJob job in ReadIndexAsync(queue, index, cancellationToken).ConfigureAwait(false))
        {
            if (job.Stage == stage)
                yield return QueuedJob.Of(job);
        }
    }

    public async IAsyncEnumerable<QueuedJob> ListFailingJobsAsync(
        string queue,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        StoreKey index = await queues.ReadAsync(queue, MigrateAsync, cancellationToken).ConfigureAwait(false);
        await foreach (StoredJob job in ReadIndexAsync(queue, index, cancellationToken).ConfigureAwait(false))
        {
            if (job.IsFailing)
                yield return QueuedJob.Of(job);
        }

        [OnLoop]
        async ValueTask<StoreKey> MigrateAsync(QueueStore store)
        {
            await queues.MigrateAsync(store, cancellationToken);
            return store.Keys.Failing;
        }
    }

    public async Task<QueuedJob?> GetJobAsync(string queue, string id, CancellationToken cancellationToken = default)
    {
        NewJob.CheckText(id, "id", nameof(id));
        JobVersion[] read = await queues
            .ReadAsync(queue, store => store.ReadJobsAsync([id]), cancellationToken)
            .ConfigureAwait(false);
        StoredJob? job = read[0].Job;
        return job is null ? null : QueuedJob.Of(job);
    }

    public Task<bool> RetryAsync(string queue, string id, CancellationToken cancellationToken = default) =>
        ChangeAsync(queue, id, JobTransitions.Retry, cancellationToken);

    public Task<bool> CancelAsync(string queue, string id, CancellationToken cancellationToken = default) =>
        ChangeAsync(queue, id, JobTransitions.Cancel, cancellationToken);

    public Task<bool> DeleteAsync(string queue, string id, CancellationToken cancellationToken = default) =>
        ChangeAsync(queue, id, static (job, _) => JobTransitions.Delete(job), cancellationToken);

    public Task PauseAsync(string queue, CancellationToken cancellationToken = default) =>
        queues.ChangeAsync(queue, static client => client.SetPausedAsync(isPaused: true), cancellationToken);

    public Task ResumeAsync(string queue, CancellationToken cancellationToken = default) =>
        queues.ChangeAsync(queue, static client => client.SetPausedAsync(isPaused: false), cancellationToken);

    [OnLoop]
    private async ValueTask<JobQueueInfo?> ReadInfoAsync(QueueStore queue, CancellationToken cancellationToken)
    {
        QueueSummary summary = await QueueSummary.ReadAsync(queue);
        if (summary.NeedsMigration)
        {
            await queues.MigrateAsync(queue, cancellationToken);
            summary = await QueueSummary.ReadAsync(queue);
        }

        return queue.Head.Revision == 0 ? null : summary.Info;
    }

    [OnLoop]
    private static async ValueTask<(JobVersion[] Jobs, KeyRange? Remainder)> ReadPageAsync(
        QueueStore queue,
        KeyRange range
    )
    {
        StorePage page = await StorePage.ReadAsync(queue.Store, range, PageSize);
        return (await queue.ReadJobsAsync([.. page.Items.Select(QueueKeys.IdOf)]), page.Rest);
    }

    /// <summary>Reads the jobs of an index, which may have changed since their entries were read.</summary>
    private async IAsyncEnumerable<StoredJob> ReadIndexAsync(
        string queue,
        StoreKey index,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        KeyRange? rest = KeyRange.Prefix(index);
        while (rest is not null)
        {
            KeyRange range = rest.Value;
            (JobVersion[] jobs, rest) = await queues
                .ReadAsync(queue, store => ReadPageAsync(store, range), cancellationToken)
                .ConfigureAwait(false);
            foreach (StoredJob job in jobs.Select(static version => version.Job).OfType<StoredJob>())
                yield return job;
        }
    }

    private Task<bool> ChangeAsync(
        string queue,
        string id,
        Func<StoredJob?, Moment, StoredJob?> transition,
        CancellationToken cancellationToken
    )
    {
        NewJob.CheckText(id, "id", nameof(id));
        return queues.ChangeAsync(
            queue,
            client => client.ChangeAsync(id, transition, cancellationToken),
            cancellationToken
        );
    }
}
