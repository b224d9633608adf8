using System.CommandLine;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor queues</c>: lists job queues and their jobs.</summary>
internal static class QueuesCommand
{
    /// <summary>The rows of a table are held in memory.</summary>
    private const int MaxLimit = 100_000;

    /// <summary>The value of <c>--state</c> that selects by <see cref="QueuedJob.IsFailing"/>.</summary>
    private const string Failing = "failing";

    private const string Description = """
        Lists and pauses job queues, and retries, cancels and deletes their jobs.

        A job is ready if it waits for a worker, blocked if its key is at its limit, and scheduled until its due time or
        retry. OLDEST is the longest that a due job has waited in its state, and NODES counts the nodes with workers.
        STATUS says whether a queue is full, and how many of its recurring jobs have failed and not completed since.
        For cluster singletons with a schedule, see 'paxtor jobs'.

        Exit codes: 0 listed, even if there are none; 64 usage error; 69 no quorum; 78 invalid configuration.

        Examples:
          paxtor queues --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor queues jobs export.v1 --state failed
          paxtor queues show export.v1 acme-weekly
          paxtor queues retry export.v1 --all-failed
          paxtor queues pause export.v1
        """;

    private const string JobsDescription = """
        Lists the jobs of a queue by state, the earliest first.

        A recurring job that fails keeps its schedule, so it is not among the failed jobs: --state failing lists those.
        A job that changes meanwhile may be missed or repeated. Times are in UTC.

        Exit codes: 0 listed, even if there are none; 64 usage error; 66 no such queue; 69 no quorum; 78 invalid
        configuration.
        """;

    private const string ShowDescription = """
        Shows a queued job with its arguments and its last error.

        Arguments that are not JSON are shown in Base64, which --json has in "bytes".

        Exit codes: 0 shown; 64 usage error; 66 no such queue or job; 69 no quorum; 78 invalid configuration.
        """;

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("queues", Description) { json, CreateJobs(), CreateShow() };
        QueueChangeCommands.AddTo(command);
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            IReadOnlyList<JobQueueInfo> queues = await call
                .Node.GetJobQueues()
                .ListAsync(call.Stop)
                .ConfigureAwait(false);
            if (call.Get(json))
                Output.Json(queues.Select(QueuesView.Json));
            else if (queues.Count > 0)
                QueuesView.PrintQueues(queues);
            else
                Output.Line("No job queues found.");
            return ExitCodes.Ok;
        });
    }

    private static Command CreateJobs()
    {
        QueuedJobState[] states = Enum.GetValues<QueuedJobState>();
        Option<string?> only = new("--state") { Description = "List only the jobs in this state." };
        only.AcceptOnlyFromAmong([.. states.Select(QueuesView.Word), Failing]);
        Option<int> limit = new("--limit")
        {
            Description = "The maximum number of jobs in each state.",
            HelpName = "count",
            DefaultValueFactory = static _ => 20,
        };
        limit.Expect($"a number from 1 to {MaxLimit}", static text =>
            int.TryParse(text, out int count) && count is >= 1 and <= MaxLimit
        );
        Option<bool> json = Output.JsonOption();
        return QueueArguments.Set(new("jobs", JobsDescription) { only, limit, json }, async (call, queue) =>
        {
            string? wanted = call.Get(only);
            IJobQueues queues = call.Node.GetJobQueues();
            List<QueuedJob> jobs = [];
            foreach (QueuedJobState state in states.Where(s => wanted is null || wanted == QueuesView.Word(s)))
                await AddAsync(QueuesView.Word(state), queues.ListJobsAsync(queue.Name, state, call.Stop))
                    .ConfigureAwait(false);
            if (wanted == Failing)
                await AddAsync(Failing, queues.ListFailingJobsAsync(queue.Name, call.Stop)).ConfigureAwait(false);
            if (queue.Failing > 0 && wanted is (null or "failed"))
                Output.Warn(
                    $"recurring jobs are failing. To list them: paxtor queues jobs {queue.Name} --state failing"
                );
            if (call.Get(json))
                Output.Json(jobs.Select(QueuesView.Json));
            else if (jobs.Count > 0)
                QueuesView.PrintJobs(jobs);
            else
                Output.Line($"No {wanted ?? "queued"} jobs found.");

            async Task AddAsync(string state, IAsyncEnumerable<QueuedJob> listed) =>
                jobs.AddRange(await TakeAsync(listed, state, call.Get(limit), call.Stop).ConfigureAwait(false));
        });
    }

    private static async Task<IEnumerable<QueuedJob>> TakeAsync(
        IAsyncEnumerable<QueuedJob> listed,
        string state,
        int limit,
        CancellationToken stop
    )
    {
        List<QueuedJob> jobs = await listed
            .Take(limit + 1)
            .Select(static job => job with { Arguments = default })
            .ToListAsync(stop)
            .ConfigureAwait(false);
        if (jobs.Count > limit)
            Output.Warn($"there are more {state} jobs than --limit, which is {limit}.");
        return jobs.Take(limit);
    }

    private static Command CreateShow()
    {
        Argument<string> id = QueueArguments.Id(ArgumentArity.ExactlyOne);
        Option<bool> json = Output.JsonOption();
        return QueueArguments.Set(new("show", ShowDescription) { id, json }, async (call, queue) =>
        {
            QueuedJob job = await QueueArguments.FindJobAsync(call, queue, call.Get(id)).ConfigureAwait(false);
            if (call.Get(json))
                Output.Json(QueuesView.Json(job));
            else
                QueuesView.PrintJob(job);
        });
    }
}
