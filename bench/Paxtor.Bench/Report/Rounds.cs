namespace Paxtor.Bench.Reporting;

/// <summary>Measures systems in alternation, so that other work of the machine affects all of them.</summary>
internal static class Rounds
{
    /// <summary>Measures all systems in each round, and begins each round with another one.</summary>
    /// <returns>For each system, the results of its rounds.</returns>
    public static async Task<TResult[][]> InTurnAsync<TSystem, TResult>(
        int rounds,
        IReadOnlyList<TSystem> systems,
        Func<TSystem, Task<TResult>> measure
    )
    {
        TResult[][] results = [.. systems.Select(_ => new TResult[rounds])];
        for (int round = 0; round < rounds; round++)
        {
            for (int i = 0; i < systems.Count; i++)
            {
                int system = (i + round) % systems.Count;
                results[system][round] = await measure(systems[system]);
            }
        }

        return results;
    }
}
