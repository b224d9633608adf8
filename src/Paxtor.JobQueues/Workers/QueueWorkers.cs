using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>A node's workers for a queue: claims a job for each free one, and records its end.</summary>
/// <remarks>A worker is only a number. Its completion and its next claim share a commit.</remarks>
[OnLoop]
internal sealed class QueueWorkers
{
    private readonly QueueStore queue;
    private readonly JobQueueOptions options;
    private readonly JobBinder binder;
    private readonly NodeWorkerLimit? nodeLimit;
    private readonly Stack<int> free;
    private readonly LoopAutoResetEvent released;
    private readonly HistoryRecorder history;

    /// <summary>The attempts whose handlers have not returned, by worker.</summary>
    private readonly Dictionary<int, RunningAttempt> running = [];

    /// <summary>
    /// The jobs from the request for their claim until their end is committed. This node does not claim them again,
    /// even in a new session, so a handler that ignores its token never overlaps with itself in one process.
    /// </summary>
    /// <remarks>The value is the latest version that the scanner has offered meanwhile, if any.</remarks>
    private readonly Dictionary<string, JobVersion> held = new(StringComparer.Ordinal);
    private bool isStopping;
    private bool isCancelled;

    public QueueWorkers(QueueStore queue, JobQueueOptions options, JobBinder binder, NodeWorkerLimit? nodeLimit = null)
    {
        this.queue = queue;
        this.options = options;
        this.binder = binder;
        this.nodeLimit = nodeLimit;
        free = new Stack<int>(Enumerable.Range(0, options.Workers));
        released = new LoopAutoResetEvent(queue.Loop);
        history = new HistoryRecorder(queue);
        Writer = new QueueWriter(queue, queue.Keys.Workers);
        Scanner = new ReadyScanner(queue, options.Workers, Dispatch);
        Upkeep = new QueueUpkeep(queue, this, options.KeepFailed);
    }

    public QueueWriter Writer { get; }

    public ReadyScanner Scanner { get; }

    public QueueUpkeep Upkeep { get; }

    public IReadOnlyCollection<RunningAttempt> Running => running.Values;

    /// <summary>The number of workers that run or claim a job.</summary>
    public int Busy => options.Workers - free.Count;

    /// <summary>Whether a job that <see cref="TryClaim"/> has not found may be on its way from the store.</summary>
    public bool IsLookingForJobs => MayClaim && Scanner.IsReading;

    private bool IsClaiming => Busy > running.Count;

    private bool MayClaim => free.Count > 0 && !isStopping && !queue.Head.IsPaused;

    /// <summary>Where the handlers run. Null in the simulator, whose scheduler runs everything.</summary>
    public HandlerThreads? Threads { get; init; }

    public void Start()
    {
        if (isStopping)
            return;
        queue.LimitPerKey = options.LimitPerKey;
        queue.OfferToWorkers = ClaimWithEnqueue;
        nodeLimit?.Add(this);
        Upkeep.Start();
    }

    /// <summary>Claims no more jobs, and waits until the ends of all attempts are recorded.</summary>
    public async ValueTask StopAsync()
    {
        isStopping = true;
        while (held.Count > 0)
            await released.WaitAsync();
        Threads?.Close();
        Upkeep.Stop();
        await history.StopAsync();
    }

    /// <summary>Cancels all attempts for a shutdown.</summary>
    public void CancelAll()
    {
        isStopping = true;
        isCancelled = true;
        foreach (RunningAttempt attempt in running.Values)
            attempt.Cancel(AttemptEnd.ShutDown);
    }

    /// <summary>Claims jobs for the free workers.</summary>
    public void Dispatch()
    {
        if (nodeLimit is not null)
        {
            nodeLimit.Dispatch();
            return;
        }

        bool hasClaimed = true;
        while (hasClaimed)
            hasClaimed = TryClaim();
    }

    /// <summary>Claims one job, if there is one and a worker is free.</summary>
    public bool TryClaim()
    {
        Session? session = MayClaim ? queue.Node.Sessions.Valid : null;
        if (session is null)
            return false;
        // While this node's claims are on their way, so are those of the others, whose jobs then only seem ready.
        while (Scanner.TryTake(mayTakeFromOtherNodes: !IsClaiming, out JobVersion ready))
        {
            if (!held.TryGetValue(ready.Job!.Id, out JobVersion skipped))
            {
                Writer.Submit(PrepareClaim(session, ready.Job.Id, ready));
                return true;
            }

            if (ready.Revision > skipped.Revision)
                held[ready.Job.Id] = ready;
        }

        return false;
    }

    /// <summary>Ends an attempt whose session no longer exists.</summary>
    public StoredJob? EndLost(StoredJob? job, long lease, Moment moment)
    {
        if (!JobTransitions.RunsUnder(job, lease))
            return job;
        string error = $"The node {job!.Node} crashed or lost its session.";
        return JobTransitions.End(job, AttemptEnd.Lost, error, options, queue.Loop.Random, moment);
    }

