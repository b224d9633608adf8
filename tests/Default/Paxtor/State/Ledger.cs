using System.Collections.Immutable;

namespace Paxtor.Tests.State;

[ProcessContract("ledger")]
public interface ILedger
{
    /// <summary>Saves one more entry, and returns how many there are.</summary>
    ValueTask<int> AddAsync(string entry);

    ValueTask<ImmutableArray<string>> ReadAsync();

    /// <summary>Begins two saves at once.</summary>
    ValueTask AddTwiceAsync(string entry);

    /// <summary>Saves, and then fails.</summary>
    ValueTask AddAndThrowAsync(string entry);

    ValueTask DeleteAsync();

    ValueTask ExitAsync();

    ValueTask<Pid> SelfAsync();

    /// <summary>Saves in a method that streams.</summary>
    IAsyncEnumerable<int> StreamAsync(string entry);
}

public sealed record LedgerState(ImmutableArray<string> Entries);

/// <summary>A named process whose entries survive it.</summary>
[Process("ledger.v1")]
public sealed class Ledger(DurableState<LedgerState> state, ProcessContext context) : ILedger
{
    private ImmutableArray<string> Entries => state.Value?.Entries ?? [];

    public async ValueTask<int> AddAsync(string entry)
    {
        await state.SaveAsync(new LedgerState(Entries.Add(entry)));
        return Entries.Length;
    }

    public ValueTask<ImmutableArray<string>> ReadAsync() => new(Entries);

    /// <summary>The entry names a board, by which the test holds the voter until both saves have begun.</summary>
    public async ValueTask AddTwiceAsync(string entry)
    {
        Processes.Board board = Processes.Board.Of(entry);
        board.Write("called");
        await board.Pass("voter held");
        ValueTask<int> first = AddAsync(entry);
        ValueTask<int> second = AddAsync(entry);
        board.Open("both begun");
        try
        {
            await second;
        }
        finally
        {
            await first;
        }
    }

    public async ValueTask AddAndThrowAsync(string entry)
    {
        await AddAsync(entry);
        throw new FormatException("after the save");
    }

    public ValueTask DeleteAsync() => state.DeleteAsync();

    public ValueTask ExitAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }

    public ValueTask<Pid> SelfAsync() => new(context.Self);

    public async IAsyncEnumerable<int> StreamAsync(string entry)
    {
        yield return await AddAsync(entry);
    }
}
