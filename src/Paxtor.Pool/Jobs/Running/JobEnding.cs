using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Pool.Members;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Ends the jobs of one member that exceed their time-out, and those that go on after their exit was requested. First
/// the token of the job is cancelled. After <see cref="PoolLimits.JobExitTimeout"/>, the programs that it has started
/// are killed. A job that does not end then either is given up. Its caller gets the outcome, and its worker takes no
/// more jobs. When only such jobs are left on the worker, it ends, and the master starts it again.
/// Other members go on with a job that they gave up.
/// </summary>
/// <remarks>.NET cannot abort running code, so only the worker's exit stops a job that ignores its token.</remarks>
/// <param name="member">The member.</param>
/// <param name="report">Reports the outcome of a job that is given up.</param>
/// <param name="log">The logger.</param>
internal sealed partial class JobEndings(PoolNode member, Func<JobEnding, JobOutcome, Task> report, ILogger log)
{
    /// <summary>The time that a job has to end after its programs were killed.</summary>
    private static readonly TimeSpan AfterKill = TimeSpan.FromSeconds(1);

    /// <summary>The time to report a job that was given up, before its worker may end.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(5);

    private readonly HashSet<JobEnding> jobs = [];
    private int givenUp;

    /// <summary>Whether this member is a worker that takes no more jobs. Thread-safe.</summary>
    public bool IsClosed => member.Role == PoolRole.Worker && Volatile.Read(ref givenUp) > 0;

    /// <summary>
    /// Whether this member is drained, and has no job left but those that were given up. It gets no more then.
    /// </summary>
    public bool IsDrained => member.IsDraining && IsDone();

    /// <summary>The number of jobs that were given up, and go on. Thread-safe.</summary>
    public int GivenUpCount => Volatile.Read(ref givenUp);

    /// <summary>Records a job that this member has accepted. The caller must remove it in the end.</summary>
    /// <param name="request">The job.</param>
    /// <param name="isRunning">Whether its process runs already, so that no other member can get it.</param>
    /// <returns>False if this member takes no more jobs.</returns>
    public bool TryAdd(JobRequest request, bool isRunning = false)
    {
        JobEnding job = new(request);
        lock (jobs)
        {
            if ((IsClosed || member.IsDraining) && !isRunning)
                return false;
            jobs.Add(job);
        }

        request.Ending = job;
        return true;
    }

    /// <summary>Records that a job is over, and that its outcome was reported.</summary>
    public void Remove(JobEnding job)
    {
        lock (jobs)
        {
            if (jobs.Remove(job) && job.IsGivenUp)
                givenUp--;
        }

        JobMark.Return(job.Mark);
    }

    /// <summary>
    /// Does what is due. Called several times a second, on a thread that no job can hold up.
    /// </summary>
    public void Check()
    {
        List<JobEnding>? due = null;
        lock (jobs)
        {
            foreach (JobEnding job in jobs)
            {
                if (job.IsDue(member.Time, member.Limits.JobExitTimeout))
                    (due ??= []).Add(job);
            }
        }

        foreach (JobEnding job in due ?? [])
        {
            if (job.ExitRequestedAt == 0)
            {
                job.TimeOut();
                continue;
            }

            // Repeated, because a program that was found may have started another one since.
            job.KillPrograms(IsAlone(job), member.Time);
            // Not from the request to exit: after a pause of this process, the job would have no time to end.
            if (member.Time.GetElapsedTime(job.KilledAt) > AfterKill)
                GiveUp(job);
        }

        if (IsClosed && IsDone())
            member.LoseMaster("a job did not stop when it was cancelled, and no other job is left.");
    }

    /// <summary>Whether only jobs are left that were given up, and their callers know it.</summary>
    private bool IsDone()
    {
        lock (jobs)
            return jobs.All(j =>
                j.IsGivenUp && (j.IsReported || member.Time.GetElapsedTime(j.GivenUpAt) > ReportTimeout)
            );
    }

    /// <summary>Whether all other jobs whose methods run were cancelled too.</summary>
    private bool IsAlone(JobEnding job)
    {
        lock (jobs)
            return jobs.All(j => j == job || !j.IsRunning || j.ExitRequestedAt != 0);
    }

    private void GiveUp(JobEnding job)
    {
        bool isWorker = member.Role == PoolRole.Worker;
        string next = isWorker
            ? $"The worker {member.Name} will {(member.IsDraining ? "exit" : "be replaced")} when its "
                + "other jobs have finished."
            : $"It keeps running and holds its slots, because {member.Name} is not a worker and cannot be replaced.";
        JobOutcome? outcome;
        lock (jobs)
        {
            outcome = jobs.Contains(job) ? job.GiveUp($"It did not stop when it was cancelled. {next}") : null;
            if (outcome is null)
                return;
            givenUp++;
            job.GivenUpAt = member.Time.GetTimestamp();
        }

        LogGivenUp(log, outcome.Pid, job.Method, member.Limits.JobExitTimeout, next);
        _ = ReportAsync();

        async Task ReportAsync()
        {
            await report(job, outcome).ConfigureAwait(false);
            job.IsReported = true;
        }
    }

