using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor jobs</c>: lists, shows, runs, cancels, pauses and resumes scheduled jobs.</summary>
internal static class JobsCommand
{
    private const string Description = """
        Lists, runs, cancels, pauses and resumes scheduled jobs.

        A scheduled job is a cluster singleton with a schedule. Each line shows its key, schedule, status, leader, next
        due time and last completed attempt. Times are in UTC. For the jobs of a job queue, see 'paxtor queues'.

        Exit codes: 0 listed, even if there are none; 64 usage error; 65 unreadable records were skipped; 69 no quorum;
        78 invalid configuration.

        Examples:
          paxtor jobs --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor jobs show report
          paxtor jobs run report
          paxtor jobs cancel report
          paxtor jobs pause report
        """;

    private const string ShowDescription = """
        Shows a job with its next due times and up to 20 recent attempts.

        Exit codes: 0 shown; 64 usage error; 65 its record is unreadable; 66 no such job; 69 no quorum; 78 invalid
        configuration.
        """;

    private const string ChangeExitCodes = """


        Exit codes: 0 done; 64 usage error; 65 the store is full; 66 no such job; 69 no quorum; 77 access denied for
        this credential; 78 invalid configuration.
        """;

    private const string RunDescription = """
        Requests an extra run of a job.

        The command returns once the request is durable. The run starts as soon as no other is in progress, even if the
        job is paused, and does not change the schedule. Requests that wait at the same time share one run.
        """;

    private const string CancelDescription = """
        Cancels the run of a job that is in progress.

        The command returns once the order is durable. The run's stopping token is cancelled, and it is not retried.
        Until it returns, the job's status is "told to stop, still running". The schedule is unchanged.

        Exit codes: 0 done; 64 usage error; 65 the job's leader cannot save its history; 66 no such job, or no run in
        progress; 69 no quorum; 77 access denied for this credential; 78 invalid configuration.
        """;

    private const string PauseDescription = """
        Pauses a job until it is resumed.

        A run in progress continues, but no scheduled run or retry starts. The pause survives restarts.
        """;

    private const string ResumeDescription = """
        Resumes a paused job.

        Due times within the pause are skipped, unless the job has only one.
        """;

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("jobs", Description) { json };
        Client.Set(command, ClusterUse.Reads, async call =>
        {
            SkippedRecords skipped = new();
            IReadOnlyList<ScheduledJobInfo> jobs = await call
                .Node.Admin.Jobs.ListAsync(skipped, call.Stop)
                .ConfigureAwait(false);
            if (call.Get(json))
                Output.Json(jobs.Select(JobsView.Json));
            else if (jobs.Count > 0)
                JobsView.PrintList(jobs, TimeProvider.System.GetUtcNow());
            else if (skipped.All.Count == 0)
                Output.Line("No scheduled jobs found.");
            return Unreadable.Report(skipped);
        });
        command.Add(CreateShow());
        command.Add(Create("run", RunDescription + ChangeExitCodes, RunAsync));
        command.Add(Create("cancel", CancelDescription, CancelAsync));
        command.Add(Create("pause", PauseDescription + ChangeExitCodes, PauseAsync));
        command.Add(Create("resume", ResumeDescription + ChangeExitCodes, ResumeAsync));
        return command;
    }

    private static Command CreateShow()
    {
        Option<bool> json = Output.JsonOption();
        Command command = Create("show", ShowDescription, (call, _, job) =>
        {
            if (call.Get(json))
                Output.Json(JobsView.Json(job));
            else
                JobsView.PrintJob(job, TimeProvider.System.GetUtcNow());
            return Task.CompletedTask;
        });
        command.Add(json);
        return command;
    }

    private static async Task RunAsync(ClientCall call, IScheduledJobs jobs, ScheduledJobInfo job)
    {
        DateTimeOffset due = await jobs.RunNowAsync(job.Key, call.Stop).ConfigureAwait(false);
        string start =
            job.Leader is null ? " It starts once a node that registers the job takes it over."
            : job.RunningOn is not null ? " It starts after the run in progress."
            : "";
        Output.Line($"Requested a run of {job.Key}, with the due time {JobsView.Time(due)}.{start}");
    }

    private static async Task CancelAsync(ClientCall call, IScheduledJobs jobs, ScheduledJobInfo job)
    {
        DateTimeOffset due = job.RunningDue ?? default;
        if (!await jobs.CancelAsync(job.Key, due, call.Stop).ConfigureAwait(false))
            throw new CommandException(
                ExitCodes.Absent,
                (job.RunningOn is null ? $"{job.Key} has no run in progress" : $"the run of {job.Key} has just ended")
                    + ", so nothing was cancelled. To stop retries and later runs: paxtor jobs pause"
            );
        Output.Line(
            $"Cancelled the run of {job.Key} for {JobsView.Time(due)} on {job.RunningOn}."
                + (job.IsStopping ? " It was told to stop before; if it ignores that, restart its node." : "")
        );
    }

    private static async Task PauseAsync(ClientCall call, IScheduledJobs jobs, ScheduledJobInfo job)
    {
        await jobs.PauseAsync(job.Key, call.Stop).ConfigureAwait(false);
        Output.Line(
            (job.IsPaused ? $"{job.Key} was already paused." : $"Paused {job.Key}.")
                + (job.RunningOn is { } node ? $" The run in progress on {node} continues." : "")
        );
    }

    private static async Task ResumeAsync(ClientCall call, IScheduledJobs jobs, ScheduledJobInfo job)
    {
        await jobs.ResumeAsync(job.Key, call.Stop).ConfigureAwait(false);
        Output.Line(job.IsPaused ? $"Resumed {job.Key}." : $"{job.Key} was not paused.");
    }

    /// <summary>Makes a command that looks up one job, and acts on it.</summary>
    private static Command Create(
        string name,
        string description,
        Func<ClientCall, IScheduledJobs, ScheduledJobInfo, Task> action
    )
    {
        KeyArgument argument = new(about: "The key that the application passes to AddClusterSingleton.");
        Command command = new(name, description);
        argument.AddTo(command);
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            KeySearch search = await argument.SearchAsync(call, KeyScope.Singletons).ConfigureAwait(false);
            IScheduledJobs jobs = call.Node.Admin.Jobs.As(Environment.UserName);
            try
            {
                ScheduledJobInfo job = await jobs.GetAsync(search.Meant, call.Stop).ConfigureAwait(false);
                search.Take();
                await action(call, jobs, job).ConfigureAwait(false);
                return ExitCodes.Ok;
            }
            catch (ScheduledJobNotFoundException)
            {
                string problem = search.Exists
                    ? $"the singleton {search.Given} has no schedule."
                    : $"there is no scheduled job {search.Given}.";
                return Output.Fail(ExitCodes.Absent, search.Absent(problem, "To list the jobs: paxtor jobs"));
            }
        });
    }
}
