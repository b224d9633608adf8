using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Soak;

/// <summary>
/// Runs three durable nodes and a client, while clients, names, locks and pools come and go. After each round, prints
/// memory after full collections, table sizes and latencies. At the end, prints whether they are flat. A round takes
/// <c>--seconds</c>, and <c>--rounds</c> sets the number of rounds.
/// </summary>
internal sealed class SoakSuite : ISuite
{
    private const int Voters = 3;

    public string Name => "soak";

    public IReadOnlyList<string> Parts => ["clients", "names", "locks", "pools"];

    public async Task RunAsync(BenchOptions options, Report report)
    {
        string folder = Directory.CreateTempSubdirectory("paxtor-soak-").FullName;
        string[] voters =
        [
            .. FreePorts
                .Find(Voters)
                .Select(static (port, i) => string.Create(CultureInfo.InvariantCulture, $"n{i + 1}@127.0.0.1:{port}")),
        ];
        ChildProcess[] children =
        [
            .. Enumerable
                .Range(1, Voters)
                .Select(i =>
                    ChildProcess.StartSelf(
                        options.Secret,
                        SoakNode.Verb,
                        string.Create(CultureInfo.InvariantCulture, $"n{i}@127.0.0.1"),
                        string.Join(',', voters),
                        options.Memory
                            ? "memory"
                            : Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"n{i}"))
                    )
                ),
        ];
        await Task.WhenAll(children.Select(static c => c.ReadAsync()));
        Target target = Target.Quorum(voters);
        List<SoakRow> rows = [];
        using (ILoggerFactory log = SoakNode.Log())
        await using (PaxtorNode node = await target.StartNodeAsync("here", options.Secret))
        await using (SoakLoad load = new(target, options.Secret, node, log, options))
        {
            await Task.Delay(options.Warm);
            load.Take();
            long begun = TimeProvider.System.GetTimestamp();
            for (int round = 0; round < options.Rounds; round++)
            {
                await Task.Delay(options.Duration);
                (Dictionary<string, long> done, long errors, Dictionary<string, double> values) = load.Take();
                Add(values, "here", SoakNode.Sizes(node));
                for (int i = 0; i < children.Length; i++)
                    Add(
                        values,
                        string.Create(CultureInfo.InvariantCulture, $"n{i + 1}"),
                        JsonSerializer.Deserialize<Dictionary<string, double>>(await children[i].AskAsync("sizes"))!
                    );
                SoakRow row = new(TimeProvider.System.GetElapsedTime(begun).TotalMinutes, done, errors, values);
                rows.Add(row);
                Console.Error.WriteLine(string.Join("  ", SoakRow.Columns.Select(c => $"{c.Heading} {c.Text(row)}")));
            }
        }

        await Task.WhenAll(children.Select(static c => c.DisposeAsync().AsTask()));
        Directory.Delete(folder, recursive: true);
        report.Add(Name, "Soak", rows, SoakRow.Columns);
        SoakTrend[] trends = SoakTrend.Of(rows);
        report.Add($"{Name}-trend", "Second quarter and last quarter of the soak", trends, SoakTrend.Columns);
        string[] growing = [.. trends.Where(static t => !t.IsFlat).Select(static t => t.What)];
        Console.WriteLine(growing.Length == 0 ? "All is flat." : $"NOT flat: {string.Join(", ", growing)}.");
        Environment.ExitCode = growing.Length == 0 ? 0 : 1;
    }

    private static void Add(Dictionary<string, double> values, string node, Dictionary<string, double> sizes)
    {
        foreach ((string what, double size) in sizes)
            values[$"{node}: {what}"] = size;
    }
}
