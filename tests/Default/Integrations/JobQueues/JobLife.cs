namespace Paxtor.JobQueues.Tests;

/// <summary>One job id under random requests, attempts and passing time. Each step checks its transition.</summary>
/// <param name="random">Chooses the options and the steps.</param>
/// <param name="seen">Receives the names of the cases that were checked.</param>
internal sealed class JobLife(Random random, HashSet<string> seen)
{
    private const long Minute = 60_000;
    private static readonly TimeSpan KeepFailed = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan Postponement = TimeSpan.FromMinutes(40);

    private readonly JobQueueOptions options = new()
    {
        MaxRetries = random.Next(4),
        LimitPerKey = random.Next(1, 3),
        BackOff = TimeSpan.FromMinutes(random.Next(1, 4)),
        MaxBackOff = TimeSpan.FromMinutes(random.Next(4, 30)),
        KeepCompleted = TimeSpan.FromMinutes(random.Next(2) * 10),
    };

    private StoredJob? job;
    private Moment moment = new(Now: 1_800_000_000_000, Order: 0, IsPaused: false, IsFull: false);

    public void Step()
    {
        moment = new Moment(
            moment.Now + (random.Next(3) == 0 ? random.NextInt64(20 * Minute) : 0),
            moment.Order + 1,
            IsPaused: random.Next(10) == 0,
            IsFull: random.Next(10) == 0
        );
        StoredJob? before = job;
        bool endsAttempt = before?.Stage == JobStage.Running && random.Next(4) > 0;
        if (endsAttempt)
            End(random.GetItems(Enum.GetValues<AttemptEnd>(), 1)[0]);
        else
            Request();

        if (before?.Stage == JobStage.Running && !endsAttempt)
            Assert.Equal((JobStage.Running, before.Lease, before.Attempts), (job?.Stage, job?.Lease, job?.Attempts));
        CheckRecord();
    }

    /// <summary>Whatever has happened, a job that has not failed runs again without anyone's help.</summary>
    public void RunToSuccess()
    {
        if (job?.Stage == JobStage.Running)
            End(AttemptEnd.Lost);
        if (job is null || job.Stage is JobStage.Failed or JobStage.Completed)
            return;
        moment = moment with { Now = Math.Max(moment.Now, job.At), IsPaused = false };
        Elapse();
        Claim();
        Assert.Equal(JobStage.Running, job.Stage);
        End(AttemptEnd.Completed);
    }

    private void Request()
    {
        Action[] requests = [Enqueue, Enqueue, Elapse, Elapse, Claim, Claim, Claim, Claim, Retry, ExpireFailed];
        Action[] rare = [Cancel, Cancel, Delete];
        Action[] chosen = random.Next(10) == 0 ? rare : requests;
        chosen[random.Next(chosen.Length)]();
    }

    private void Enqueue()
    {
        Schedule?[] schedules = [null, Schedule.In(TimeSpan.FromMinutes(5)), Schedule.Cron("*/15 * * * *")];
        EnqueueOptions wanted = new()
        {
            Id = "a",
            Key = random.Next(2) == 0 ? null : "key",
            Schedule = schedules[random.Next(schedules.Length)],
            Replace = random.Next(4) == 0,
        };
        byte[] arguments = BitConverter.GetBytes(moment.Order);
        StoredJob sent = NewJob.Create(arguments, wanted, DateTimeOffset.FromUnixTimeMilliseconds(moment.Now)).Record;
        sent = sent with { Context = arguments };
        StoredJob? before = job;
        job = JobTransitions.Enqueue(before, sent, wanted.Replace, moment);

        bool isExpired = before?.Stage == JobStage.Completed && before.At <= moment.Now;
        bool isDeleted = before is null || (before.Stop == JobStop.Delete && before.Successor is null);
        if (!wanted.Replace && !isExpired && !isDeleted)
        {
            Assert.Same(before, job);
            seen.Add("duplicate");
            return;
        }

        Assert.Same(arguments, (job.Successor ?? job).Arguments);
    }

    private void Elapse()
    {
        StoredJob? before = job;
        job = JobTransitions.Elapse(before, moment);
        if (before?.At > moment.Now || before?.Stage is not (JobStage.Scheduled or JobStage.Completed))
            Assert.Same(before, job);
        else if (before.Stage == JobStage.Completed)
            Assert.Null(job);
        else
            Assert.True(job?.Stage is JobStage.Ready or JobStage.Blocked);
    }

    private void Claim()
    {
        if (job?.Stage == JobStage.Blocked)
            job = job with { Stage = JobStage.Ready, IsAdmitted = true }; // As KeyAdmission does.
        StoredJob? before = job;
        job = JobTransitions.Claim(before, lease: moment.Order, worker: 0, "node", moment);
        if (before?.Stage != JobStage.Ready || moment.IsPaused)
        {
            Assert.Same(before, job);
            return;
        }

        Assert.True(JobTransitions.RunsUnder(job, moment.Order));
        Assert.Equal(before.Attempts + 1, job!.Attempts);
    }

    private void Retry()
    {
        StoredJob? before = job;
        job = JobTransitions.Retry(before, moment);
        if (before?.Stage is JobStage.Failed or JobStage.Scheduled)
            Assert.True(job?.Stage is JobStage.Ready or JobStage.Blocked);
        else
            Assert.Same(before, job);
        if (before?.Stage == JobStage.Failed)
            Assert.Equal(0, job!.Attempts);
    }

