using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Sessions;

namespace Paxtor.JobQueues;

/// <summary>
/// Follows a queue for a node's workers, and makes the changes that nobody requests: restarts the jobs of ended
/// sessions, and advances those whose time has come. Each node with workers does so, and the first wins.
/// </summary>
[OnLoop]
internal sealed class QueueUpkeep(QueueStore queue, QueueWorkers workers, TimeSpan? keepFailed) : IWatchObserver
{
    /// <summary>Signals and the member list say when to act. This updates gauges, and covers clock steps.</summary>
    private static readonly TimeSpan InspectionInterval = TimeSpan.FromSeconds(5);

    private readonly LoopAutoResetEvent wake = new(queue.Loop);
    private readonly IndexSweep scheduled = new(queue, workers.Writer, JobStage.Scheduled, JobTransitions.Elapse);
    private readonly JobExpiry expiry = new(queue, workers.Writer, keepFailed);
    private readonly IndexMigration migration = new(queue);
    private IWatch? watch;
    private bool isStopped;
    private bool isMigrating;

    /// <summary>The timestamp of the next inspection.</summary>
    private long inspectAt;

    /// <summary>The earliest time of a scheduled job.</summary>
    private long? scheduledFrom;

    /// <summary>Where the next inspection begins to read. Reset when a signal to lower them may be lost.</summary>
    private IndexFloors floors;

    /// <summary>The revision of the latest signal that has asked for an inspection.</summary>
    public long InspectionRevision { get; private set; }

    /// <summary>The latest session in which the other nodes know of these workers.</summary>
    public Session? Registered { get; private set; }

    private TimeProvider Time => queue.Loop.Time;

    public void Start()
    {
        queue.OnSignal = OnSignal;
        queue.Head.OnPaused = InspectSoon;
        InspectSoon();
        LoopTasks.Run(queue.Loop, RunAsync());
    }

    public void Stop()
    {
        isStopped = true;
        wake.Set();
    }

    public void InspectSoon()
    {
        inspectAt = Time.GetTimestamp();
        wake.Set();
    }

    void IWatchObserver.OnEvents(IReadOnlyList<WatchEvent> events, long revision)
    {
        foreach ((WatchEventKind kind, KeyValue signal) in events)
        {
            bool isOwn = signal.Lease == queue.Node.Sessions.Valid?.Lease;
            if (kind != WatchEventKind.Put || isOwn)
                continue;
            try
            {
                OnSignal(QueueSignal.Decode(signal.Value.Span), signal.ModRevision);
            }
            catch (WireFormatException e)
            {
                floors = default;
                queue.Report(e);
            }
        }
    }

    void IWatchObserver.OnEnded(StoreException reason)
    {
        watch = null;
        floors = default;
        if (reason is CompactedException)
            InspectSoon();
        else
            queue.Report(reason);
    }

    private void OnSignal(QueueSignal signal, long revision)
    {
        if (signal.NeedsInspection)
        {
            InspectionRevision = revision;
            InspectSoon();
        }

        floors = floors.Lower(signal.ReadyFrom, signal.ScheduledFrom, blocked: null);
        NoticeScheduled(signal.ScheduledFrom);
        if (signal.OnlyJob is null)
            workers.Scanner.Notice(signal.ReadyFrom);
        else
            workers.Scanner.Notice(signal.OnlyJob, revision);
        workers.Dispatch();
    }

    private void NoticeScheduled(long? from)
    {
        if (from is null || from >= scheduledFrom)
            return;
        scheduledFrom = from;
        wake.Set();
    }

    private async ValueTask RunAsync()
    {
        using IDisposable members = queue.Node.Members!.Observe(InspectSoon);
        RetryBackoff backoff = new(queue.Loop.Random);
        while (!isStopped)
        {
            TimeSpan delay;
            try
            {
                delay = await StepAsync();
                backoff = new RetryBackoff(queue.Loop.Random);
            }
#pragma warning disable CA1031 // It is reported. If it left this method, it would end the node.
            catch (Exception e)
#pragma warning restore CA1031
            {
                queue.Report(e);
                inspectAt = Time.GetTimestamp();
                delay = backoff.Next();
            }

            if (delay > TimeSpan.Zero)
                await wake.WaitAsync(delay);
        }

        watch?.Dispose();
        QueueTelemetry.Withdraw(queue);
    }

    /// <summary>Does a bounded part of what is due, and returns the time until more is.</summary>
    private async ValueTask<TimeSpan> StepAsync()
    {
        Session session = queue.Node.Sessions.Valid ?? throw new NoQuorumException("The node has no session.");
        if (inspectAt <= Time.GetTimestamp())
        {
            inspectAt = Time.GetTimestamp() + Time.ToTimestamp(InspectionInterval);
            await InspectAsync(session);
        }

        if (scheduledFrom <= queue.Now)
        {
            long from = scheduledFrom.Value;
            scheduledFrom = null;
            (long? next, _) = await scheduled.RunPageAsync(session, from, queue.Now);
            NoticeScheduled(next);
        }

        await expiry.StepAsync(session);
        if (isMigrating)
            await MigratePageAsync();

        double milliseconds = Math.Min(
            Time.Until(inspectAt).TotalMilliseconds,
            (scheduledFrom - queue.Now) ?? long.MaxValue
        );
        return expiry.HasWork || isMigrating ? TimeSpan.Zero : TimeSpan.FromMilliseconds(Math.Ceiling(milliseconds));
    }

