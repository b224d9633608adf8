using Paxtor.Coordination;

namespace Paxtor.JobQueues;

/// <summary>Makes the queues of a backup from their jobs' records. Jobs that were running are ready again.</summary>
/// <remarks>
/// The stored indexes are not used: the queue may not be migrated yet, and a cluster that was restored from a backup of
/// 3de42c50's command has none at all.
/// </remarks>
internal static class QueueBackup
{
    /// <summary>Returns all given records, with the indexes, gates and counts of the jobs among them.</summary>
    public static List<KeyValue> Complete(IEnumerable<KeyValue> records, long revision)
    {
        List<KeyValue> result = [];
        foreach (IGrouping<string?, KeyValue> queue in records.GroupBy(static r => QueueKeys.ReadName(r.Key.Span)))
        {
            if (queue.Key is null)
            {
                result.AddRange(queue);
                continue;
            }

            QueueKeys keys = new(queue.Key);
            List<StoredJob> jobs = [];
            foreach (KeyValue record in queue)
            {
                StoredJob? job = keys.ReadJob(record);
                if (job is null)
                    result.Add(record);
                else
                    jobs.Add(job);
            }

            foreach ((StoreKey key, byte[] value) in Rebuild(keys, jobs))
                result.Add(new KeyValue(key, value, revision, revision, 1, LeaseId.None));
        }

        return result;
    }

    private static IEnumerable<(StoreKey Key, byte[] Value)> Rebuild(QueueKeys keys, List<StoredJob> jobs)
    {
        QueueCounts counts = default;
        Dictionary<string, int> admitted = new(StringComparer.Ordinal);
        HashSet<string> keysWithTurn = new(StringComparer.Ordinal);
        int stopping = 0;
        foreach (StoredJob read in jobs.OrderBy(static job => (job.Place, job.Order)))
        {
            StoredJob job = read;
            if (job.Stop != JobStop.None || job.Successor is not null)
            {
                // No session has this lease, so the first worker ends the attempt as it would after a crash.
                stopping++;
                job = job with { Lease = 0, Worker = stopping };
            }
            else
            {
                job = Requeue(job, keysWithTurn);
            }

            if (job.IsAdmitted)
                admitted[job.Key] = admitted.GetValueOrDefault(job.Key) + 1;
            counts += QueueCounts.Of(job);
            yield return (keys.Job(job.Id), job.Encode());
            foreach (StoreKey entry in keys.EntriesOf(job))
                yield return (entry, QueueKeys.EntryValueOf(job));
        }

        foreach ((string key, int count) in admitted)
            yield return (keys.Admitted(key), new AdmittedCountProto(count, 1).ToArray());
        yield return (keys.Counts.Append(QueueKeys.Number(0)), counts.Encode());
        yield return (keys.Migrated, []);
    }

    /// <summary>
    /// Admits only the first job of each key; its worker admits more. With a limit of one, records of different moments
    /// may show two consecutive jobs running, or neither.
    /// </summary>
    private static StoredJob Requeue(StoredJob job, HashSet<string> keysWithTurn)
    {
        if (job.Stage == JobStage.Running)
            job = job with { Stage = JobStage.Ready, Attempts = job.Attempts - 1, Lease = 0, Worker = 0 };
        if (!job.IsAdmitted && job.Stage != JobStage.Blocked)
            return job;
        bool isFirst = keysWithTurn.Add(job.Key);
        if (!isFirst)
            return job with { Stage = JobStage.Blocked, IsAdmitted = false };
        return job.IsAdmitted ? job : job with { Stage = JobStage.Ready, IsAdmitted = true };
    }
}
