using Paxtor.Bench.Clients;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.State;

/// <summary>
/// The measurements of Paxtor beside Orleans. Each is short and follows that of the other system, for several rounds.
/// So other work of the machine affects both.
/// </summary>
/// <param name="options">The options of the measurement.</param>
/// <param name="paxtor">The nodes of Paxtor.</param>
/// <param name="orleans">The silos of Orleans, or null.</param>
internal sealed class StateMeasures(BenchOptions options, StateSystem paxtor, StateSystem? orleans)
{
    private const int WarmCallers = 64;
    private const int TakeOverNames = 64;

    /// <summary>The least share of the first calls to names without a state, in percent.</summary>
    private const double StartsTarget = 90;
    private static readonly TimeSpan RemindersLimit = TimeSpan.FromSeconds(5);

    /// <summary>Each caller saves a different state.</summary>
    public async IAsyncEnumerable<StateRow> SavesAsync()
    {
        foreach ((int callers, ClientAnswer[][] answers) in await InTurnAsync((paxtor, "saves"), (orleans, "saves")))
            yield return Row("saves", callers, answers) with
            {
                Target = callers switch
                {
                    1 => 1_500,
                    64 => 15_000,
                    256 => 25_000,
                    _ => null,
                },
            };
    }

    /// <summary>Each call is the first one to a new key, which has no saved state yet.</summary>
    public async IAsyncEnumerable<StateRow> StartsAsync()
    {
        foreach (
            (int callers, ClientAnswer[][] answers) in await InTurnAsync(
                (paxtor, "starts"),
                (orleans, "starts"),
                (paxtor, "starts-without")
            )
        )
        {
            yield return Row("first calls", callers, answers);
            yield return Row("first calls to names without state", callers, [answers[2], []]);
            yield return new StateRow(
                "first calls, of those to names without state",
                callers,
                "%",
                100 * Ratio([.. answers[0].Select(PerSecond)], [.. answers[2].Select(PerSecond)])!.Value
            )
            {
                Target = StartsTarget,
            };
        }
    }

    /// <summary>Kills a host while each of its states has a caller that saves all the time.</summary>
    public async IAsyncEnumerable<StateRow> TakeOversAsync()
    {
        List<double[]> ours = [],
            others = [];
        for (int i = 0; i < options.Rounds; i++)
        {
            ours.Add(await paxtor.TakeOverAsync(TakeOverNames));
            if (orleans is not null)
                others.Add(await orleans.TakeOverAsync(TakeOverNames));
        }

        yield return Row("median state of a killed host saves again", static t => Statistics.Median(t));
        yield return Row("last state of a killed host saves again", static t => t[^1]);

        StateRow Row(string what, Func<double[], double> of) =>
            StateMeasures.Row(what, TakeOverNames, "ms", [.. ours.Select(of)], [.. others.Select(of)]);
    }

    /// <summary>
    /// Many processes have ended and are woken at the same time. Each starts, saves, and has handled it.
    /// </summary>
    public async IAsyncEnumerable<StateRow> RemindersAsync()
    {
        double ours = await SecondsAsync(paxtor);
        yield return Row(
            "reminders of the same time: all are handled",
            options.Reminders,
            "s",
            [ours],
            orleans is null ? [] : [await SecondsAsync(orleans)]
        ) with
        {
            Target = RemindersLimit.TotalSeconds,
        };

        async Task<double> SecondsAsync(StateSystem system) =>
            (await system.RemindAsync(options.Reminders)).TotalSeconds;
    }

    /// <summary>Measures each side in turn, with each number of callers.</summary>
    /// <returns>The answers of each side, one for each round.</returns>
    private async Task<List<(int Callers, ClientAnswer[][] Answers)>> InTurnAsync(
        params (StateSystem? System, string What)[] sides
    )
    {
        foreach ((StateSystem? system, string what) in sides)
        {
            if (system is not null)
                await system.MeasureAsync(what, WarmCallers, options.Warm / sides.Length);
        }

        List<(int, ClientAnswer[][])> all = [];
        foreach (int callers in options.Callers ?? [1, 64, 256])
        {
            List<ClientAnswer>[] answers = [.. sides.Select(static _ => new List<ClientAnswer>())];
            for (int round = 0; round < options.Rounds; round++)
            {
                for (int i = 0; i < sides.Length; i++)
                {
                    // The first or the last in a round may have an advantage, so the order changes.
                    int side = (i + round) % sides.Length;
                    if (sides[side].System is { } system)
                        answers[side]
                            .Add(
                                await system.MeasureAsync(sides[side].What, callers, options.Duration / options.Rounds)
                            );
                }
            }

            all.Add((callers, [.. answers.Select(static a => a.ToArray())]));
        }

        return all;
    }

    private static StateRow Row(string what, int callers, ClientAnswer[][] answers)
    {
        (Latencies ours, Latencies others) = (Times(answers[0]), Times(answers[1]));
        return Row(what, callers, "a second", [.. answers[0].Select(PerSecond)], [.. answers[1].Select(PerSecond)]) with
        {
            PaxtorP50Microseconds = ours.At(0.5),
            PaxtorP99Microseconds = ours.At(0.99),
            OrleansP50Microseconds = others.Count == 0 ? null : others.At(0.5),
            OrleansP99Microseconds = others.Count == 0 ? null : others.At(0.99),
        };
    }

    private static StateRow Row(string what, int callers, string unit, double[] ours, double[] others) =>
        new(what, callers, unit, Statistics.Median(ours))
        {
            Orleans = others.Length == 0 ? null : Statistics.Median(others),
            Ratio = Ratio(ours, others),
        };

    private static double PerSecond(ClientAnswer answer) => answer.PerSecond;

    private static Latencies Times(ClientAnswer[] answers)
    {
        Latencies all = new();
        foreach (ClientAnswer answer in answers)
            all.Add(answer.Times);
        return all;
    }

    /// <summary>Returns the median of the rounds' ratios, or null.</summary>
    private static double? Ratio(double[] ours, double[] others) =>
        others.Length == 0 ? null : Statistics.Ratios(ours, others).Median;
}
