using Paxtor.Bench.Peers;
using Paxtor.Bench.Pool;
using Paxtor.Bench.Reporting;
using Paxtor.Placing;

namespace Paxtor.Bench.Headline;

/// <summary>
/// The headline row about the pool. Each distribution of job sizes gets the same number of rounds, at least one.
/// </summary>
internal static class MakespanRows
{
    public const string Part = "makespan";

    public static async Task MeasureAsync(HeadlineRun run)
    {
        if (!run.Options.IsChosen(Part))
            return;
        int each = Math.Max(1, run.Options.Rounds / JobSizes.All.Count);
        // These sequences measure one set of jobs whenever they are advanced.
        await using IAsyncEnumerator<MakespanRow> ours = MakespanMeasures
            .RunAsync(each, run.Options.Warm)
            .GetAsyncEnumerator();
        await using IAsyncEnumerator<MakespanRow>? erlang = run.Has(Peer.Erlang)
            ? MakespanMeasures
                .RunErlangAsync(PeerPrograms.Erlang!, PeerPrograms.ErlangCompiler!, each)
                .GetAsyncEnumerator()
            : null;
        IAsyncEnumerator<MakespanRow>[] sides = erlang is null ? [ours] : [ours, erlang];
        MakespanRow[][] rounds = await Rounds.InTurnAsync(each * JobSizes.All.Count, sides, NextAsync);
        // They clean up at their end.
        foreach (IAsyncEnumerator<MakespanRow> side in sides)
        {
            if (await side.MoveNextAsync())
                throw new InvalidOperationException("The pool's measurement has more rounds than expected.");
        }

        run.Add($"makespan of {rounds[0][0].Jobs} jobs over the ideal", Peer.Erlang.Name, rounds, static r =>
            r.Seconds / r.Bound
        );
    }

    private static async Task<MakespanRow> NextAsync(IAsyncEnumerator<MakespanRow> rows)
    {
        if (!await rows.MoveNextAsync())
            throw new InvalidOperationException("The pool's measurement has fewer rounds than expected.");
        Console.Error.WriteLine($"  {rows.Current}");
        return rows.Current;
    }
}
