using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Locks;

/// <summary>
/// Measures one client process with one connection and one session: pairs of keys of which each has one caller, and one
/// key that all want.
/// </summary>
internal sealed class LocksSuite : ISuite
{
    /// <summary>The number of callers while new nodes compile their code.</summary>
    public const int FirstCallers = 16;

    private const int WarmCallers = 64;

    /// <summary>New nodes have a line of their own. The other lines are of nodes that have run for a while.</summary>
    public static readonly TimeSpan FirstSeconds = TimeSpan.FromSeconds(2);

    /// <summary>One caller runs for so long before that. Its first pair waits for the cluster to form.</summary>
    public static readonly TimeSpan Forming = TimeSpan.FromMilliseconds(200);

    public string Name => "locks";

    public async Task RunAsync(BenchOptions options, Report report)
    {
        int[] callers = options.Callers ?? [1, 16, 64, 256];
        List<LockRow> rows = [];
        await Systems.ForEachAsync(options, async target =>
        {
            using AllocationListener? allocations = options.Allocations ? new AllocationListener() : null;
            await using Client client = await Client.StartAsync(target, "bench", options.Secret);
            await Measurement.RunAsync(1, Forming, client.PairsAsync);
            rows.Add(
                await Measurement.RowAsync(target.System, "first 2 s", FirstCallers, FirstSeconds, client.PairsAsync)
            );
            await Measurement.RunAsync(WarmCallers, options.Warm, client.PairsAsync);
            foreach (int n in callers)
                rows.Add(await Measurement.RowAsync(target.System, "pairs", n, options.Duration, client.PairsAsync));
            foreach (int n in callers)
            {
                if (n == 1 || client.Locks is not { } locks)
                    continue;
                LockCallers.HandOver handOver = new(locks);
                rows.Add(
                    await Measurement.RowAsync(target.System, "hand-over", n, options.Duration, (_, end, times) =>
                        handOver.RunAsync(end, times)
                    )
                );
            }

            foreach (string line in allocations?.Top(25) ?? [])
                Console.WriteLine(line);
        });
        report.Add(Name, "One client process", rows, LockRow.Columns);
    }
}
