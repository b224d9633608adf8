using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>Finds the running jobs whose sessions have ended.</summary>
[OnLoop]
internal static class OrphanSearch
{
    private const int PageSize = 250;

    /// <summary>Returns the index entries of the jobs that were orphans at the revision of a summary.</summary>
    public static async ValueTask<KeyValue[]> RunAsync(QueueStore queue, QueueSummary summary)
    {
        if (summary.Info.Running == 0)
            return [];

        // A store that keeps old versions has a dead entry for each job that a live session has run. Others read the
        // whole index faster than one range for each node.
        bool skipsLiveSessions = queue.Store.Limits.RewritesPerKey is not null;
        List<KeyRange> ranges = Gaps(queue.Keys, skipsLiveSessions ? summary.Workers : []);
        List<KeyValue> entries = [];
        while (ranges.Count > 0)
        {
            IEnumerable<Operation> gets = ranges.Select(static range => QueueStore.First(range, PageSize));
            var pages = await queue.ReadEachAsync(gets);
            List<KeyRange> rests = [];
            foreach ((KeyRange range, (KeyValue[] page, _)) in ranges.Zip(pages))
            {
                entries.AddRange(page);
                if (page.Length == PageSize)
                    rests.Add(KeyRange.Between(page[^1].Key.Append([0]), range.End));
            }

            ranges = rests;
        }

        return [.. entries.Where(IsOrphan)];

        // No claim precedes its worker's key, which lasts as long as the session. An entry that is newer than the
        // summary may belong to a session that has begun since.
        bool IsOrphan(KeyValue entry) =>
            entry.ModRevision <= summary.Revision
            && !summary.Workers.Contains(queue.Keys.NumberOf(entry, JobStage.Running));
    }

    /// <summary>Returns the parts of the index between the entries of some sessions, which are in key order.</summary>
    private static List<KeyRange> Gaps(QueueKeys keys, long[] leases)
    {
        KeyRange index = KeyRange.Prefix(keys.Index(JobStage.Running));
        List<KeyRange> gaps = [];
        StoreKey start = index.Start;
        foreach (long lease in leases)
        {
            KeyRange ofSession = KeyRange.Prefix(keys.Index(JobStage.Running, lease));
            if (start < ofSession.Start)
                gaps.Add(KeyRange.Between(start, ofSession.Start));
            start = ofSession.End;
        }

        gaps.Add(KeyRange.Between(start, index.End));
        return gaps;
    }
}
