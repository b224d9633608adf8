using Paxtor.Bench.Peers;
using Paxtor.Bench.Processes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Headline;

/// <summary>
/// The headline rows about calls with an <c>int</c> to one actor, in the same process and in another one. With five
/// systems, each gets half the time that other rows give it.
/// </summary>
internal static class CallRows
{
    private const int WarmCallers = 64;
    private static readonly string[] Roles = [CallLoop.Local, CallLoop.Remote];
    private static readonly int[] CallerCounts = [1, 64];

    private delegate Task<double> Side(int callers, TimeSpan time);

    public static string[] Parts { get; } = [.. Roles.SelectMany(static r => CallerCounts.Select(n => $"{r}-{n}"))];

    public static async Task MeasureAsync(HeadlineRun run)
    {
        foreach (string role in Roles)
        {
            int[] counts = [.. CallerCounts.Where(n => run.Options.IsChosen($"{role}-{n}"))];
            if (counts.Length == 0)
                continue;
            List<IAsyncDisposable> started = [];
            try
            {
                await MeasureAsync(run, role, counts, started);
            }
            finally
            {
                foreach (IAsyncDisposable system in started)
                    await system.DisposeAsync();
            }
        }
    }

    private static async Task MeasureAsync(HeadlineRun run, string role, int[] counts, List<IAsyncDisposable> started)
    {
        Peer[] peers = [.. Peer.All.Where(p => p.Parts.Contains(Parts[0]))];
        List<Peer> measured = [.. peers.Where(run.Has)];
        List<Side> sides = [await WarmAsync(await CallSystem.StartAsync(role, run.Options.Secret))];
        foreach (Peer peer in measured)
            sides.Add(
                peer.IsActorFramework
                    ? await WarmAsync(await CallSystem.StartAsync(run.Actors!, peer, role))
                    : await ErlangAsync()
            );
        // Without any peer, Paxtor still needs a row.
        Peer[] shown = peers.Any(run.IsSelected) ? [.. peers.Where(run.IsSelected)] : peers[..1];
        foreach (int callers in counts)
        {
            // Another number of callers takes other paths, which the JIT has yet to optimize.
            foreach (Side side in sides)
                await side(callers, run.Slice / 4);
            double[][] rounds = await Rounds.InTurnAsync(run.Options.Rounds, sides, s => s(callers, run.Slice / 2));
            foreach (Peer peer in shown)
                run.Add(
                    $"{role} calls to one actor, {HeadlineRun.Callers(callers)}, ops/s",
                    rounds[0],
                    peer.Name,
                    run.Has(peer) ? rounds[1 + measured.IndexOf(peer)] : []
                );
        }

        async Task<Side> WarmAsync(CallSystem system)
        {
            started.Add(system);
            await WarmUp.RunAsync(run.Options.Warm / 3, time => system.RunAsync(WarmCallers, time));
            return system.RunAsync;
        }

        async Task<Side> ErlangAsync()
        {
            ErlangHost host = await ErlangMeasures.StartAsync(PeerPrograms.Erlang!, PeerPrograms.ErlangCompiler!);
            started.Add(host);
            string? far = role == CallLoop.Remote ? host.StartNode("far") : null;
            return (callers, time) => ErlangMeasures.CallsAsync(host, far, callers, time);
        }
    }
}
