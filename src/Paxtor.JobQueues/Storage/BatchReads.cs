using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>What the store has about the jobs of one key.</summary>
/// <param name="Admitted">The number of its admitted jobs and its limit; null if it has no admitted job.</param>
/// <param name="Blocked">The index entries of its first blocked jobs.</param>
/// <param name="HasAllBlocked">Whether it has no other blocked jobs.</param>
/// <param name="Revision">The revision at which the blocked jobs were read.</param>
internal sealed record KeyState(KeyValue? Admitted, KeyValue[] Blocked, bool HasAllBlocked, long Revision);

/// <summary>What one try at a commit has read. If its batch is too large, the smaller one reuses the reads.</summary>
[OnLoop]
internal sealed class BatchReads(QueueStore queue)
{
    /// <summary>How often the batch has been computed before, in vain.</summary>
    public int Retries { get; init; }

    public Dictionary<string, JobVersion> Jobs { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, KeyState> Keys { get; } = new(StringComparer.Ordinal);

    /// <summary>The mod revisions of other keys; 0 for a missing one.</summary>
    public Dictionary<StoreKey, long> Revisions { get; } = [];

    public async ValueTask LoadJobsAsync(IEnumerable<string> ids)
    {
        string[] missing = [.. ids.Where(id => !Jobs.ContainsKey(id))];
        JobVersion[] versions = await queue.ReadJobsAsync(missing);
        for (int i = 0; i < missing.Length; i++)
            Jobs[missing[i]] = versions[i];
    }

    public async ValueTask LoadKeysAsync(IEnumerable<(string Key, int Entries)> keys)
    {
        (string Key, int Entries)[] missing = [.. keys.Where(wanted => !Keys.ContainsKey(wanted.Key))];
        List<Operation> gets = [];
        foreach ((string key, int entries) in missing)
        {
            gets.Add(Operation.Get(queue.Keys.Admitted(key)));
            gets.Add(QueueStore.First(KeyRange.Prefix(queue.Keys.BlockedOf(key)), entries));
        }

        var found = await queue.ReadEachAsync(gets);
        for (int i = 0; i < missing.Length; i++)
        {
            KeyValue? admitted = found[2 * i].Items.FirstOrDefault();
            (KeyValue[] blocked, long revision) = found[(2 * i) + 1];
            Keys[missing[i].Key] = new KeyState(admitted, blocked, blocked.Length < missing[i].Entries, revision);
        }
    }

    public async ValueTask LoadRevisionsAsync(IEnumerable<StoreKey> keys)
    {
        StoreKey[] missing = [.. keys.Where(key => !Revisions.ContainsKey(key))];
        var found = await queue.ReadEachAsync(missing.Select(static key => Operation.Get(key)));
        for (int i = 0; i < missing.Length; i++)
            Revisions[missing[i]] = found[i].Items.FirstOrDefault()?.ModRevision ?? 0;
    }
}
