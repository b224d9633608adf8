using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Node;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>Derives a queue's indexes of recurring and of failing jobs from its records, once.</summary>
/// <remarks>
/// <para>Queues that 8f85121c has written lack these entries, or have stale ones. The key
/// <see cref="QueueKeys.Migrated"/> holds the id from which the jobs are yet to be checked, and is empty at the end. So
/// any node continues where another has stopped, and several may work at once.</para>
/// <para>Jobs may change meanwhile. A writer keeps a right entry right, and a repair compares the job's record.</para>
/// </remarks>
[OnLoop]
internal sealed class IndexMigration(QueueStore queue)
{
    private const int RepairsAtOnce = 100;

    /// <summary>It shrinks if the records are too large for a response.</summary>
    private int recordsPerPage = 1_000;

    private QueueKeys Keys => queue.Keys;

    public static bool IsDone(KeyValue? marker) => marker is { Value.IsEmpty: true };

    /// <summary>Migrates the next page of jobs, and returns whether more may remain.</summary>
    public async ValueTask<bool> StepAsync()
    {
        TransactionResult read = await queue.ReadAsync(Operation.Get(Keys.Queue), Operation.Get(Keys.Migrated));
        KeyValue? marker = read.Results[1].First;
        if (read.Results[0].First is null || IsDone(marker))
            return false;

        byte[] from = marker?.Value.ToArray() ?? [];
        StorePage page = await StorePage.ReadAsync(queue.Store, RangeOf(Keys.Jobs, from, []), recordsPerPage);
        recordsPerPage = page.Limit;
        byte[] next = page.Rest is null ? [] : page.Rest.Value.Start.Span[Keys.Jobs.Length..].ToArray();

        StoredJob[] jobs = [.. page.Items.Select(Keys.ReadJob).OfType<StoredJob>()];
        HashSet<string> wrong = new(StringComparer.Ordinal);
        foreach (StoreKey index in (StoreKey[])[Keys.Recurring, Keys.Failing])
            wrong.UnionWith(await FindWrongAsync(index, RangeOf(index, from, next), jobs));
        foreach (string[] some in wrong.Chunk(RepairsAtOnce))
        {
            List<ValueTask> repairs = [.. some.Select(RepairAsync)];
            foreach (ValueTask repair in repairs)
                await repair;
        }

        // If another node has been faster, its progress stays.
        Compare isUnchanged = Compare.ModIs(Keys.Migrated, marker?.ModRevision ?? 0);
        await queue.Store.CommitAsync(new Transaction([isUnchanged], [Operation.Put(Keys.Migrated, next)], []));
        return true;
    }

    /// <summary>Returns the keys of the ids from one to before the next, or to the end if that is empty.</summary>
    private static KeyRange RangeOf(StoreKey prefix, byte[] from, byte[] next) =>
        KeyRange.Between(prefix.Append(from), next.Length == 0 ? KeyRange.Prefix(prefix).End : prefix.Append(next));

    /// <summary>Returns the ids for which a part of an index lacks an entry, or has one too many.</summary>
    private async ValueTask<HashSet<string>> FindWrongAsync(StoreKey index, KeyRange part, StoredJob[] jobs)
    {
        (List<KeyValue> entries, _) = await queue.Store.ScanAsync(part);
        HashSet<string> ids = new(entries.Select(QueueKeys.IdOf), StringComparer.Ordinal);
        ids.SymmetricExceptWith(jobs.Where(job => BelongsIn(index, job)).Select(static job => job.Id));
        return ids;
    }

    private bool BelongsIn(StoreKey index, StoredJob? job) =>
        job?.Recurrence is not null && Keys.EntriesOf(job).Contains(index.Append(job.Id));

    private async ValueTask RepairAsync(string id)
    {
        while (true)
        {
            (StoredJob? job, long revision) = (await queue.ReadJobsAsync([id]))[0];
            Operation[] entries = [Write(Keys.Recurring, job), Write(Keys.Failing, job)];
            Transaction repair = new([Compare.ModIs(Keys.Job(id), revision)], entries, []);
            if ((await queue.Store.CommitAsync(repair)).Succeeded)
                return;
        }

        Operation Write(StoreKey index, StoredJob? job) =>
            BelongsIn(index, job)
                ? Operation.Put(index.Append(id), QueueKeys.EntryValueOf(job!))
                : Operation.Delete(index.Append(id));
    }
}
