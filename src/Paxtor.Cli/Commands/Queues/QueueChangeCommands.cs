using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor queues retry</c>, <c>cancel</c>, <c>delete</c>, <c>pause</c> and <c>resume</c>.</summary>
internal static class QueueChangeCommands
{
    private const string JobExitCodes = """


        Exit codes: 0 done; 64 usage error; 65 the job's state does not allow it; 66 no such queue or job; 69 no quorum;
        77 access denied for this credential; 78 invalid configuration.
        """;

    private const string QueueExitCodes = """


        Exit codes: 0 done; 64 usage error; 66 no such queue; 69 no quorum; 77 access denied for this credential; 78
        invalid configuration.
        """;

    private const string RetryDescription = """
        Makes a failed or scheduled job due now.

        A failed job gets all its retries again. --all-failed skips the jobs that were cancelled.
        """;

    private const string CancelDescription = """
        Moves a job to the failed list.

        A recurring job only skips its current or next run. A running job's token is cancelled, and it stays running
        until its handler returns.
        """;

    private const string DeleteDescription = """
        Deletes a job and its schedule, or all jobs in some states.

        A running job's token is cancelled, and it stays running until its handler returns. With --all-failed or
        --state, the command asks for confirmation.

        --state keeps recurring jobs, and those that are enqueued after the command has started. Deleting a key's ready
        job makes its next blocked job ready, so pass --state blocked,ready to delete all that are due. Pause the queue
        first, or its workers continue to start them meanwhile.
        """;

    private const string PauseDescription = """
        Pauses a queue until it is resumed.

        Running jobs continue, and jobs can still be enqueued, but none starts. The pause survives restarts.
        """;

    public static void AddTo(Command parent)
    {
        parent.Add(CreateRetry());
        parent.Add(CreateCancel());
        parent.Add(CreateDelete());
        parent.Add(QueueArguments.Set(new("pause", PauseDescription + QueueExitCodes), PauseAsync));
        parent.Add(QueueArguments.Set(new("resume", "Resumes a paused queue." + QueueExitCodes), ResumeAsync));
    }

    private static Command CreateRetry()
    {
        Command command = new("retry", RetryDescription + JobExitCodes);
        (Argument<string> id, Option<bool> allFailed) = AddIdAndAllFailed(command);
        command.Validators.Add(parsed =>
        {
            bool hasId = parsed.GetValue(id) is not null;
            if (hasId == parsed.GetValue(allFailed))
                parsed.AddError("Pass the queue, and either the id of a job or --all-failed.");
        });
        return QueueArguments.Set(command, async (call, queue) =>
        {
            if (call.Get(allFailed))
            {
                int count = await Operator(call, queue).RetryFailedAsync(call.Stop).ConfigureAwait(false);
                string skipped = count < queue.Failed ? " Cancelled jobs are retried only by id." : "";
                Output.Line($"Requeued {FailedJobs(count)}.{skipped}{Obstacle(queue)}");
                return;
            }

            QueuedJob job = await QueueArguments.FindJobAsync(call, queue, call.Get(id)).ConfigureAwait(false);
            bool isDone = await Operator(call, queue).RetryAsync(job.Id, call.Stop).ConfigureAwait(false);
            if (!isDone)
                throw Refuse(job, "is neither failed nor scheduled");
            Output.Line($"Requeued {QueuesView.Quote(job.Id)}.{Obstacle(queue)}");
        });
    }

    private static Command CreateCancel()
    {
        Argument<string> id = QueueArguments.Id(ArgumentArity.ExactlyOne);
        return QueueArguments.Set(new("cancel", CancelDescription + JobExitCodes) { id }, async (call, queue) =>
        {
            QueuedJob job = await QueueArguments.FindJobAsync(call, queue, call.Get(id)).ConfigureAwait(false);
            bool isDone = await Operator(call, queue).CancelAsync(job.Id, call.Stop).ConfigureAwait(false);
            if (!isDone)
                throw Refuse(job, "has already failed, completed or been deleted");
            string run = job.Schedule is null ? "" : "one run of ";
            Output.Line($"Cancelled {run}{QueuesView.Quote(job.Id)}.{StillRunning(job)}");
        });
    }

