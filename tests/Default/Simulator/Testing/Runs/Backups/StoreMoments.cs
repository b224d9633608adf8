using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Quorum.StateMachine;

namespace Paxtor.Testing.Tests.Runs.Backups;

/// <summary>Remembers the store after each entry of the log, and compares backups with it.</summary>
internal sealed class StoreMoments(RunState run)
{
    private readonly Dictionary<long, StoreRecord[]> moments = [];

    /// <summary>The highest revision that any voter has applied. It includes all acknowledged changes.</summary>
    public long Latest { get; private set; }

    public void Look(StoreStateMachine machine)
    {
        if (moments.ContainsKey(machine.Revision))
            return;
        List<StoreRecord> records = [];
        machine.ForEach(KeyRange.Prefix(default), records.Add);
        moments.Add(machine.Revision, [.. records.Where(static record => record.Lease == 0)]);
        Latest = Math.Max(Latest, machine.Revision);
    }

    /// <param name="backup">A reading that claims to be one moment.</param>
    /// <param name="begunAt">The value of <see cref="Latest"/> when it began.</param>
    public void Check(StoreReading backup, long begunAt)
    {
        if (backup.Revision < begunAt)
            run.Fail($"A backup of revision {backup.Revision} lacks changes: it began at revision {begunAt}.");
        StoreRecord[] stored = moments[backup.Revision];
        if (stored.Length != backup.Records.Count || !stored.Zip(backup.Records, AreEqual).All(static equal => equal))
            run.Fail($"A backup is torn: it is not the store at its revision {backup.Revision}.");
    }

    private static bool AreEqual(StoreRecord stored, KeyValue read) =>
        stored.Key.SequenceEqual(read.Key.Span)
        && stored.Value.SequenceEqual(read.Value.Span)
        && stored.ModRevision == read.ModRevision;
}
