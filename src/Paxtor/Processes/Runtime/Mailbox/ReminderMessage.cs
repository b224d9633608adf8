using Paxtor.Loop;

namespace Paxtor.Processes;

/// <summary>A reminder in the mailbox of its process.</summary>
/// <param name="reminder">The reminder.</param>
/// <param name="tryBegin">
/// Called before the handler. False if the reminder is not set any more: a message before this one has removed it.
/// </param>
/// <param name="handled">Called when the handler has returned.</param>
/// <param name="failed">Called when the handler has thrown, before that ends the process.</param>
internal sealed class ReminderMessage(
    Reminder reminder,
    Func<bool> tryBegin,
    Action<Reminder> handled,
    Action<Reminder, Exception> failed
) : HandlerMessage
{
    public override bool IsLimited => false;

    protected override async ValueTask Handle(ProcessCell cell)
    {
        // The handler must see the state that was saved with its reminder. The saver gets any error.
        if (cell.Kind.FullyInterleaved && cell.ClusterName!.State!.Stepping is { IsCompleted: false } saving)
        {
            await saving.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
            await Task.Yield();
        }

        if (!tryBegin())
            return;
        if (cell.Target is not IReminderHandler handler)
            throw new ContractException(
                $"{cell.Kind.Name} has the reminder '{reminder.Name}', but no longer implements IReminderHandler: "
                    + "implement it, or delete the state with its reminders (paxtor state delete)."
            );
        CancellationToken cancellationToken = cell.MessageToken;
        await handler.OnReminderAsync(reminder, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);

        // A handler may return early instead of throwing. One that cancels its own token, by exiting, has finished.
        if (cancellationToken.IsCancellationRequested && !cell.HasChosenExit)
            throw new OperationCanceledException(cancellationToken);
    }

    protected override void Handled(ProcessCell cell) => handled(reminder);

    protected override void Failed(Exception error) => failed(reminder, error);
}
