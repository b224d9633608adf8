using System.Collections.Immutable;

namespace Paxtor.Tests.State;

/// <summary>The state of a newer program. It makes its own of the states of <see cref="Ledger"/>.</summary>
[StateFrom(typeof(LedgerState), LastVersion = 0)]
public sealed record NewLedgerState(ImmutableArray<string> Entries, int Moved)
{
    public static NewLedgerState From(LedgerState old) => new(old.Entries, old.Entries.Length);
}

/// <summary>The class <see cref="Ledger"/> in a newer program.</summary>
[Process("ledger.v1", StateVersion = 1)]
public sealed class NewLedger(DurableState<NewLedgerState> state, ProcessContext context) : ILedger
{
    private ImmutableArray<string> Entries => state.Value?.Entries ?? [];

    public async ValueTask<int> AddAsync(string entry)
    {
        await state.SaveAsync(new NewLedgerState(Entries.Add(entry), state.Value?.Moved ?? 0));
        return Entries.Length;
    }

    public ValueTask<ImmutableArray<string>> ReadAsync() => new([.. Entries, $"{state.Value?.Moved} moved"]);

    public ValueTask AddTwiceAsync(string entry) => throw new NotSupportedException();

    public ValueTask AddAndThrowAsync(string entry) => throw new NotSupportedException();

    public ValueTask DeleteAsync() => state.DeleteAsync();

    public ValueTask ExitAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }

    public ValueTask<Pid> SelfAsync() => new(context.Self);

    public IAsyncEnumerable<int> StreamAsync(string entry) => throw new NotSupportedException();
}

/// <summary>The class <see cref="Ledger"/> with a state that does not fit.</summary>
[Process("ledger.v1")]
public sealed class WrongLedger(DurableState<int[]> state) : ILedger
{
    public async ValueTask<int> AddAsync(string entry)
    {
        await state.SaveAsync([1]);
        return 1;
    }

    public ValueTask<ImmutableArray<string>> ReadAsync() => new([$"{state.Value?.Length}"]);

    public ValueTask AddTwiceAsync(string entry) => throw new NotSupportedException();

    public ValueTask AddAndThrowAsync(string entry) => throw new NotSupportedException();

    public ValueTask DeleteAsync() => state.DeleteAsync();

    public ValueTask ExitAsync() => throw new NotSupportedException();

    public ValueTask<Pid> SelfAsync() => throw new NotSupportedException();

    public IAsyncEnumerable<int> StreamAsync(string entry) => throw new NotSupportedException();
}

/// <summary>A class with a state and without a name.</summary>
public sealed class NamelessLedger(DurableState<LedgerState> state)
{
    public bool HasValue => state.HasValue;
}
