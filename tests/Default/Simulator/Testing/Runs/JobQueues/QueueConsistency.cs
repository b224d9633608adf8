using System.Text;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Quorum.StateMachine;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>Checks that indexes, gates and counts agree with the jobs' records, in the store and in backups.</summary>
internal sealed class QueueConsistency(RunState run, QueueAudit audit)
{
    private readonly Random random = run.Simulation.CreateRandom();
    private KeyValue[] earlier = [];

    private static QueueKeys Keys => QueueAudit.Keys;

    public static string IdOf(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key[Keys.Jobs.Length..]);

    /// <summary>Checks that no key exceeds its limit, or stays below it while its jobs are blocked.</summary>
    public static void CheckAdmissions(RunState run, IEnumerable<StoredJob> jobs, int limit)
    {
        foreach (IGrouping<string, StoredJob> key in jobs.Where(static j => j.Key != "").GroupBy(static j => j.Key))
        {
            int admitted = key.Count(static job => job.IsAdmitted || job.Stage is JobStage.Ready or JobStage.Running);
            if (admitted > limit)
                run.Fail($"The key '{key.Key}' exceeds its limit of {limit}.");

            // The claim of a ready job admits the next.
            bool staysBelow = admitted < limit && !key.Any(static job => job.Stage == JobStage.Ready);
            if (staysBelow && key.Any(static job => job.Stage == JobStage.Blocked))
                run.Fail($"A job of the key '{key.Key}' stays blocked, although {admitted} of {limit} are admitted.");
        }
    }

    /// <summary>Checks the store, and a backup that has read some of the records at the previous call.</summary>
    public void CheckStore()
    {
        List<KeyValue> stored = [];
        audit.Machine?.ForEach(KeyRange.Prefix(Keys.Jobs), record => stored.Add(record.ToKeyValue()));
        KeyValue[] records = [.. stored];
        audit.Machine?.ForEach(KeyRange.Prefix(QueueKeys.AllIndexes), record => stored.Add(record.ToKeyValue()));
        CheckDerivedKeys("the store", stored);
        CheckGenerations(stored);

        HashSet<StoreKey> readEarlier = [.. earlier.Select(static r => r.Key).Where(_ => random.Next(2) == 0)];
        KeyValue[] mixed =
        [
            .. earlier.Where(record => readEarlier.Contains(record.Key)),
            .. records.Where(record => !readEarlier.Contains(record.Key)),
        ];
        List<KeyValue> backup = QueueBackup.Complete(mixed, revision: 1);
        CheckBackup(backup);
        if (JobsOf(backup).Length != mixed.Length)
            run.Fail("A backup has lost a job.");
        if (readEarlier.Count > 0)
            run.Counts.Add("backups of mixed moments");
        earlier = records;
    }

    public async Task CheckBackupAsync(ICoordinationStore store)
    {
        Node.StoreReading reading = await Node
            .StoreReading.ReadAsync(store, onWait: null, default)
            .ConfigureAwait(false);
        StoreSnapshot backup = Node.StoreBackup.StateOf(reading);
        CheckBackup([.. backup.Records.Select(static record => record.ToKeyValue())]);
        run.Counts.Add("backups read");
    }

    private static StoredJob[] JobsOf(List<KeyValue> stored) =>
        [
            .. stored
                .Where(static item => item.Key.Span.StartsWith(Keys.Jobs.Span))
                .Select(static item => StoredJob.Decode(IdOf(item.Key.Span), item.Value.Span)),
        ];

    private void CheckBackup(List<KeyValue> backup)
    {
        CheckDerivedKeys("a backup", backup);
        // After a restore, a job that was to be stopped or replaced ends without another attempt.
        IEnumerable<StoredJob> jobs = JobsOf(backup).Where(static j => j.Stop == JobStop.None && j.Successor is null);
        CheckAdmissions(run, jobs, audit.Limit);
    }

    /// <summary>Checks that each counter and stamp that was renamed has left no earlier key.</summary>
    private void CheckGenerations(List<KeyValue> stored)
    {
        StoreKey stamps = QueueKeys.AllIndexes.Append($"{Keys.Name}/stamp/");
        HashSet<StoreKey> names = [];
        foreach (KeyValue item in stored)
        {
            bool isCounter = item.Key.Span.StartsWith(Keys.Counts.Span);
            if (!isCounter && !item.Key.Span.StartsWith(stamps.Span))
                continue;
            int nameBytes = isCounter ? QueueCounter.NameBytes(Keys) : item.Key.Length - sizeof(long);
            if (!names.Add(StoreKey.Copy(item.Key.Span[..nameBytes])))
                run.Fail($"The key {item.Key} has two generations.");
            if (item.Key.Length == nameBytes)
                continue;
            run.Counts.Add(isCounter ? "counters renamed" : "stamps renamed");
        }
    }

    private void CheckDerivedKeys(string where, List<KeyValue> stored)
    {
        Dictionary<StoreKey, KeyValue> unexplained = stored
            .Where(static item => item.Key.Span.StartsWith(QueueKeys.AllIndexes.Span) && item.Lease.IsNone)
            .ToDictionary(static item => item.Key);
        unexplained.Remove(Keys.History);
        unexplained.Remove(Keys.Migrated);
        StoredJob[] jobs = JobsOf(stored);
        QueueCounts difference = default;
        foreach (StoredJob job in jobs)
        {
            difference += QueueCounts.Of(job);
            foreach (StoreKey key in Keys.EntriesOf(job))
            {
                unexplained.Remove(key, out KeyValue? entry);
                if (entry is null || QueueKeys.IdOf(entry) != job.Id)
                    run.Fail($"In {where}, the job {job.Id} lacks an index entry.");
            }
        }

        foreach ((string key, int admitted) in jobs.Where(static job => job.IsAdmitted).CountBy(static job => job.Key))
        {
            unexplained.Remove(Keys.Admitted(key), out KeyValue? gate);
            if (gate is null || AdmittedCountProto.Read(gate.Value.Span).Admitted != admitted)
                run.Fail($"In {where}, the gate of '{key}' does not count its {admitted} admitted jobs.");
        }

        foreach (KeyValue item in unexplained.Values)
        {
            if (item.Key.Span.StartsWith(Keys.Counts.Span))
                difference -= QueueCounts.Decode(item.Value.Span);
            else
                run.Fail($"In {where}, the key {item.Key} belongs to no job.");
        }

        if (difference != default)
            run.Fail($"In {where}, the counts differ from the records by {difference}.");
    }
}
