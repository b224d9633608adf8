using System.Globalization;
using System.Text.Json;
using Paxtor.Bench.Locks;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Clients;

/// <summary>Client processes of one system, which share the callers. Each caller has a key of its own.</summary>
internal sealed class ClientGroup(string system, ChildProcess[] clients) : IAsyncDisposable
{
    /// <param name="target">The system.</param>
    /// <param name="name">The prefix of the clients' names and keys.</param>
    /// <param name="count">The number of processes.</param>
    /// <param name="secret">The cluster's secret, or null.</param>
    public static async Task<ClientGroup> StartAsync(Target target, string name, int count, string? secret)
    {
        ChildProcess[] clients =
        [
            .. Enumerable
                .Range(0, count)
                .Select(i =>
                    ChildProcess.StartSelf(
                        secret,
                        ClientProcess.Verb,
                        $"{name}{i.ToString(CultureInfo.InvariantCulture)}",
                        target.Kind,
                        target.Address
                    )
                ),
        ];
        await Task.WhenAll(clients.Select(static c => c.ReadAsync()));
        return new ClientGroup(target.System, clients);
    }

    public async Task<LockRow> RunAsync(int callers, TimeSpan time)
    {
        TimeSpan processor = ProcessorTime.Total();
        string[] lines = await Task.WhenAll(
            clients.Select(
                (c, i) =>
                    c.AskAsync(
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $"{Measurement.ShareOf(callers, i, clients.Length)} {time.TotalSeconds}"
                        )
                    )
            )
        );
        processor = ProcessorTime.Total() - processor;
        ClientAnswer[] answers = [.. lines.Select(static l => JsonSerializer.Deserialize<ClientAnswer>(l)!)];
        Latencies all = new();
        foreach (ClientAnswer answer in answers)
            all.Add(answer.Times);
        double count = Math.Max(1, all.Count);
        return new LockRow(
            system,
            "pairs",
            callers,
            answers.Sum(static a => a.PerSecond),
            all.At(0.5),
            all.At(0.99),
            answers.Sum(static a => a.Bytes) / count,
            processor.TotalMicroseconds / count
        );
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(clients.Select(static c => c.DisposeAsync().AsTask()));
}
