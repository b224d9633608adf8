using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor queues jobs</c>: lists the jobs of a queue.</summary>
internal static class QueueJobsCommand
{
    /// <summary>The rows of a table are held in memory.</summary>
    private const int MaxLimit = 100_000;

    /// <summary>The value of <c>--state</c> that selects by <see cref="QueuedJob.IsFailing"/>.</summary>
    private const string Failing = "failing";

    /// <summary>The value of <c>--state</c> that selects by <see cref="QueuedJob.Schedule"/>.</summary>
    private const string Recurring = "recurring";

    private const string Description = """
        Lists the jobs of a queue by state: failed and completed jobs newest first, and others earliest first.

        With --json, all are earliest first, unless --newest or --key is given.

        --state recurring lists the recurring jobs with their last result and next run. One that fails keeps its
        schedule, so it is not among the failed jobs: --state failing lists those. A job that changes meanwhile may be
        missed or repeated. Times are in UTC.

        Exit codes: 0 listed, even if there are none; 64 usage error; 66 no such queue; 69 no quorum; 78 invalid
        configuration.

        Examples:
          paxtor queues jobs export.v1 --state failed
          paxtor queues jobs export.v1 --key acme
          paxtor queues jobs export.v1 --state recurring
        """;

    public static Command Create()
    {
        string[] states = [.. Enum.GetValues<QueuedJobState>().Select(QueuesView.Word)];
        Option<string?> only = new("--state") { Description = "List only the jobs in this state." };
        only.AcceptOnlyFromAmong([.. states, Failing, Recurring]);
        Option<string?> key = QueueArguments.Key("List only the jobs that were enqueued with this key.");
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
        Option<bool> newest = new("--newest")
        {
            Description = "List failed and completed jobs newest first with --json too.",
            Arity = ArgumentArity.Zero,
        };
        return QueueArguments.Set(new("jobs", Description) { only, key, limit, json, newest }, async (call, queue) =>
        {
            string? wanted = call.Get(only);
            JobSearch search = new(call.Node, queue.Name)
            {
                ListsEarliestFirst = call.Get(json) && !call.Get(newest) && call.Get(key) is null,
            };
            List<QueuedJob> jobs = [];
            foreach (string state in wanted is null ? states : [wanted])
            {
                IAsyncEnumerable<QueuedJob> listed = List(call, search, state, call.Get(key), call.Get(limit));
                jobs.AddRange(await TakeAsync(listed, state, call.Get(limit), call.Stop).ConfigureAwait(false));
            }

            if (queue.Failing > 0 && wanted is (null or "failed"))
                Output.Warn(
                    $"recurring jobs are failing. To list them: paxtor queues jobs {queue.Name} --state failing"
                );
            if (call.Get(json))
                Output.Json(jobs.Select(QueuesView.Json));
            else
                Print(jobs, wanted, call.Get(key));
        });
    }

    private static void Print(List<QueuedJob> jobs, string? state, string? key)
    {
        string withKey = key is null ? "" : $" with the key {QueuesView.Quote(key)}";
        if (jobs.Count == 0)
            Output.Line($"No {state ?? "queued"} jobs{withKey} found.");
        else if (state == Recurring)
            QueuesView.PrintRecurring(jobs);
        else
            QueuesView.PrintJobs(jobs);
    }

    private static IAsyncEnumerable<QueuedJob> List(
        ClientCall call,
        JobSearch search,
        string state,
        string? key,
        int limit
    )
    {
        int count = Math.Min(limit + 1, JobSearch.MaxCount);
        IAsyncEnumerable<QueuedJob> jobs = state switch
        {
            Failing => call.Node.GetJobQueues().ListFailingJobsAsync(search.Queue, call.Stop),
            Recurring => ReadPagesAsync(after => search.ListRecurringAsync(after, JobSearch.MaxCount, call.Stop)),
            _ => ReadPagesAsync(after => search.FindAsync(QueueArguments.StateOf(state), key, after, count, call.Stop)),
        };
        return jobs.Where(job => key is null || job.Key == key);
    }

    private static async IAsyncEnumerable<QueuedJob> ReadPagesAsync(Func<string?, Task<JobPage>> read)
    {
        string? after = null;
        do
        {
            JobPage page = await read(after).ConfigureAwait(false);
            foreach (QueuedJob job in page.Jobs)
                yield return job;
            after = page.Next;
        } while (after is not null);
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
            .Select(static job => job.WithoutContents())
            .ToListAsync(stop)
            .ConfigureAwait(false);
        if (jobs.Count > limit)
            Output.Warn($"there are more {state} jobs than --limit, which is {limit}.");
        return jobs.Take(limit);
    }
}
