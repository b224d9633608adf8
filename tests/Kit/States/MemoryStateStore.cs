namespace Paxtor.Tests.States;

/// <summary>Keeps states in memory. Faults can be set.</summary>
public sealed class MemoryStateStore : IStateStore
{
    private readonly Lock gate = new();
    private readonly Dictionary<LockKey, (long Token, long Number, byte[] State)> rows = [];

    /// <summary>The id of the data.</summary>
    public string Id { get; set; } = "memory";

    /// <summary>Called before each save; what it throws is thrown, and nothing is saved.</summary>
    public Action? BeforeSave { get; set; }

    /// <summary>Called after each save; what it throws is thrown instead of the answer.</summary>
    public Action? AfterSave { get; set; }

    public ValueTask<string> GetIdAsync() => new(Id);

    public ValueTask<StoredState?> OpenAsync(LockKey name, long token)
    {
        lock (gate)
        {
            (long Token, long Number, byte[] State) row = rows.GetValueOrDefault(name, (token, 0, []));
            if (row.Token > token)
                return new((StoredState?)null);
            rows[name] = row with { Token = token };
            return new(new StoredState(row.Number, row.State));
        }
    }

    public ValueTask<IReadOnlyList<LockKey>> ListNamesAsync(
        string prefix,
        string? after,
        int limit,
        CancellationToken cancellationToken = default
    )
    {
        lock (gate)
            return new([
                .. rows.Where(static r => r.Value.State.Length > 0)
                    .Select(static r => r.Key.ToString())
                    .Where(n => n.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(n, after) > 0)
                    .Order(StringComparer.Ordinal)
                    .Take(limit)
                    .Select(LockKey.Parse),
            ]);
    }

    public ValueTask<bool> SaveAsync(LockKey name, long token, long number, ReadOnlyMemory<byte> state)
    {
        BeforeSave?.Invoke();
        lock (gate)
        {
            if (
                !rows.TryGetValue(name, out (long Token, long Number, byte[] State) row)
                || row.Token != token
                || (number != row.Number && number != row.Number + 1)
            )
                return new(false);
            rows[name] = (token, number, state.ToArray());
        }

        AfterSave?.Invoke();
        return new(true);
    }
}
