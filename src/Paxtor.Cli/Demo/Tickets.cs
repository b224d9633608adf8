namespace Paxtor.Cli.Demo;

/// <summary>The demo's named process. Its count survives it.</summary>
/// <param name="state">The count.</param>
/// <param name="tenure">Its tenure of the name.</param>
[Process("demo.tickets")]
internal sealed class Tickets(DurableState<TicketCount> state, NameTenure tenure) : ITickets, IProcessStart
{
    /// <summary>Its name.</summary>
    public static readonly LockKey Key = LockKey.Tuple("demo", "tickets");

    /// <inheritdoc/>
    public ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        DemoEvent.Write(DemoEventKind.ProcessStarted, tenure.Token);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public async ValueTask<Ticket> NextAsync()
    {
        TicketCount next = new((state.Value?.Given ?? 0) + 1);
        await state.SaveAsync(next).ConfigureAwait(true);
        DemoEvent.Write(DemoEventKind.Served, tenure.Token, next.Given);
        return new Ticket(tenure.Token, next.Given);
    }
}

/// <summary>The state of <see cref="Tickets"/>.</summary>
/// <param name="Given">The number of tickets that were given.</param>
internal sealed record TicketCount(long Given);