    /// <summary>Logs and counts what has become of a job whose attempt has failed.</summary>
    public void ReportFailure(StoredJob? job, Exception? error)
    {
        if (job is null || job.Error.Length == 0)
            return; // It was deleted or replaced.
        string reason = job.Error.Split('\n', 2)[0].TrimEnd();
        bool isGivenUp = job.Stage == JobStage.Failed || job.Attempts == 0;
        history.Count(isGivenUp ? new AttemptCounts(GivenUp: 1) : new AttemptCounts(Retried: 1));
        if (isGivenUp)
        {
            QueueTelemetry.GivenUp(queue.Keys.Name);
            QueueLog.GivenUp(queue.Log, error, job.Id, queue.Keys.Name, reason);
        }
        else
        {
            DateTimeOffset next = StoredTime.Read(Math.Max(job.At, queue.Now));
            QueueLog.Retrying(queue.Log, error, job.Attempts, job.Id, queue.Keys.Name, next, reason);
        }
    }

    private StoredJob? End(StoredJob? job, RunningAttempt attempt, Moment moment)
    {
        if (!JobTransitions.RunsUnder(job, attempt.Job.Lease))
            return job;
        TimeSpan delay = attempt.Postponement?.Delay ?? TimeSpan.Zero;
        return JobTransitions.End(job!, attempt.End, attempt.ErrorText, options, queue.Loop.Random, moment, delay);
    }

    /// <summary>
    /// Returns a claim for the commit that enqueues a job, which then needs no second commit and no signal. Returns
    /// null if this node has other jobs to claim, or already runs more than the average.
    /// </summary>
    private JobChange? ClaimWithEnqueue(string id)
    {
        // The callers' writer does not register the session, without which the attempt would look orphaned.
        Session? session = Upkeep.Registered;
        if (session?.IsValid != true || isStopping || held.ContainsKey(id))
            return null;
        if (nodeLimit?.HasRoomFor(this) == false)
            return null;

        // Nor does it wait for the end of a worker's last job, which has the same entry in the index.
        bool hasFreeWorker = free.Count > 0 && Writer.IsIdle;
        bool isFair = Scanner.IsIdle && running.Count * Scanner.Assignment.Nodes <= queue.Head.Total.Running;
        return hasFreeWorker && isFair ? PrepareClaim(session, id, null) : null;
    }

    /// <summary>Returns a worker's number. Since that names its entry in the index, it changes now and then.</summary>
    private int TakeFreeWorker()
    {
        int worker = free.Pop();
        int? rewrites = queue.Store.Limits.RewritesPerKey;
        if (rewrites is null || queue.Loop.Random.Next(rewrites.Value) > 0)
            return worker;
        // The remainders keep the workers apart.
        return worker <= int.MaxValue - options.Workers ? worker + options.Workers : worker % options.Workers;
    }

    private JobChange PrepareClaim(Session session, string id, JobVersion? ready)
    {
        int worker = TakeFreeWorker();
        long lease = session.Lease.Value;
        string node = queue.Node.Sessions.Record.Node;
        held.Add(id, default);
        return new JobChange(id, Claim)
        {
            Expected = ready,
            Session = session,
            OnDone = OnClaimed,
        };

        // An enqueue is retried in the node's next session.
        StoredJob? Claim(StoredJob? job, Moment moment) =>
            session.IsValid ? JobTransitions.Claim(job, lease, worker, node, moment) : job;

        void OnClaimed(ChangeResult result)
        {
            if (!result.IsChanged || !JobTransitions.RunsUnder(result.Stored.Job, lease))
            {
                free.Push(worker);
                Release(id, result.Stored);
                Dispatch();
                return;
            }

            RunningAttempt attempt = new(queue, options, session, result.Stored) { Threads = Threads };
            running.Add(worker, attempt);
            if (Upkeep.InspectionRevision > result.Stored.Revision)
                Upkeep.InspectSoon(); // A request to stop the job may have overtaken this answer.
            if (isCancelled)
                attempt.Cancel(AttemptEnd.ShutDown);
            attempt.Start(binder, OnReturned);
            Dispatch();
        }
    }

    private void OnReturned(RunningAttempt attempt)
    {
        running.Remove(attempt.Job.Worker);
        RecordEnd(attempt);
        // The writer keeps the order, so the worker's next claim cannot be committed before this end.
        free.Push(attempt.Job.Worker);
        Dispatch();
    }

    private void RecordEnd(RunningAttempt attempt)
    {
        string id = attempt.Job.Id;
        Writer.Submit(
            new JobChange(id, (job, moment) => End(job, attempt, moment))
            {
                Expected = attempt.Claim,
                Session = attempt.Session,
                BacklogLimit = options.MaxBacklogBytes,
                OnDone = OnRecorded,
            }
        );

        void OnRecorded(ChangeResult result)
        {
            if (result.IsChanged && attempt.End == AttemptEnd.Completed)
                history.Count(new AttemptCounts(Completed: 1));
            Release(id, result.Stored);
            if (!result.IsChanged)
                QueueLog.Stale(queue.Log, attempt.Error, id, queue.Keys.Name);
            else if (attempt.Error is not null && string.IsNullOrEmpty(result.Job?.Error))
                QueueLog.ThrewWhenCancelled(queue.Log, attempt.Error, id, queue.Keys.Name);
            else if (attempt.Error is not null)
                ReportFailure(result.Job, attempt.Error);
            else if (attempt.Postponement is { } later)
                QueueLog.Postponed(queue.Log, id, queue.Keys.Name, later.Delay, later.Message);
        }
    }

    private void Release(string id, JobVersion known)
    {
        held.Remove(id, out JobVersion skipped);
        released.Set();
        if (skipped.Job is null || skipped.Revision < known.Revision)
            return;

        // It may still be ready, and no further signal would say so.
        Scanner.Notice(skipped.Job.At);
        Dispatch();
    }
}
