using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>Repairs the indexes of recurring and of failing jobs, a page at a time.</summary>
/// <remarks>
/// A node of 8f85121c neither adds nor removes their entries. So a node makes one round through all of the queue's jobs
/// when it first has this task, and another when the last such worker has left.
/// </remarks>
[OnLoop]
internal sealed class IndexRepair(QueueStore queue)
{
    private const int EntriesPerPage = 100;

    // What is yet to be checked in each range; null for nothing.
    private KeyRange? failing;
    private KeyRange? recurring;
    private KeyRange? recordsFromLetters;
    private KeyRange? recordsBeforeLetters;

    private bool needsRound = true;
    private bool hadOlderWorkers;

    /// <summary>It shrinks if the records are too large for a response.</summary>
    private int recordsPerPage = 1_000;

    public void Notice(bool hasOlderWorkers)
    {
        needsRound |= hadOlderWorkers && !hasOlderWorkers;
        hadOlderWorkers = hasOlderWorkers;
    }

    /// <param name="hasFailingEntries">Those are counted for alerts, so they are checked all the time.</param>
    public async ValueTask StepAsync(bool hasFailingEntries)
    {
        try
        {
            await RepairPagesAsync(hasFailingEntries);
        }
        catch (StoreException e)
        {
            queue.Report(e); // Even if it lasts, the node must go on to advance the jobs that are due.
        }
    }

    private async ValueTask RepairPagesAsync(bool hasFailingEntries)
    {
        if (hasFailingEntries)
            failing = await RemoveStaleAsync(failing ?? KeyRange.Prefix(queue.Keys.Failing));

        if (needsRound && (recurring ?? recordsFromLetters ?? recordsBeforeLetters) is null)
        {
            needsRound = false;
            recurring = KeyRange.Prefix(queue.Keys.Recurring);
            // Generated ids begin with a digit, so most recurring jobs are found without reading a backlog first.
            StoreKey letters = queue.Keys.Job("A");
            recordsFromLetters = KeyRange.Between(letters, KeyRange.Prefix(queue.Keys.Jobs).End);
            recordsBeforeLetters = KeyRange.Between(queue.Keys.Jobs, letters);
        }

        if (recurring is not null)
            recurring = await RemoveStaleAsync(recurring.Value);
        if (recordsFromLetters is not null)
            recordsFromLetters = await AddMissingAsync(recordsFromLetters.Value);
        if (recordsBeforeLetters is not null)
            recordsBeforeLetters = await AddMissingAsync(recordsBeforeLetters.Value);
    }

    /// <summary>Checks the first page of an index, and returns the rest.</summary>
    private async ValueTask<KeyRange?> RemoveStaleAsync(KeyRange entries)
    {
        StorePage page = await StorePage.ReadAsync(queue.Store, entries, EntriesPerPage);
        JobVersion[] jobs = await queue.ReadJobsAsync([.. page.Items.Select(QueueKeys.IdOf)]);
        List<Repair> repairs = [];
        foreach ((KeyValue entry, JobVersion version) in page.Items.Zip(jobs))
        {
            if (version.Job is null || !queue.Keys.HintsOf(version.Job).Contains(entry.Key))
                repairs.Add(new Repair(QueueKeys.IdOf(entry), version.Revision, Operation.Delete(entry.Key)));
        }

        await CommitAsync(repairs);
        return page.Rest;
    }

    /// <summary>Checks the first page of the jobs' records, and returns the rest.</summary>
    private async ValueTask<KeyRange?> AddMissingAsync(KeyRange jobs)
    {
        StorePage page = await StorePage.ReadAsync(queue.Store, jobs, recordsPerPage);
        recordsPerPage = page.Limit;
        List<Repair> needed = [];
        foreach (KeyValue record in page.Items)
        {
            StoredJob? job = queue.Keys.ReadJob(record);
            if (job is null)
                continue;
            foreach (StoreKey entry in queue.Keys.HintsOf(job))
                needed.Add(new Repair(job.Id, record.ModRevision, Operation.Put(entry, QueueKeys.EntryValueOf(job))));
        }

        var stored = await queue.ReadEachAsync(needed.Select(static repair => Operation.Get(repair.Change.Range)));
        await CommitAsync(needed.Where((_, i) => stored[i].Items.Length == 0));
        return page.Rest;
    }

    private async ValueTask CommitAsync(IEnumerable<Repair> repairs)
    {
        foreach (Repair[] some in repairs.Chunk(EntriesPerPage))
        {
            List<ValueTask<TransactionResult>> commits = [.. some.Select(Commit)];
            foreach (ValueTask<TransactionResult> commit in commits)
                await commit;
        }

        ValueTask<TransactionResult> Commit(Repair repair)
        {
            Compare isUnchanged = Compare.ModIs(queue.Keys.Job(repair.Id), repair.Revision);
            return queue.Store.CommitAsync(new Transaction([isUnchanged], [repair.Change], []));
        }
    }

    /// <summary>The change of an entry, which is right while the record of its job has a revision.</summary>
    private readonly record struct Repair(string Id, long Revision, Operation Change);
}
