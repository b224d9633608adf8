using Paxtor.Bench.Locks;
using Paxtor.Bench.Names;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Headline;

/// <summary>
/// The headline row about activations. Paxtor commits each name on three voters. Orleans has one silo, whose directory
/// is in memory, and is called from a client process.
/// </summary>
internal static class FirstCallRows
{
    public const string Part = "first-calls";
    private const int Callers = 64;

    public static async Task MeasureAsync(HeadlineRun run)
    {
        if (!run.Options.IsChosen(Part))
            return;
        await using NameCluster cluster = await NameCluster.StartAsync(run.Options, 2);
        await using CallSystem? orleans = run.Has(Peer.Orleans)
            ? await CallSystem.StartAsync(run.Actors!, Peer.Orleans, CallLoop.First)
            : null;
        NameCallers names = new(cluster.Node);
        Func<TimeSpan, Task<double>>[] sides = orleans is null
            ? [OursAsync]
            : [OursAsync, time => orleans.RunAsync(Callers, time)];
        foreach (Func<TimeSpan, Task<double>> side in sides)
            await WarmUp.RunAsync(run.Options.Warm / 2, side);
        run.Add(
            $"first calls to new actors, {Callers} callers, ops/s",
            "Orleans, in memory",
            await Rounds.InTurnAsync(run.Options.Rounds, sides, side => side(run.Slice)),
            static rate => rate
        );

        async Task<double> OursAsync(TimeSpan time)
        {
            (Latencies times, double seconds) = await Measurement.RunAsync(Callers, time, names.StartAsync);
            return times.Count / seconds;
        }
    }
}
