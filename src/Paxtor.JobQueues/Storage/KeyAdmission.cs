using Paxtor.Coordination;

namespace Paxtor.JobQueues;

/// <summary>Enforces the limit of one key in a commit that changes some of its jobs.</summary>
/// <remarks>
/// <para>The key's gate counts its admitted jobs. The others are blocked in the key's line, outside the ready index,
/// so they cost other keys nothing. At its limit, a gate is only compared, so writers do not conflict.</para>
/// <para>Nodes that only enqueue do not know the limit. They use the one in the gate, or 1, and the worker that claims
/// the first job corrects it. To bound a commit, each changed job admits at most one more, whose claim admits the next.
/// </para>
/// </remarks>
internal sealed class KeyAdmission(string key)
{
    /// <summary>The most jobs of a line that are skipped. It bounds the size of a read.</summary>
    private const int MaxSkipped = 96;

    /// <summary>The jobs that this commit blocks.</summary>
    private readonly List<StoredJob> arrivals = [];
    private int changedJobs;
    private int admitted;
    private int limit;
    private int skipped;
    private KeyState state = null!;

    /// <summary>The entries of the line that this commit has not removed.</summary>
    private KeyValue[] waiting = [];

    private string Key => key;

    private int Room => Math.Min(changedJobs, limit - admitted);

    private IEnumerable<KeyValue> Next => waiting.Take(skipped + Room).TakeLast(Room);

    /// <summary>Adds the admissions for all keys of the changed jobs to an edit.</summary>
    public static async ValueTask RunAsync(QueueStore queue, BatchReads reads, QueueEdit edit, long tokenBase)
    {
        KeyAdmission[] all = Collect(edit);
        if (all.Length == 0)
            return;

        // A node far from the store would lose each race for the start of a busy line, and so commit nothing at all.
        // Above a limit of one no order is promised, so after repeated conflicts it admits jobs from further back.
        int toSkip = queue.LimitPerKey > 1 ? Math.Clamp(16 * (reads.Retries - 1), 0, MaxSkipped) : 0;

        // Twice as many, since the changed jobs may themselves be the first in the line.
        await reads.LoadKeysAsync(all.Select(one => (one.Key, toSkip + (2 * one.changedJobs)))).ConfigureAwait(false);
        foreach (KeyAdmission one in all)
        {
            one.skipped = toSkip;
            one.Open(queue.Keys, reads.Keys[one.Key], edit, queue.LimitPerKey);
        }

        await reads.LoadJobsAsync(all.SelectMany(static one => one.Next).Select(QueueKeys.IdOf)).ConfigureAwait(false);
        foreach (KeyAdmission one in all)
        {
            one.Admit(queue, reads, edit, tokenBase);
            one.WriteGate(queue.Keys, edit);
        }
    }

    private static KeyAdmission[] Collect(QueueEdit edit)
    {
        OrderedDictionary<string, KeyAdmission> byKey = new(StringComparer.Ordinal);
        foreach ((StoredJob? before, StoredJob? after) in edit.Changes)
        {
            KeyAdmission? left = Of(before);
            KeyAdmission? entered = Of(after);
            left?.changedJobs += 1;
            if (entered != left)
                entered?.changedJobs += 1;
            if (before?.IsAdmitted == true)
                left!.admitted--;
            if (after?.IsAdmitted == true)
                entered!.admitted++;
            if (after?.Stage == JobStage.Blocked && after.Place == 0)
                entered!.arrivals.Add(after);
        }

        return [.. byKey.Values];

        KeyAdmission? Of(StoredJob? job)
        {
            if (job is null || (!job.IsAdmitted && job.Stage != JobStage.Blocked))
                return null;
            byKey.TryAdd(job.Key, new KeyAdmission(job.Key));
            return byKey[job.Key];
        }
    }

    private static bool IsInLine(QueueKeys keys, StoredJob? job, KeyValue entry) =>
        job is not null && keys.EntriesOf(job).Contains(entry.Key);

    private void Open(QueueKeys keys, KeyState read, QueueEdit edit, int? ownLimit)
    {
        state = read;
        KeyGateProto gate = read.Gate is null ? new KeyGateProto(0, 1) : KeyGateProto.Read(read.Gate.Value.Span);
        admitted += gate.Admitted;
        limit = ownLimit ?? gate.Limit;
        waiting = Array.FindAll(read.Line, entry =>
        {
            string id = QueueKeys.IdOf(entry);
            return !edit.IsChanged(id) || IsInLine(keys, edit.Find(id), entry);
        });
    }

    private void Admit(QueueStore queue, BatchReads reads, QueueEdit edit, long tokenBase)
    {
        KeyValue[] next = [.. Next];
        foreach (KeyValue entry in next)
        {
            string id = QueueKeys.IdOf(entry);
            StoredJob? job = edit.Find(id);
            if (IsInLine(queue.Keys, job, entry))
            {
                MakeReady(job!);
                continue;
            }

            // The line or the record is outdated, and its condition makes the writer read again.
            edit.Conditions.Add(Compare.ModIs(entry.Key, entry.ModRevision));
            edit.Conditions.Add(Compare.ModIs(queue.Keys.Job(id), reads.Jobs[id].Revision));
        }

        bool isLineEmpty = state.IsWholeLine && next.Length == waiting.Length;
        foreach (StoredJob arrival in arrivals.OrderBy(static job => job.Order))
        {
            // The line was read after this job was sent, so each job that was acknowledged before has a lower place.
            StoredJob placed = arrival with { Place = tokenBase + state.Revision };
            if (isLineEmpty && admitted < limit)
                MakeReady(placed);
            else
                edit.Set(placed.Id, placed);
        }

        // Counter-example without it: the last job of a key completes while another node blocks a new one behind it.
        // Neither commit writes what the other compares, and nothing would ever admit the new job.
        if (isLineEmpty && admitted < limit)
        {
            KeyRange line = KeyRange.Prefix(queue.Keys.Line(key));
            Compare noneIsNew = Compare.Of(
                line,
                CompareTarget.CreateRevision,
                CompareOperator.Less,
                state.Revision + 1
            );
            edit.Conditions.Add(state.Line.Length == 0 ? Compare.NoneIn(line) : noneIsNew);
        }

        // At the end of the ready index, so that keys take turns.
        void MakeReady(StoredJob job)
        {
            admitted++;
            edit.Set(job.Id, job with { Stage = JobStage.Ready, At = queue.Now, IsAdmitted = true });
        }
    }

    private void WriteGate(QueueKeys keys, QueueEdit edit)
    {
        StoreKey gate = keys.Gate(key);
        byte[] value = new KeyGateProto(admitted, limit).ToArray();
        edit.Conditions.Add(Compare.ModIs(gate, state.Gate?.ModRevision ?? 0));
        if (admitted <= 0)
            edit.Operations.Add(Operation.Delete(gate));
        else if (state.Gate?.Value.Span.SequenceEqual(value) != true)
            edit.Operations.Add(Operation.Put(gate, value));
    }
}