    private async ValueTask InspectAsync(Session session)
    {
        FollowReplacedSessions();

        QueueSummary summary = await ReadSummaryAsync(session);
        watch ??= queue.Store.Watch(new WatchRequest(KeyRange.Single(queue.Keys.Signal), summary.Revision + 1), this);
        QueueTelemetry.Publish(queue, [summary.Info]);

        int rank = Array.IndexOf(summary.Workers, session.Lease.Value);
        if (rank < 0)
        {
            await RegisterAsync(session);
            InspectSoon();
            return;
        }

        Registered = session;
        NoticeScheduled(summary.FirstScheduled);
        workers.Scanner.Assignment = new JobAssignment(rank, summary.Workers.Length);
        workers.Scanner.Notice(summary.FirstReady);
        workers.Dispatch();
        RestartOrphans(session, await OrphanSearch.RunAsync(queue, summary));
        await CancelStoppedAsync();

        // Cleaning up is not urgent, so the first node does it alone.
        if (rank != 0)
            return;
        expiry.Begin();
        isMigrating = summary.NeedsMigration;
    }

    private async ValueTask MigratePageAsync()
    {
        try
        {
            isMigrating = await migration.StepAsync();
        }
        catch (StoreException e)
        {
            // Even if it lasts, the node must advance the jobs that are due. The next inspection resumes.
            isMigrating = false;
            queue.Report(e);
        }
    }

    private async ValueTask<QueueSummary> ReadSummaryAsync(Session session)
    {
        // The signals of a session that has ended may have been taken for this node's own, and dropped.
        IndexFloors from = Registered == session ? floors : default;
        floors = IndexFloors.OfNewEntries(queue.Now);
        try
        {
            QueueSummary summary = await QueueSummary.ReadAsync(queue, from);
            floors = floors.Lower(summary.FirstReady, summary.FirstScheduled, summary.FirstBlocked);
            return summary;
        }
        catch
        {
            floors = floors.Lower(from.Ready, from.Scheduled, from.Blocked);
            throw;
        }
    }

    /// <summary>
    /// A node that restarts under its name replaces its crashed session in the member list, which then reports no
    /// change when that session expires.
    /// </summary>
    private void FollowReplacedSessions()
    {
        MemberList members = queue.Node.Members!;
        foreach (Member replaced in members.AllSessions.Where(one => members.Find(one.Name)?.Lease != one.Lease))
            replaced.Left.UnsafeRegister(_ => InspectSoon(), null);
    }

    /// <summary>Tells the other nodes to assign jobs to this one too, and creates the queue.</summary>
    private async ValueTask RegisterAsync(Session session)
    {
        QueueKeys keys = queue.Keys;
        StoreKey own = keys.Workers.Append(QueueKeys.Number(session.Lease.Value));
        List<Operation> puts =
        [
            Operation.Put(own, QueueKeys.WriterValue(commit: 0), session.Lease),
            Operation.Put(keys.Signal, QueueSignal.Inspect.Encode(), session.Lease),
        ];
        if (queue.Head.Revision == 0)
            puts.AddRange(QueueHead.Write(keys, revision: 0, isPaused: false, backlogLimit: null));
        // A late copy must overwrite neither the number of the writer's last commit nor a pause.
        Compare[] conditions = [Compare.CreateIs(own, 0), Compare.ModIs(keys.Queue, queue.Head.Revision)];
        await queue.Store.CommitAsync(new Transaction(conditions, [.. puts], []));
    }

    private void RestartOrphans(Session session, KeyValue[] orphans)
    {
        foreach (KeyValue entry in orphans)
        {
            long lease = queue.Keys.NumberOf(entry, JobStage.Running);
            workers.Writer.Submit(
                new JobChange(QueueKeys.IdOf(entry), (job, moment) => workers.EndLost(job, lease, moment))
                {
                    Session = session,
                    OnDone = result => workers.ReportFailure(result.IsChanged ? result.Job : null, null),
                }
            );
        }
    }

    private async ValueTask CancelStoppedAsync()
    {
        RunningAttempt[] attempts = [.. workers.Running];
        JobVersion[] jobs = await queue.ReadJobsAsync([.. attempts.Select(static a => a.Job.Id)]);
        foreach ((RunningAttempt attempt, JobVersion stored) in attempts.Zip(jobs))
        {
            if (stored.Job?.Stop is JobStop.Cancel or JobStop.Delete)
                attempt.Cancel(AttemptEnd.Cancelled);
        }
    }
}
