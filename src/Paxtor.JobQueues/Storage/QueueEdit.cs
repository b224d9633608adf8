using Paxtor.Coordination;

namespace Paxtor.JobQueues;

/// <summary>The changes of one commit, and the conditions that what they were computed from still holds.</summary>
internal sealed class QueueEdit(QueueKeys keys, BatchReads reads)
{
    private readonly OrderedDictionary<string, StoredJob?> changed = new(StringComparer.Ordinal);

    public List<Compare> Conditions { get; } = [];

    public List<Operation> Operations { get; } = [];

    /// <summary>The change of the queue's counts.</summary>
    public QueueCounts Growth { get; private set; }

    /// <summary>The changed jobs, as they are stored and as they will be.</summary>
    public IEnumerable<(StoredJob? Before, StoredJob? After)> Changes =>
        changed.Select(change => (reads.Jobs[change.Key].Job, change.Value));

    public bool IsChanged(string id) => changed.ContainsKey(id);

    /// <summary>Returns a job that has been read, with the changes so far.</summary>
    public StoredJob? Find(string id) => changed.TryGetValue(id, out StoredJob? job) ? job : reads.Jobs[id].Job;

    public void Set(string id, StoredJob? job)
    {
        Growth += QueueCounts.Of(job) - QueueCounts.Of(Find(id));
        changed[id] = job;
    }

    /// <summary>Adds the operations for the changed jobs and their index entries, and returns their signal.</summary>
    public QueueSignal WriteJobs()
    {
        QueueSignal signal = QueueSignal.None;
        List<StoreKey> obsolete = [];
        HashSet<StoreKey> needed = [];
        foreach ((string id, StoredJob? after) in changed)
        {
            (StoredJob? before, long revision) = reads.Jobs[id];
            StoreKey record = keys.Job(id);
            StoreKey[] oldEntries = before is null ? [] : keys.EntriesOf(before);
            obsolete.AddRange(oldEntries);
            Conditions.Add(revision == 0 ? Compare.CreateIs(record, 0) : Compare.ModIs(record, revision));
            if (after is null)
            {
                Operations.Add(Operation.Delete(record));
                continue;
            }

            signal = signal.With(after);
            Operations.Add(Operation.Put(record, after.Encode()));
            foreach (StoreKey entry in keys.EntriesOf(after))
            {
                needed.Add(entry);
                // Rewriting the entry of a running job would change the token that JobFence expects.
                if (!oldEntries.Contains(entry))
                    Operations.Add(Operation.Put(entry, QueueKeys.EntryValueOf(after)));
            }
        }

        Operations.AddRange(obsolete.Where(entry => !needed.Contains(entry)).Select(static e => Operation.Delete(e)));
        return signal;
    }
}