    private static Command CreateDelete()
    {
        Command command = new("delete", DeleteDescription + JobExitCodes);
        (Argument<string> id, Option<bool> allFailed) = AddIdAndAllFailed(command);
        DeletionByState byState = new(command);
        Confirmation confirmation = new(command, onlyWith: allFailed);
        command.Validators.Add(parsed =>
        {
            bool[] choices = [parsed.GetValue(id) is not null, parsed.GetValue(allFailed), byState.IsChosen(parsed)];
            if (choices.Count(static isChosen => isChosen) != 1)
                parsed.AddError("Pass the queue, and either the id of a job or --all-failed or --state.");
        });
        return QueueArguments.Set(command, async (call, queue) =>
        {
            if (byState.IsChosen(call.Parsed.CommandResult))
            {
                await byState.RunAsync(call, queue, Operator(call, queue), confirmation).ConfigureAwait(false);
                return;
            }

            if (call.Get(allFailed))
            {
                string warning = $"This permanently deletes {FailedJobs(queue.Failed)} of the queue {queue.Name}.";
                await confirmation.AskAsync(call.Parsed, warning, call.Stop).ConfigureAwait(false);
                int count = await Operator(call, queue).DeleteFailedAsync(call.Stop).ConfigureAwait(false);
                Output.Line($"Deleted {FailedJobs(count)}.");
                return;
            }

            QueuedJob job = await QueueArguments.FindJobAsync(call, queue, call.Get(id)).ConfigureAwait(false);
            bool isDone = await Operator(call, queue).DeleteAsync(job.Id, call.Stop).ConfigureAwait(false);
            if (!isDone)
                throw Refuse(job, "has just completed or been deleted");
            Output.Line($"Deleted {QueuesView.Quote(job.Id)}.{StillRunning(job)}");
        });
    }

    private static async Task PauseAsync(ClientCall call, JobQueueInfo queue)
    {
        await Operator(call, queue).SetPausedAsync(isPaused: true, call.Stop).ConfigureAwait(false);
        string done = queue.IsPaused ? $"{queue.Name} was already paused." : $"Paused {queue.Name}.";
        Output.Line(done + (queue.Running > 0 ? " Its running jobs continue." : ""));
    }

    private static async Task ResumeAsync(ClientCall call, JobQueueInfo queue)
    {
        await Operator(call, queue).SetPausedAsync(isPaused: false, call.Stop).ConfigureAwait(false);
        Output.Line(queue.IsPaused ? $"Resumed {queue.Name}." : $"{queue.Name} was not paused.");
    }

    private static (Argument<string> Id, Option<bool> AllFailed) AddIdAndAllFailed(Command command)
    {
        Argument<string> id = QueueArguments.Id(ArgumentArity.ZeroOrOne);
        Option<bool> allFailed = new("--all-failed")
        {
            Description = "Select all failed jobs instead of one ID.",
            Arity = ArgumentArity.Zero,
        };
        command.Add(id);
        command.Add(allFailed);
        return (id, allFailed);
    }

    private static QueueOperator Operator(ClientCall call, JobQueueInfo queue) =>
        new(call.Node, queue, Environment.UserName);

    private static CommandException Refuse(QueuedJob job, string reason) =>
        new(ExitCodes.Refused, $"the job {QueuesView.Quote(job.Id)} {reason}, so nothing was changed.");

    private static string FailedJobs(long count) => count == 1 ? "1 failed job" : $"{count} failed jobs";

    private static string StillRunning(QueuedJob job) =>
        job.State == QueuedJobState.Running ? $" It stays running until its handler on {job.Node} returns." : "";

    private static string Obstacle(JobQueueInfo queue) =>
        queue.IsPaused ? " The queue is paused."
        : queue.Nodes == 0 ? " No node has workers for the queue."
        : "";
}
