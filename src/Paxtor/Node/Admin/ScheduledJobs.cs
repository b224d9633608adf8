using System.Collections.Concurrent;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>See <see cref="IScheduledJobs"/>. Calls wait until the node has started.</summary>
internal sealed class ScheduledJobs : IScheduledJobs
{
    private const int PageKeys = 200;

    private readonly PaxtorNode node;
    private readonly string user;

    /// <summary>
    /// The jobs that this node registers. They exist for it even before their first leader records them.
    /// </summary>
    private readonly ConcurrentDictionary<LockKey, Schedule> registered;

    public ScheduledJobs(PaxtorNode node)
        : this(node, "The application", []) { }

    private ScheduledJobs(PaxtorNode node, string user, ConcurrentDictionary<LockKey, Schedule> registered)
    {
        this.node = node;
        this.user = user;
        this.registered = registered;
    }

    /// <summary>Returns the same jobs, with the name of a user in the audit entries of changes.</summary>
    public IScheduledJobs As(string name) => new ScheduledJobs(node, name, registered);

    public void Register(LockKey key, Schedule schedule) => registered[key] = schedule;

    public Task<IReadOnlyList<ScheduledJobInfo>> ListAsync(CancellationToken cancellationToken = default) =>
        ListAsync(null, cancellationToken);

    /// <summary>See <see cref="IScheduledJobs.ListAsync"/>.</summary>
    /// <param name="skipped">Learns which records cannot be read. Null to log them.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public async Task<IReadOnlyList<ScheduledJobInfo>> ListAsync(
        IForeignRecords? skipped,
        CancellationToken cancellationToken
    )
    {
        await node.WhenStartedAsync(cancellationToken).ConfigureAwait(false);
        skipped ??= node.NameService.ForeignRecords;
        // Read before the runs and their owners, which then tell how an attempt in the history has ended since.
        Dictionary<StoreKey, JobRecord?> records = await node.OnStoreAsync(store => ReadRecordsAsync(store, skipped))
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        Dictionary<LockKey, (Schedule Schedule, RunRecord? Run, string? Leader)> found = [];
        foreach ((LockKey key, Schedule schedule) in registered)
            found[key] = (schedule, null, null);
        await foreach (
            StateInfo state in node.Admin.States.ListSingletonsAsync(skipped, cancellationToken).ConfigureAwait(false)
        )
        {
            if (state.Run is { } run)
                found[state.Address.Key] = (run.Schedule, run, state.Owner?.Node);
        }

        List<ScheduledJobInfo> jobs = [];
        foreach ((LockKey key, (Schedule schedule, RunRecord? run, string? leader)) in found)
        {
            if (records.GetValueOrDefault(JobKeys.Record(key), new JobRecord()) is { } job)
                jobs.Add(ScheduledJobInfo.Of(key, schedule, run, job, leader));
        }

        return [.. jobs.OrderBy(static j => j.Key.ToString(), StringComparer.Ordinal)];
    }

    public async Task<ScheduledJobInfo> GetAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        (StoredScheduledJob stored, Schedule schedule) = await FindAsync(key, cancellationToken).ConfigureAwait(false);
        return ScheduledJobInfo.Of(key, schedule, stored.Run, stored.Job, stored.Leader);
    }

    public Task<DateTimeOffset> RunNowAsync(LockKey key, CancellationToken cancellationToken = default) =>
        ChangeAsync(key, "request a run of", JobOrders.RunNowAsync, cancellationToken);

    public Task PauseAsync(LockKey key, CancellationToken cancellationToken = default) =>
        ChangeAsync(key, "pause", JobOrders.PauseAsync, cancellationToken);

    public Task ResumeAsync(LockKey key, CancellationToken cancellationToken = default) =>
        ChangeAsync(key, "resume", JobOrders.ResumeAsync, cancellationToken);

    public async Task<bool> CancelAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        ScheduledJobInfo job = await GetAsync(key, cancellationToken).ConfigureAwait(false);
        return await CancelAsync(key, job.RunningDue ?? default, cancellationToken).ConfigureAwait(false);
    }

    public Task<bool> CancelAsync(LockKey key, DateTimeOffset due, CancellationToken cancellationToken = default) =>
        ChangeAsync(
            key,
            due == default ? "attempt to cancel a run of" : $"cancel the run for {due:u} of",
            (store, job) => JobOrders.CancelAsync(store, job, due),
            cancellationToken
        );

    private async Task<(StoredScheduledJob Stored, Schedule Schedule)> FindAsync(
        LockKey key,
        CancellationToken cancellationToken
    )
    {
        key.ThrowIfDefault();
        await node.WhenStartedAsync(cancellationToken).ConfigureAwait(false);
        StoredScheduledJob stored = await node.OnStoreAsync(store => JobOrders.ReadAsync(store, key))
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        return (stored.Run?.Schedule ?? registered.GetValueOrDefault(key)) is { } schedule
            ? (stored, schedule)
            : throw new ScheduledJobNotFoundException(
                $"There is no scheduled job {key}. A job exists once a node has started that passes its key and a "
                    + "schedule to AddClusterSingleton. To list the jobs: paxtor jobs"
            );
    }

    private async Task<T> ChangeAsync<T>(
        LockKey key,
        string verb,
        [OnLoop] Func<ICoordinationStore, LockKey, ValueTask<T>> order,
        CancellationToken cancellationToken
    )
    {
        await FindAsync(key, cancellationToken).ConfigureAwait(false);
        OperatorAudit audit = node.Admin.Audit(user);
        string change = $"{verb} the job {key}";
        // PostgreSQL and etcd would not check this.
        if (KeyAccess.Refuse(node.LockService!.Access, node.Name, key) is { } denied)
            await audit.DenyAsync(change, denied, cancellationToken).ConfigureAwait(false);
        Task<T> OrderAsync() => node.OnStoreAsync(store => order(store, key)).WaitAsync(cancellationToken);
        return await audit.RunOnKeyAsync(change, key, OrderAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the record of each job; null for one that cannot be read.</summary>
    [OnLoop]
    private static async ValueTask<Dictionary<StoreKey, JobRecord?>> ReadRecordsAsync(
        ICoordinationStore store,
        IForeignRecords skipped
    )
    {
        Dictionary<StoreKey, JobRecord?> records = [];
        KeyRange all = KeyRange.Prefix(JobKeys.Records);
        foreach (KeyValue item in (await store.ScanAsync(all, limit: PageKeys)).Items)
        {
            try
            {
                records[item.Key] = JobRecordFormat.Decode(item);
            }
            catch (ForeignValueException e)
            {
                records[item.Key] = null;
                skipped.PassedOver(item.Key, e.InnerException!.Message);
            }
        }

        return records;
    }
}