    private void Cancel()
    {
        StoredJob? before = job;
        job = JobTransitions.Cancel(before, moment);
        Assert.Equal(before?.IsFailing, job?.IsFailing);
        if (before?.Stage is not (JobStage.Scheduled or JobStage.Blocked or JobStage.Ready))
            return;
        Assert.Equal(before.Recurrence is null ? JobStage.Failed : JobStage.Scheduled, job!.Stage);
        if (before.IsFailing)
            seen.Add("cancelled while failing");
    }

    private void Delete()
    {
        job = JobTransitions.Delete(job);
        Assert.True(job is null or { Stop: JobStop.Delete, Successor: null });
    }

    private void ExpireFailed()
    {
        StoredJob? before = job;
        job = JobTransitions.ExpireFailed(before, KeepFailed, moment);
        bool isOld = before?.Stage == JobStage.Failed && moment.Now - before.At >= KeepFailed.TotalMilliseconds;
        Assert.Same(isOld ? null : before, job);
        if (isOld)
            seen.Add("failed job expired");
    }

    private void End(AttemptEnd end)
    {
        StoredJob running = job!;
        job = JobTransitions.End(running, end, new string('x', 3000), options, random, moment, Postponement);
        Assert.NotEqual(JobStage.Running, job?.Stage);
        if (running.Successor is not null)
        {
            Assert.Same(running.Successor.Arguments, job?.Arguments);
            seen.Add("replaced while running");
        }
        else if (running.Stop == JobStop.Delete)
        {
            Assert.Null(job);
        }
        else if (end == AttemptEnd.Completed)
        {
            CheckCompletion(running);
        }
        else if (running.Stop == JobStop.Cancel)
        {
            Assert.Equal(running.Recurrence is null ? JobStage.Failed : JobStage.Scheduled, job?.Stage);
        }
        else if (end == AttemptEnd.ShutDown)
        {
            Assert.Equal(
                (JobStage.Ready, running.Attempts - 1, running.Error),
                (job?.Stage, job?.Attempts, job?.Error)
            );
            seen.Add("shut down");
        }
        else if (end == AttemptEnd.Postponed)
        {
            Assert.Equal(
                (JobStage.Scheduled, moment.Now + (40 * Minute), running.Attempts - 1, running.Error, running.LastRun),
                (job?.Stage, job?.At, job?.Attempts, job?.Error, job?.LastRun)
            );
            Assert.Equal(running.IsAdmitted && options.LimitPerKey == 1, job!.IsAdmitted);
            seen.Add("postponed");
        }
        else
        {
            CheckFailure(running, end);
        }
    }

    private void CheckCompletion(StoredJob running)
    {
        seen.Add("completed");
        Assert.Equal("", job?.Error ?? "");
        if (running.Recurrence is null)
        {
            Assert.Equal(options.KeepCompleted > TimeSpan.Zero ? JobStage.Completed : null, job?.Stage);
            return;
        }

        Assert.Equal((JobStage.Scheduled, 0, 0), (job!.Stage, job.Attempts, job.At % (15 * Minute)));
        Assert.True(job.Due > running.Due);
        Assert.Equal((RunResult.Completed, moment.Now), (job.LastRun?.Result, job.LastRun?.Ended));
    }

    private void CheckFailure(StoredJob running, AttemptEnd end)
    {
        Assert.NotNull(job);
        Assert.Same(running.Arguments, job.Arguments);
        Assert.Equal(moment.IsFull ? 100 : 2000, job.Error.Length);
        Assert.Equal(running.Recurrence is not null, job.IsFailing);
        long delay = job.At - moment.Now;
        Assert.Equal(running.Recurrence is null ? null : RunResult.Failed, job.LastRun?.Result);
        bool isLast = running.Attempts > options.MaxRetries || end == AttemptEnd.Abandoned;
        if (isLast && running.Recurrence is null)
        {
            Assert.Equal(JobStage.Failed, job.Stage);
            seen.Add("given up");
        }
        else if (isLast)
        {
            Assert.Equal((JobStage.Scheduled, 0), (job.Stage, job.Attempts));
            Assert.True(delay > 0);
            seen.Add("run given up");
        }
        else if (end == AttemptEnd.Lost && !running.WasLost)
        {
            Assert.Equal((JobStage.Ready, running.Attempts), (job.Stage, job.Attempts));
            seen.Add("failed over");
        }
        else
        {
            double doubled = options.BackOff.TotalMilliseconds * Math.Pow(2, running.Attempts - 1);
            double longest = Math.Min(doubled, options.MaxBackOff.TotalMilliseconds);
            double shortest = running.Recurrence is null ? (0.75 * longest) - 1 : 1;
            Assert.Equal((JobStage.Scheduled, running.Attempts), (job.Stage, job.Attempts));
            Assert.InRange(delay, shortest, longest);
            Assert.Equal(running.IsAdmitted && options.LimitPerKey == 1, job.IsAdmitted);
            seen.Add("backed off");
        }
    }

    /// <summary>Checks what holds for any stored record.</summary>
    private void CheckRecord()
    {
        if (job is null)
            return;
        Assert.Equal(job.Encode(), StoredJob.Decode(job.Id, job.Encode()).Encode());
        Assert.Equal(job.Arguments, StoredJob.Decode(job.Id, job.Encode()).Context); // They are enqueued alike.
        Assert.InRange(job.Attempts, 0, options.MaxRetries + 1);
        if (job.Stage != JobStage.Running)
            Assert.Equal((0, JobStop.None, null), (job.Lease, job.Stop, job.Successor));

        // A job with a key never runs outside its limit, and never holds the key when it cannot run.
        if (job.Stage is JobStage.Ready or JobStage.Running)
            Assert.Equal(job.Key.Length > 0, job.IsAdmitted);
        if (job.Stage is JobStage.Blocked or JobStage.Failed or JobStage.Completed)
            Assert.False(job.IsAdmitted);
    }
}
