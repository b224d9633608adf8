namespace Paxtor.Bench.Keys;

[ProcessContract("bench.passerby")]
internal interface IPasserby
{
    ValueTask<int> ReadAsync();
}

/// <summary>Reads its state and saves none. Saved states stay by design, so the voters would grow with them.</summary>
[Process("bench.passerby")]
internal sealed class Passerby(DurableState<int> state) : IPasserby
{
    public ValueTask<int> ReadAsync() => new(state.Value);
}
