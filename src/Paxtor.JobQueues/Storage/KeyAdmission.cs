using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>Enforces the limit of one key in a commit that changes some of its jobs.</summary>
/// <remarks>
/// <para>A due job with a key is either <i>admitted</i>, and counts against the limit, or <i>blocked</i>. Blocked jobs
/// are outside the ready index, so they cost other keys nothing. The store has the number of admitted jobs. At the
/// limit, an enqueue only compares that number, so enqueues do not conflict with each other.</para>
/// <para>Nodes that only enqueue do not know the limit. They use the stored one, or 1, and the worker that claims the
/// first job corrects it. To bound a commit, each changed job admits at most one more, whose claim admits the next.
/// </para>
/// </remarks>
[OnLoop]
internal sealed class KeyAdmission(QueueStore queue, BatchReads reads, QueueEdit edit, string key)
{
    /// <summary>Bounds the size of a read; see <see cref="JobsToSkip"/>.</summary>
    private const int MaxSkipped = 96;

    /// <summary>The jobs that this commit blocks, unless they are admitted at once.</summary>
    private readonly List<StoredJob> newlyBlocked = [];
    private int changedJobs;
    private int admitted;
    private int limit;

    /// <summary>The entries of the stored blocked jobs that this commit admits.</summary>
    private KeyValue[] chosen = [];

    /// <summary>Whether stored blocked jobs are left after those.</summary>
    private bool othersStayBlocked;

    private string Key => key;

    private KeyState Stored => reads.Keys[key];

    /// <summary>
    /// A node far from the store would lose each race for the first blocked jobs of a busy key, and so commit nothing.
    /// Above a limit of one no order is promised, so after repeated conflicts it admits later jobs instead.
    /// </summary>
    private int JobsToSkip => queue.LimitPerKey > 1 ? Math.Clamp(16 * (reads.Retries - 1), 0, MaxSkipped) : 0;

    /// <summary>Two for each changed job, since the changed jobs may themselves be the first blocked ones.</summary>
    private int BlockedToRead => JobsToSkip + (2 * changedJobs);

    /// <summary>Adds the admissions for all keys of the changed jobs to an edit.</summary>
    public static async ValueTask RunAsync(QueueStore queue, BatchReads reads, QueueEdit edit, long tokenBase)
    {
        KeyAdmission[] all = ForChangedJobs(queue, reads, edit);
        if (all.Length == 0)
            return;

        await reads.LoadKeysAsync(all.Select(static one => (one.Key, one.BlockedToRead)));
        foreach (KeyAdmission one in all)
            one.Choose();

        IEnumerable<string> chosenIds = all.SelectMany(static one => one.chosen).Select(QueueKeys.IdOf);
        await reads.LoadJobsAsync(chosenIds);
        foreach (KeyAdmission one in all)
        {
            one.AdmitChosen();
            one.PlaceNewlyBlocked(tokenBase);
            one.RequireNoneLeftBehind();
            one.WriteAdmittedCount();
        }
    }

    private static KeyAdmission[] ForChangedJobs(QueueStore queue, BatchReads reads, QueueEdit edit)
    {
        OrderedDictionary<string, KeyAdmission> byKey = new(StringComparer.Ordinal);
        foreach ((StoredJob? before, StoredJob? after) in edit.Changes)
        {
            // They differ if a job is replaced by one with another key.
            KeyAdmission? oldKey = Of(before);
            KeyAdmission? newKey = Of(after);
            oldKey?.changedJobs += 1;
            if (newKey != oldKey)
                newKey?.changedJobs += 1;
            if (before?.IsAdmitted == true)
                oldKey!.admitted--;
            if (after?.IsAdmitted == true)
                newKey!.admitted++;
            if (after?.Stage == JobStage.Blocked && after.Place == 0)
                newKey!.newlyBlocked.Add(after);
        }

        return [.. byKey.Values];

        KeyAdmission? Of(StoredJob? job)
        {
            if (job is null || (!job.IsAdmitted && job.Stage != JobStage.Blocked))
                return null;
            byKey.TryAdd(job.Key, new KeyAdmission(queue, reads, edit, job.Key));
            return byKey[job.Key];
        }
    }

