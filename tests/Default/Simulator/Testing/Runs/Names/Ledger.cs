using System.Collections.Immutable;

namespace Paxtor.Testing.Tests.Runs.Names;

[ProcessContract("ledger")]
internal interface ILedger
{
    /// <summary>Saves one more number.</summary>
    /// <param name="id">The number, which is added only once in a run.</param>
    ValueTask AddAsync(long id);

    /// <summary>Sets a reminder, which adds another number at each due time.</summary>
    /// <param name="name">Its name: <c>once</c>, or another one for a reminder that comes again and again.</param>
    /// <param name="span">The time to the first due time.</param>
    ValueTask RemindAsync(string name, TimeSpan span);

    /// <summary>Deletes the numbers and the reminders.</summary>
    ValueTask DeleteAsync();

    ValueTask ExitAsync();
}

/// <summary>The state of a <see cref="Ledger"/>.</summary>
/// <param name="Ids">The numbers that were added, in order.</param>
internal sealed record LedgerState(ImmutableArray<long> Ids);

/// <summary>A named process that keeps numbers in a durable state. It tells the audit of the run all it does.</summary>
[Process("ledger")]
internal sealed class Ledger : ILedger, IReminderHandler
{
    private readonly LedgerAudit audit;
    private readonly DurableState<LedgerState> state;
    private readonly NameTenure tenure;
    private readonly ProcessContext context;

    public Ledger(
        [StartArgument] string run,
        DurableState<LedgerState> state,
        NameTenure tenure,
        ProcessContext context
    )
    {
        audit = LedgerAudit.Of(run);
        this.state = state;
        this.tenure = tenure;
        this.context = context;
        audit.Begin(tenure, state.Value?.Ids);
    }

    public ValueTask AddAsync(long id)
    {
        audit.Adding(tenure, id);
        return SaveAsync(id, null);
    }

    public ValueTask RemindAsync(string name, TimeSpan span) =>
        context.RemindAsync(name, name == "once" ? Schedule.In(span) : Schedule.Every(span));

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        SaveAsync(audit.Reminding(tenure, reminder), reminder);

    private async ValueTask SaveAsync(long id, Reminder? reminder)
    {
        try
        {
            await state.SaveAsync(new LedgerState([.. state.Value?.Ids ?? [], id]), reminder);
        }
        catch (Exception e)
            when (e
                    is QuorumUnavailableException
                        or AccessDeniedException
                        or LimitReachedException
                        or StateStoreException
            )
        {
            audit.Refused(tenure, id);
            throw;
        }

        audit.Saved(tenure, id);
    }

    public async ValueTask DeleteAsync()
    {
        audit.Deleting(tenure);
        await state.DeleteAsync();
        audit.Deleted(tenure);
    }

    public ValueTask ExitAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }
}
