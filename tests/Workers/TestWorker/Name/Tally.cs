using System.Collections.Immutable;

namespace Paxtor.Workers;

[ProcessContract("tally")]
public interface ITally
{
    /// <summary>Counts a call, and returns its place among all calls. A repeated call gets the same place.</summary>
    ValueTask<TallyReply> CountAsync(string caller, int call);
}

public sealed record TallyReply(int Place, string Host);

public sealed record TallyEntry(int Call, int Place);

/// <param name="Count">The number of calls.</param>
/// <param name="Last">The last call of each caller.</param>
public sealed record TallyState(int Count, ImmutableDictionary<string, TallyEntry> Last);

/// <summary>Exits after every few calls, so that nodes keep reading the state that others have saved.</summary>
[Process("tally")]
public sealed class Tally(DurableState<TallyState> state, ProcessContext context) : ITally
{
    private const int CallsPerActivation = 7;

    public async ValueTask<TallyReply> CountAsync(string caller, int call)
    {
        TallyState now = state.Value ?? new TallyState(0, []);
        if (now.Last.GetValueOrDefault(caller) is { } last && last.Call >= call)
            return new TallyReply(last.Place, context.Self.Node);
        int place = now.Count + 1;
        await state.SaveAsync(new TallyState(place, now.Last.SetItem(caller, new TallyEntry(call, place))));
        if (place % CallsPerActivation == 0)
            context.Exit();
        return new TallyReply(place, context.Self.Node);
    }
}
