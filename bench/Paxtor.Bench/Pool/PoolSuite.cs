using System.Globalization;
using Paxtor.Bench.Failover;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Processes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Pool;

/// <summary>
/// Measures a pool on this machine: starts of jobs, choices of nodes, makespans, jobs with much data, starts
/// over a slow link, and simulated placement algorithms.
/// With <c>--peers</c>, also Erlang's <c>pool</c>.
/// </summary>
internal sealed class PoolSuite : ISuite
{
    /// <summary>The name of the program in Erlang.</summary>
    public const string Module = "paxtor_pool_peer";

    private static readonly TimeSpan LongestWarm = TimeSpan.FromSeconds(5);

    public string Name => "pool";

    public IReadOnlyList<string> Parts =>
        [
            "start",
            "master",
            "member",
            "makespan",
            "erlang",
            "simulation",
            "data-none",
            "data-short",
            "data-bytes",
            "data-table",
            "data-readonly",
            "data-results",
            "data-large",
            "data-reader",
            "crash-here",
            "crash-there",
            "crash-failover",
            "crash-awaited",
            "crash-master",
            "crash-end",
            "uplink",
        ];

    public async Task RunAsync(BenchOptions options, Report report)
    {
        bool IsChosen(string part) => options.IsChosen(part);
        TimeSpan warm = options.Warm < LongestWarm ? options.Warm : LongestWarm;
        (string, string)? erlang =
            options.Peers
            && PeerPrograms.OrSay(PeerPrograms.Erlang, PeerPrograms.NoErlang) is { } erl
            && PeerPrograms.ErlangCompiler is { } compiler
                ? (erl, compiler)
                : null;

        if (IsChosen("start") || IsChosen("master") || IsChosen("member"))
        {
            List<ProcessRow> rows = await ListAsync(
                PoolMeasures.RunAsync(new Load(warm, options.Duration), warm, options.Duration, IsChosen)
            );
            if (erlang is var (program, erlc) && IsChosen("erlang"))
                rows.AddRange(await ListAsync(ErlangAsync(program, erlc, options.Duration)));
            report.AddWithoutDisk(Name, "Pool of three members", rows, ProcessRow.Columns);
        }

        if (IsChosen("makespan"))
        {
            List<MakespanRow> rows = await ListAsync(MakespanMeasures.RunAsync(options.Rounds, warm));
            if (erlang is var (program, erlc) && IsChosen("erlang"))
                rows.AddRange(await ListAsync(MakespanMeasures.RunErlangAsync(program, erlc, options.Rounds)));
            report.AddWithoutDisk(
                $"{Name}-makespan",
                "Makespan over three members on the processors of this machine",
                rows,
                MakespanRow.Columns
            );
        }

        if (options.Parts is null || options.Parts.Any(static p => p.StartsWith("data", StringComparison.Ordinal)))
            report.AddWithoutDisk(
                $"{Name}-data",
                "Jobs with much data",
                await ListAsync(DataMeasures.RunAsync(IsChosen)),
                ProcessRow.Columns
            );

        if (options.Parts is { } some && some.Any(static p => p.StartsWith("crash", StringComparison.Ordinal)))
            report.AddWithoutDisk(
                $"{Name}-crash",
                "Crashes of workers and masters",
                await ListAsync(CrashMeasures.RunAsync(options.Rounds, IsChosen)),
                FailoverRow.Columns
            );

        // Only on request, because it adds a network interface to this machine.
        if (options.Parts is not null && IsChosen("uplink"))
            report.AddWithOwnNetwork(
                $"{Name}-uplink",
                UplinkMeasures.Title,
                await ListAsync(UplinkMeasures.RunAsync()),
                UplinkRow.Columns
            );

        if (IsChosen("simulation"))
            report.AddWithoutDisk(
                $"{Name}-simulation",
                "Simulated placement",
                [.. PlacementMeasures.Run()],
                PlacementRow.Columns
            );
    }

    private static async IAsyncEnumerable<ProcessRow> ErlangAsync(string erl, string compiler, TimeSpan time)
    {
        await using ErlangHost host = await ErlangHost.StartAsync(erl, compiler, Module);
        string milliseconds = ((int)time.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
        await foreach (
            string line in host.RunAsync("rates", milliseconds, host.StartNode("one"), host.StartNode("two"))
        )
        {
            if (ErlangMeasures.Row(line) is { } row)
                yield return row;
        }
    }

    private static async Task<List<T>> ListAsync<T>(IAsyncEnumerable<T> rows)
    {
        List<T> all = [];
        await foreach (T row in rows)
        {
            all.Add(row);
            Console.Error.WriteLine(row);
        }

        return all;
    }
}
