using Paxtor.Coordination;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>Removes the index entries of jobs that are no longer failing, a page at a time. On the loop.</summary>
/// <remarks>A node of 8f85121c leaves the entry behind when it completes, replaces or deletes such a job.</remarks>
internal sealed class FailingIndexRepair(QueueStore queue)
{
    private const int PageSize = 100;

    /// <summary>What follows the last page; null to begin again.</summary>
    private KeyRange? rest;

    public async ValueTask CheckNextPageAsync()
    {
        KeyRange range = rest ?? KeyRange.Prefix(queue.Keys.Failing);
        StorePage page = await StorePage.ReadAsync(queue.Store, range, PageSize).ConfigureAwait(false);
        rest = page.Rest;
        JobVersion[] jobs = await queue.ReadJobsAsync([.. page.Items.Select(QueueKeys.IdOf)]).ConfigureAwait(false);
        foreach ((KeyValue entry, JobVersion version) in page.Items.Zip(jobs))
        {
            if (version.Job?.IsFailing == true)
                continue;
            Compare isUnchanged = Compare.ModIs(queue.Keys.Job(QueueKeys.IdOf(entry)), version.Revision);
            Transaction remove = new([isUnchanged], [Operation.Delete(entry.Key)], []);
            await queue.Store.CommitAsync(remove).ConfigureAwait(false);
        }
    }
}
