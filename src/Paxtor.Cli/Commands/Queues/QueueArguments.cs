using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Commands;

/// <summary>The arguments that name a job queue and one of its jobs.</summary>
internal static class QueueArguments
{
    public static Argument<string> Id(ArgumentArity arity) =>
        new("id")
        {
            Description = "The id of the job, as 'paxtor queues jobs' lists it. Put -- before one that starts with @.",
            HelpName = "ID",
            Arity = arity,
        };

    public static Option<string?> Key(string description)
    {
        Option<string?> key = new("--key") { Description = description, HelpName = "key" };
        key.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value.Length: (0 or > NewJob.MaxTextChars) and int length }])
                result.AddError($"--key has {length} characters; expected 1 to {NewJob.MaxTextChars}.");
        });
        return key;
    }

    /// <summary>The inverse of <see cref="QueuesView.Word"/>.</summary>
    public static QueuedJobState StateOf(string word) => Enum.Parse<QueuedJobState>(word, ignoreCase: true);

    /// <summary>Gives a command the queue as its first argument, and an action for a queue that exists.</summary>
    public static Command Set(Command command, Func<ClientCall, JobQueueInfo, Task> action)
    {
        Argument<string> name = new("queue")
        {
            Description = "The name that the application passes to AddJobQueue.",
            HelpName = "QUEUE",
        };
        command.Arguments.Insert(0, name);
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            JobQueueInfo queue = await FindQueueAsync(call, call.Get(name)).ConfigureAwait(false);
            await action(call, queue).ConfigureAwait(false);
            return ExitCodes.Ok;
        });
    }

    public static async Task<QueuedJob> FindJobAsync(ClientCall call, JobQueueInfo queue, string id)
    {
        if (id.Length is 0 or > NewJob.MaxTextChars)
            throw new CommandException(
                ExitCodes.Usage,
                $"the job's id has {id.Length} characters; expected 1 to {NewJob.MaxTextChars}."
            );
        return await call.Node.GetJobQueues().GetJobAsync(queue.Name, id, call.Stop).ConfigureAwait(false)
            ?? throw new CommandException(
                ExitCodes.Absent,
                $"the queue {queue.Name} has no job {QueuesView.Quote(id)}. It may have completed. "
                    + $"To list the jobs: paxtor queues jobs {queue.Name}"
            );
    }

    private static async Task<JobQueueInfo> FindQueueAsync(ClientCall call, string name)
    {
        IJobQueues queues = call.Node.GetJobQueues();
        JobQueueInfo? queue = QueueKeys.IsName(name)
            ? await queues.GetAsync(name, call.Stop).ConfigureAwait(false)
            : null;
        if (queue is not null)
            return queue;

        IReadOnlyList<JobQueueInfo> all = await queues.ListAsync(call.Stop).ConfigureAwait(false);
        string[] near = [.. all.Select(static q => q.Name).Where(known => Spelling.IsNear(name, known))];
        string remedy = near.Length > 0 ? $"Did you mean {Output.Some(near)}?" : "To list the queues: paxtor queues";
        throw new CommandException(
            ExitCodes.Absent,
            $"there is no queue {Output.Shorten(QueuesView.Quote(name))}. {remedy}"
        );
    }
}