    /// <summary>Chooses as many of the stored blocked jobs as the limit has room for.</summary>
    private void Choose()
    {
        AdmittedCountProto count = Stored.Admitted is null
            ? new AdmittedCountProto(admitted: 0, limit: 1)
            : AdmittedCountProto.Read(Stored.Admitted.Value.Span);
        admitted += count.Admitted;
        limit = queue.LimitPerKey ?? count.Limit;

        KeyValue[] blocked = Array.FindAll(Stored.Blocked, entry =>
            !edit.IsChanged(QueueKeys.IdOf(entry)) || MatchesItsJob(entry)
        );
        int room = Math.Min(changedJobs, limit - admitted);
        chosen = [.. blocked.Take(JobsToSkip + room).TakeLast(room)];
        othersStayBlocked = !Stored.HasAllBlocked || chosen.Length < blocked.Length;
    }

    private void AdmitChosen()
    {
        foreach (KeyValue entry in chosen)
        {
            string id = QueueKeys.IdOf(entry);
            if (MatchesItsJob(entry))
            {
                Admit(edit.Find(id)!);
                continue;
            }

            // The entry or the record is outdated, and its condition makes the writer read again.
            edit.Conditions.Add(Compare.ModIs(entry.Key, entry.ModRevision));
            edit.Conditions.Add(Compare.ModIs(queue.Keys.Job(id), reads.Jobs[id].Revision));
        }
    }

    private void PlaceNewlyBlocked(long tokenBase)
    {
        // The key was read after these jobs were sent, so each job that was acknowledged before has a lower place.
        long place = tokenBase + Stored.Revision;
        foreach (StoredJob job in newlyBlocked.OrderBy(static job => job.Order))
        {
            if (!othersStayBlocked && admitted < limit)
                Admit(job with { Place = place });
            else
                edit.Set(job.Id, job with { Place = place });
        }
    }

    /// <summary>If the key stays below its limit, requires that no job has been blocked since the read.</summary>
    /// <remarks>
    /// Counter-example without it: the last job of a key completes while another node blocks a new one behind it.
    /// Neither commit writes what the other compares, and nothing would ever admit the new job.
    /// </remarks>
    private void RequireNoneLeftBehind()
    {
        if (othersStayBlocked || admitted >= limit)
            return;
        KeyRange blocked = KeyRange.Prefix(queue.Keys.BlockedOf(key));
        if (Stored.Blocked.Length == 0)
        {
            edit.Conditions.Add(Compare.NoneIn(blocked));
            return;
        }

        long firstUnread = Stored.Revision + 1;
        edit.Conditions.Add(Compare.Of(blocked, CompareTarget.CreateRevision, CompareOperator.Less, firstUnread));
    }

    private void WriteAdmittedCount()
    {
        StoreKey count = queue.Keys.Admitted(key);
        byte[] value = new AdmittedCountProto(admitted, limit).ToArray();
        edit.Conditions.Add(Compare.ModIs(count, Stored.Admitted?.ModRevision ?? 0));
        if (admitted <= 0)
            edit.Operations.Add(Operation.Delete(count));
        else if (Stored.Admitted?.Value.Span.SequenceEqual(value) != true)
            edit.Operations.Add(Operation.Put(count, value));
    }

    /// <summary>Puts the job at the end of the ready index, so that keys take turns.</summary>
    private void Admit(StoredJob job)
    {
        admitted++;
        edit.Set(job.Id, job with { Stage = JobStage.Ready, At = queue.Now, IsAdmitted = true });
    }

    /// <summary>Whether a job, with the changes so far, is still blocked at the place of an index entry.</summary>
    private bool MatchesItsJob(KeyValue entry)
    {
        StoredJob? job = edit.Find(QueueKeys.IdOf(entry));
        return job is not null && queue.Keys.EntriesOf(job).Contains(entry.Key);
    }
}