    [LoggerMessage(
        EventId = 555,
        Level = LogLevel.Warning,
        Message = "The job {Pid} ({Method}) did not stop within {Timeout} of being asked to exit. {Next}"
    )]
    private static partial void LogGivenUp(ILogger log, Pid pid, string method, TimeSpan timeout, string next);
}

/// <summary>The end of one job, as <see cref="JobEndings"/> sees to it.</summary>
/// <param name="request">The job.</param>
internal sealed class JobEnding(JobRequest request)
{
    private ProcessCell? process;
    private long begunAt;
    private int killed;
    private bool isTimedOut;

    public JobRequest Request { get; } = request;

    /// <summary>The name of the job's method, once it runs.</summary>
    public string Method { get; private set; } = "";

    /// <summary>See <see cref="JobMark"/>.</summary>
    public int Mark { get; private set; }

    /// <summary>Whether the job's method runs.</summary>
    public bool IsRunning => Volatile.Read(ref process) is not null;

    /// <summary>The time stamp at which the request to exit was seen. 0 if there was none.</summary>
    public long ExitRequestedAt { get; private set; }

    /// <summary>The time stamp at which its programs were killed for the first time. 0 before.</summary>
    public long KilledAt { get; private set; }

    /// <summary>Whether the job goes on, and its outcome was reported all the same.</summary>
    public bool IsGivenUp { get; private set; }

    /// <summary>The time stamp at which the job was given up.</summary>
    public long GivenUpAt { get; set; }

    /// <summary>Whether the outcome of a job that was given up was reported.</summary>
    public bool IsReported { get; set; }

    /// <summary>Records that the job's method begins, on the calling thread.</summary>
    public void Begin(ProcessContext context, string method)
    {
        Mark = JobMark.Take();
        JobMark.Set(Mark);
        lock (this)
            (process, Method, begunAt) = ((ProcessCell)context, method, BootTimeProvider.Instance.GetTimestamp());
    }

    /// <summary>Records that the method has ended.</summary>
    /// <param name="outcome">Its outcome.</param>
    /// <returns>The outcome to report. It is another one if the job exceeded its time-out.</returns>
    public JobOutcome End(JobOutcome outcome)
    {
        lock (this)
        {
            process = null;
            return isTimedOut
                ? TimedOut(
                    outcome.Pid,
                    killed == 0
                        ? "It was cancelled and has stopped."
                        : $"It stopped after {killed} of the programs that it had started were killed."
                )
                : outcome;
        }
    }

    /// <summary>Whether <see cref="JobEndings"/> has to do something about the job now.</summary>
    public bool IsDue(TimeProvider time, TimeSpan exitTimeout)
    {
        lock (this)
        {
            if (process is null || IsGivenUp)
                return false;
            if (process.ExitReason is null)
                return Request.Timeout is { } timeout && time.GetElapsedTime(begunAt) > timeout;
            if (ExitRequestedAt == 0)
                ExitRequestedAt = time.GetTimestamp();
            return time.GetElapsedTime(ExitRequestedAt) > exitTimeout;
        }
    }

    /// <summary>
    /// Requests the exit of the job because of its time-out. Does nothing if it has ended, or if its exit was
    /// requested.
    /// </summary>
    public void TimeOut()
    {
        lock (this)
            isTimedOut = process?.RequestExit(ExitReason.ShutdownWith("it timed out")) == true;
    }

    /// <summary>Kills the programs that the job has started.</summary>
    /// <param name="isAlone">Whether no other job runs that must go on.</param>
    /// <param name="time">The clock.</param>
    public void KillPrograms(bool isAlone, TimeProvider time)
    {
        // The job may end at once, and its outcome says how many were killed.
        lock (this)
            killed += JobMark.Kill(Mark, begunAt, isAlone);
        if (KilledAt == 0)
            KilledAt = time.GetTimestamp();
    }

    /// <summary>Gives the job up.</summary>
    /// <returns>Its outcome. Null if it has ended.</returns>
    public JobOutcome? GiveUp(string done)
    {
        lock (this)
        {
            if (process is not { } running)
                return null;
            IsGivenUp = true;
            return isTimedOut
                ? TimedOut(running.Pid, done)
                : new JobOutcome(Request.Number, JobOutcomeKind.ExitRequested, running.Pid)
                {
                    Reason = running.ExitReason,
                    Remark = done,
                    MayRun = true,
                };
        }
    }

    private JobOutcome TimedOut(Pid pid, string done) =>
        new(Request.Number, JobOutcomeKind.TimedOut, pid)
        {
            Timeout = Request.Timeout ?? default,
            Fault = FaultInfo.Of(new JobTimeoutException(Request.Timeout ?? default, pid, Method, done)),
            Remark = done,
            MayRun = IsGivenUp,
        };
}
