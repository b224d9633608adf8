namespace Paxtor.Cli.Demo;

/// <summary>Gives tickets, each once.</summary>
[ProcessContract("demo.tickets")]
internal interface ITickets
{
    /// <summary>Returns the next ticket.</summary>
    ValueTask<Ticket> NextAsync();
}

/// <summary>
/// A ticket: its number, and the token of the process that gave it. No two have the same number, because the count
/// survives the process.
/// </summary>
/// <param name="Token">The fencing token of the process.</param>
/// <param name="Number">The number, from 1.</param>
internal sealed record Ticket(long Token, long Number);
