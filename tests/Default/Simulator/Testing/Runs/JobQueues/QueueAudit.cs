using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Quorum.StateMachine;
using Paxtor.Sessions;
using Paxtor.Testing.Tracing;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>Checks each change of a job's record, as soon as the first voter has applied it.</summary>
internal sealed class QueueAudit(RunState run, RequestLedger requests, int limit)
{
    public const int MaxRetries = 2;

    private readonly Dictionary<string, long> revisions = [];
    private readonly Dictionary<(string Id, long Token), Attempt> claims = [];

    /// <summary>The token of the last handler that started, by id and by key.</summary>
    private readonly Dictionary<string, long> tokens = [];
    private long revision;

    public static QueueKeys Keys { get; } = new("work");

    public int Limit => limit;

    public Dictionary<string, StoredJob> Jobs { get; } = [];

    /// <summary>The attempts of the jobs that the store has as running.</summary>
    public Dictionary<string, Attempt> Running { get; } = [];

    public bool IsPaused { get; private set; }

    /// <summary>The state of a voter that has applied all that this class has seen.</summary>
    public StoreStateMachine? Machine { get; private set; }

    public void Look(StoreStateMachine machine)
    {
        if (machine.Revision <= revision)
            return;
        revision = machine.Revision;
        Machine = machine;
        StoreRecord? queue = machine.Find(Keys.Queue.Span);
        IsPaused = queue is not null && QueueProto.Read(queue.Value).IsPaused;

        List<(string Id, StoredJob? Before)> changes = ReadChanges(machine);
        foreach ((string id, StoredJob? before) in changes)
            CheckChange(id, before, Jobs.GetValueOrDefault(id));
        foreach (Attempt attempt in Running.Values)
            attempt.IsOrphan |= !HasWorkerKey(attempt);
        if (changes.Count > 0)
            QueueConsistency.CheckAdmissions(run, Jobs.Values, limit);
    }

    /// <summary>Checks a handler that starts, and returns its claim.</summary>
    public Attempt Start(JobAttempt told)
    {
        if (!claims.Remove((told.Id, told.Token), out Attempt? attempt))
            throw run.Fail($"A handler of {told.Id} starts with the token {told.Token}, which is no new claim's.");
        if (!run.Plan.ClocksKeepBound)
            return attempt; // A node may believe in a session that has expired.

        if (Running.GetValueOrDefault(told.Id) != attempt)
            run.Fail($"A stale attempt at {told.Id} starts.");
        CheckToken(told.Id, told.Token);
        if (limit == 1 && told.Key is not null)
            CheckToken(told.Key, told.Token);
        return attempt;
    }

    private void CheckToken(string owner, long token)
    {
        if (token <= tokens.GetValueOrDefault(owner))
            run.Fail($"The tokens of {owner} do not grow: {token} follows {tokens[owner]}.");
        tokens[owner] = token;
    }

    private List<(string Id, StoredJob? Before)> ReadChanges(StoreStateMachine machine)
    {
        List<(string, StoredJob?)> changes = [];
        HashSet<string> deleted = [.. Jobs.Keys];
        machine.ForEach(KeyRange.Prefix(Keys.Jobs), record =>
        {
            string id = QueueConsistency.IdOf(record.Key);
            deleted.Remove(id);
            if (revisions.GetValueOrDefault(id) == record.ModRevision)
                return;
            changes.Add((id, Jobs.GetValueOrDefault(id)));
            revisions[id] = record.ModRevision;
            Jobs[id] = StoredJob.Decode(id, record.Value);
        });
        foreach (string id in deleted)
        {
            changes.Add((id, Jobs[id]));
            Jobs.Remove(id);
        }

        return changes;
    }

