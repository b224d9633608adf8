using System.CommandLine;
using System.CommandLine.Parsing;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor queues delete --state</c>: its options, its prompt and its report.</summary>
internal sealed class DeletionByState
{
    private static readonly string[] Words = [.. Enum.GetValues<QueuedJobState>().Select(QueuesView.Word)];

    private readonly Option<string[]> states = new("--state")
    {
        Description = $"Select all jobs in these states, comma-separated or repeated: {string.Join(", ", Words)}.",
        HelpName = "states",
    };

    private readonly Option<string?> key = QueueArguments.Key("With --state, select only the jobs with this key.");

    public DeletionByState(Command command)
    {
        states.CompletionSources.Add(Words);
        states.Validators.Add(CheckStates);
        command.Add(states);
        command.Add(key);
        command.Validators.Add(parsed =>
        {
            if (!IsChosen(parsed) && parsed.GetResult(key) is not null)
                parsed.AddError("--key needs --state, such as --state scheduled,blocked,ready.");
            if (IsChosen(parsed) && Console.IsInputRedirected && !parsed.GetValue<bool>("--yes"))
                parsed.AddError("Cannot prompt for confirmation without a terminal. Use --yes if you are sure.");
        });
    }

    public bool IsChosen(CommandResult parsed) => parsed.GetResult(states) is not null;

    public async Task RunAsync(ClientCall call, JobQueueInfo queue, QueueOperator user, Confirmation confirmation)
    {
        IEnumerable<QueuedJobState> chosen = CommonOptions.Items(call.Get(states)!).Select(QueueArguments.StateOf);
        JobSelection selection = await user.SelectAsync(chosen, call.Get(key), call.Stop).ConfigureAwait(false);
        await confirmation.AskAsync(call.Parsed, Warning(queue, selection), call.Stop).ConfigureAwait(false);
        DeletedJobs deleted = await user.DeleteAllAsync(selection, call.Stop).ConfigureAwait(false);

        Output.Line($"Deleted {Count(deleted.Count, "job")}.");
        if (deleted.Count > 0 && selection.States.Contains(QueuedJobState.Running) && queue.Running > 0)
            Output.Line("A running job stays running until its handler returns.");
        if (deleted.RecurringKept > 0)
            Output.Line(
                $"Kept {Count(deleted.RecurringKept, "recurring job")}. Such a job is deleted only by its id; to list "
                    + $"them: paxtor queues jobs {queue.Name} --state recurring"
            );
        if (deleted.Count > 0 && LeavesBlocked(queue, selection))
            Output.Line("Blocked jobs of the same keys were kept, and move up. To delete both: --state blocked,ready");
    }

    private static void CheckStates(OptionResult result)
    {
        string[] words = CommonOptions.Items([.. result.Tokens.Select(static token => token.Value)]);
        string? unknown = words.DefaultIfEmpty("").FirstOrDefault(static word => !Words.Contains(word));
        if (unknown is not null)
            result.AddError($"--state is '{Output.Shorten(unknown)}'; expected any of {string.Join(", ", Words)}.");
    }

    private static string Warning(JobQueueInfo queue, JobSelection selection)
    {
        long?[] counts = [.. selection.States.Select(state => CountOf(queue, state))];
        string count = selection.Key is null && !counts.Contains(null) ? $", currently {counts.Sum()}" : "";
        string blocked = LeavesBlocked(queue, selection) ? " Blocked jobs of their keys will then run." : "";
        return $"This permanently deletes all {selection.Describe()} of the queue {queue.Name}{count}. "
            + $"Recurring jobs are kept.{blocked}";
    }

    private static long? CountOf(JobQueueInfo queue, QueuedJobState state) =>
        state switch
        {
            QueuedJobState.Scheduled => queue.Scheduled,
            QueuedJobState.Blocked => queue.Blocked,
            QueuedJobState.Ready => queue.Ready,
            QueuedJobState.Running => queue.Running,
            QueuedJobState.Failed => queue.Failed,
            _ => null,
        };

    private static bool LeavesBlocked(JobQueueInfo queue, JobSelection selection) =>
        queue.Blocked > 0
        && selection.States.Contains(QueuedJobState.Ready)
        && !selection.States.Contains(QueuedJobState.Blocked);

    private static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
