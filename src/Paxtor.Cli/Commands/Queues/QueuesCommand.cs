using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor queues</c>: lists job queues and their jobs.</summary>
internal static class QueuesCommand
{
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

    private const string ShowDescription = """
        Shows a queued job with its arguments, its request context and its last error.

        Arguments that are not JSON are shown in Base64, which --json has in "bytes".

        Exit codes: 0 shown; 64 usage error; 66 no such queue or job; 69 no quorum; 78 invalid configuration.
        """;

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("queues", Description) { json, QueueJobsCommand.Create(), CreateShow() };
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
