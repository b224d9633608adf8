using Paxtor.Bench.Locks;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Clients;

/// <summary>
/// Spreads the callers among many client processes, each with one connection and one session. Each caller acquires and
/// releases a key of its own.
/// </summary>
internal sealed class ClientsSuite : ISuite
{
    public const int WarmCallers = 256;

    public string Name => "clients";

    public async Task RunAsync(BenchOptions options, Report report)
    {
        List<LockRow> rows = [];
        await Systems.ForEachAsync(options, async target =>
        {
            await using ClientGroup clients = await ClientGroup.StartAsync(
                target,
                "client",
                options.Processes,
                options.Secret
            );
            // Until then, the measurement would show how many processes compile their code on few cores.
            await WarmUp.RunAsync(options.Warm, time => clients.RunAsync(WarmCallers, time));
            foreach (int callers in options.Callers ?? [64, 256])
                rows.Add(await clients.RunAsync(callers, options.Duration));
        });
        report.Add(Name, $"{options.Processes} client processes", rows, LockRow.Columns);
    }
}
