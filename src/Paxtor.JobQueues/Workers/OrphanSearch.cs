using Paxtor.Coordination;
using Paxtor.Node;

namespace Paxtor.JobQueues;

/// <summary>Finds the running jobs whose sessions have ended. On the loop.</summary>
internal static class OrphanSearch
{
    /// <summary>Returns the index entries of the jobs that were orphans at the revision of a summary.</summary>
    public static async ValueTask<KeyValue[]> RunAsync(QueueStore queue, QueueSummary summary)
    {
        if (summary.Info.Running == 0)
            return [];
        List<KeyValue> entries = [];
        foreach (KeyRange range in await FindRangesAsync(queue, summary.Workers).ConfigureAwait(false))
        {
            (List<KeyValue> found, _) = await queue.Store.ScanAsync(range).ConfigureAwait(false);
            entries.AddRange(found);
        }

        return [.. entries.Where(IsOrphan)];

        // No claim precedes its worker's key, which lasts as long as the session. An entry that is newer than the
        // summary may belong to a session that has begun since.
        bool IsOrphan(KeyValue entry) =>
            entry.ModRevision <= summary.Revision
            && !summary.Workers.Contains(queue.Keys.NumberOf(entry, JobStage.Running));
    }

    /// <summary>Returns the parts of the index that may hold orphans.</summary>
    /// <remarks>
    /// A store that keeps old versions has a dead entry for each job that a live session has run. So it reads only
    /// between the entries of those sessions.
    /// </remarks>
    private static async ValueTask<IEnumerable<KeyRange>> FindRangesAsync(QueueStore queue, long[] liveSessions)
    {
        KeyRange index = KeyRange.Prefix(queue.Keys.Index(JobStage.Running));
        if (queue.Store.Limits.RewritesPerKey is null)
            return [index];

        List<KeyRange> gaps = [];
        StoreKey start = index.Start;
        foreach (long lease in liveSessions)
        {
            KeyRange ofSession = KeyRange.Prefix(queue.Keys.Index(JobStage.Running, lease));
            if (start < ofSession.Start)
                gaps.Add(KeyRange.Between(start, ofSession.Start));
            start = ofSession.End;
        }

        gaps.Add(KeyRange.Between(start, index.End));
        var firsts = await queue
            .ReadEachAsync(gaps.Select(static gap => QueueStore.First(gap, 1)))
            .ConfigureAwait(false);
        return gaps.SelectMany((gap, i) => firsts[i].Items.Select(first => KeyRange.Between(first.Key, gap.End)));
    }
}