    private void CheckChange(string id, StoredJob? before, StoredJob? after)
    {
        string text = $"job {id} of '{(after ?? before)!.Key}': {before?.Stage} -> {after?.Stage} {after?.Node}";
        run.Simulation.Record(TraceKind.Note, -1, revision, after?.Attempts ?? 0, text);

        Attempt? attempt = Running.GetValueOrDefault(id);
        long? token = after?.Stage == JobStage.Running ? TokenOf(after) : null;
        bool hasEnded = attempt is not null && attempt.Token != token;
        if (hasEnded)
            CheckEnd(attempt!, before!, after);
        if (token is not null && token != attempt?.Token)
            CheckClaim(after!, token.Value);
        if (token is not null && before is null)
            run.Counts.Add("claims with the enqueue");
        requests.CheckChange(id, before, after, hasEnded && attempt!.HasSucceeded && !attempt.IsOrphan);
        if (after?.Stage == JobStage.Failed)
            CheckFailure(after);
    }

    private void CheckEnd(Attempt attempt, StoredJob before, StoredJob? after)
    {
        Running.Remove(before.Id);
        bool isOrphan = attempt.IsOrphan || !HasWorkerKey(attempt);
        bool isTakenAway = attempt.IsInHandler || after?.WasLost == true;
        if ((isTakenAway && !isOrphan) || (attempt.IsValid && run.Plan.ClocksKeepBound))
            run.Fail($"The job {before.Id} is taken from an attempt whose session lives.");

        if (isOrphan)
            run.Counts.Add("jobs of ended sessions");
        else if (before.Successor is not null)
            run.Counts.Add("running jobs replaced");
        else if (before.Stop != JobStop.None)
            run.Counts.Add("running jobs stopped");
        else if (attempt.HasSucceeded)
            run.Counts.Add(before.Recurrence is null ? "jobs completed" : "recurring runs");
        else if (after?.Error.Contains(nameof(TimeoutException), StringComparison.Ordinal) == true)
            run.Counts.Add("attempts timed out");
    }

    private void CheckClaim(StoredJob job, long token)
    {
        Attempt attempt = new(job, token);
        Running.Add(job.Id, attempt);
        claims.Add((job.Id, token), attempt);
        if (IsPaused && Machine!.Find(Keys.Queue.Span)!.ModRevision < revisions[job.Id])
            run.Fail($"The job {job.Id} is claimed while the queue is paused.");
        if (job.Attempts > MaxRetries + 1)
            run.Fail($"The job {job.Id} exceeds its retries.");
        if (job.Key.Length == 0)
            return;

        StoredJob[] ofKey = [.. Jobs.Values.Where(other => other.Key == job.Key)];
        if (ofKey.Count(static other => other.Stage == JobStage.Running) == limit)
            run.Counts.Add($"claims at the limit of {limit}");
        if (limit > 1)
            return;
        StoredJob? overtaken = ofKey.FirstOrDefault(other => requests.Precedes(other, job));
        if (overtaken is not null)
            run.Fail($"The job {job.Id} of the key '{job.Key}' overtakes {overtaken.Id}.");
        if (ofKey.Any(other => requests.Precedes(job, other)))
            run.Counts.Add("claims before a later job of the key");
    }

    private void CheckFailure(StoredJob job)
    {
        run.Counts.Add("jobs failed");
        bool isCancelled = job.Error.Contains("was cancelled", StringComparison.Ordinal);
        if (job.Attempts <= MaxRetries && !isCancelled)
            run.Fail($"The job {job.Id} is given up after {job.Attempts} attempts: {job.Error}");
    }

    /// <summary>Returns the token that guards accept for a running job.</summary>
    private long TokenOf(StoredJob job)
    {
        StoreRecord entry = Machine!.Find(Keys.EntriesOf(job)[0].Span)
            ?? throw run.Fail($"The running job {job.Id} has no index entry.");
        return SessionFactory.TokenBaseOf(Machine.Find(WellKnownKeys.TokenBase.Span)?.ToKeyValue()) + entry.ModRevision;
    }

    private bool HasWorkerKey(Attempt attempt) =>
        Machine!.Find(Keys.Workers.Append(QueueKeys.Number(attempt.Job.Lease)).Span) is not null;
}
