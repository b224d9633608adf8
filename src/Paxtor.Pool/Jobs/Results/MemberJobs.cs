using Paxtor.Pool.Values;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// The jobs that one member runs for this node. When that member is lost, those fail that had started.
/// </summary>
/// <param name="node">The member.</param>
/// <param name="incarnation">Its incarnation.</param>
internal sealed class MemberJobs(string node, long incarnation)
{
    private readonly Dictionary<long, PendingJob> jobs = [];
    private bool ended;

    public string Node { get; } = node;

    public long Incarnation { get; } = incarnation;

    /// <returns>False if the member was lost. The job then needs a new <see cref="MemberJobs"/>.</returns>
    public bool TryAdd(PendingJob job)
    {
        lock (jobs)
            return !ended && jobs.TryAdd(job.Number, job);
    }

    public PendingJob? Take(long number)
    {
        lock (jobs)
            return jobs.Remove(number, out PendingJob? job) ? job : null;
    }

    public PendingJob? Find(long number)
    {
        lock (jobs)
            return jobs.GetValueOrDefault(number);
    }

    /// <summary>Records the member's reply to the start of a job.</summary>
    /// <returns>
    /// False if the member was lost meanwhile, and is there again. The job then needs a new <see cref="MemberJobs"/>.
    /// It stays known here too, because its end may come before it has one.
    /// </returns>
    public bool Started(PendingJob job, Pid pid)
    {
        lock (jobs)
        {
            job.Pid = pid;
            return !ended;
        }
    }

    /// <summary>
    /// Marks the jobs that wait behind others of their <see cref="MapLine"/>. Call it when the member is lost, before
    /// any job fails and so leaves its line.
    /// </summary>
    public void MarkWaiting()
    {
        Dictionary<object, int> before = [];
        lock (jobs)
        {
            foreach (PendingJob job in jobs.Values.OrderBy(static j => j.Number))
            {
                if (job.Line is not { } line)
                    continue;
                int taken = before.GetValueOrDefault(line.Map);
                job.IsBehindOthers |= taken >= line.AtOnce;
                before[line.Map] = taken + (job.IsAlone ? line.AtOnce : 1);
            }
        }
    }

    /// <summary>
    /// Takes no more jobs, because the member is lost or has stopped. Returns the jobs whose start the member has
    /// confirmed, for <see cref="Fail"/>. The others fail by the call that starts them, because that call knows whether
    /// the member certainly did nothing. Until then they stay known. The call may have been sent again over a new
    /// connection, and then the job may end before the reply to its start arrives here.
    /// </summary>
    public IReadOnlyList<PendingJob> End()
    {
        lock (jobs)
        {
            ended = true;
            PendingJob[] lost = [.. jobs.Values.Where(static j => j.Pid is not null)];
            foreach (PendingJob job in lost)
                jobs.Remove(job.Number);
            return lost;
        }
    }

    /// <summary>Fails jobs that <see cref="End"/> has returned, or whose start was interrupted.</summary>
    /// <param name="lost">The jobs.</param>
    /// <param name="reason">The reason why the member is gone, as its monitor reports it.</param>
    /// <param name="end">The way in which the member ended. Null if it is unknown.</param>
    public void Fail(IReadOnlyList<PendingJob> lost, ExitReason reason, WorkerEnd? end)
    {
        foreach (PendingJob job in lost)
            job.TrySetException(
                new JobLostException(Node, job.Pid, job.Job.Method.Name, end?.Reason ?? reason.ToString())
                {
                    Number = job.Number,
                    WasAlone = job.HasBegunAlone,
                    WasWaiting = job.IsAlone ? !job.HasBegunAlone : job.IsBehindOthers,
                    LastLines = end?.LastLines ?? [],
                }
            );
    }
}

/// <summary>A job whose result is awaited on this node.</summary>
/// <param name="number">Its number on this node.</param>
/// <param name="job">The job.</param>
/// <param name="isAlone">Whether no other job may run beside it.</param>
internal sealed class PendingJob(long number, CapturedJob job, bool isAlone = false)
    : TaskCompletionSource<JobOutcome>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    private ValueBuffer? pieces;

    public long Number { get; } = number;

    public CapturedJob Job { get; } = job;

    public bool IsAlone { get; } = isAlone;

    /// <summary>Whether the member has reported that it begins, and that no other job runs there.</summary>
    public bool HasBegunAlone { get; set; }

    /// <inheritdoc cref="JobPlacement.Line"/>
    public MapLine? Line { get; init; }

    /// <summary>Whether earlier jobs of its map took all slots when its member was lost.</summary>
    public bool IsBehindOthers { get; set; }

    /// <summary>Its process, once it is known.</summary>
    public Pid? Pid { get; set; }

    /// <summary>Adds a piece of a large result. Only one thread at a time.</summary>
    /// <returns>False if the result is no longer awaited.</returns>
    public bool AddPiece(int length, int offset, ReadOnlySpan<byte> piece)
    {
        if (offset == 0)
            pieces = new ValueBuffer(length);
        if (Task.IsCompleted)
            return false;
        try
        {
            if (pieces?.Count == offset && pieces.Add(piece))
                return true;
            FailIncomplete();
        }
        catch (LimitReachedException e)
        {
            pieces = null;
            TrySetException(
                new LimitReachedException($"The job {Job.Method} ran, but its result was not received: {e.Message}")
            );
        }

        return false;
    }

    /// <summary>Ends the job.</summary>
    public void End(JobOutcome outcome)
    {
        if (outcome.IsInPieces)
        {
            if (pieces is not { IsComplete: true })
            {
                FailIncomplete();
                return;
            }

            outcome.Result = pieces.Bytes;
        }

        TrySetResult(outcome);
    }

    private void FailIncomplete() =>
        TrySetException(new PoolException($"The result of the job {Job.Method} arrived incomplete."));
}
