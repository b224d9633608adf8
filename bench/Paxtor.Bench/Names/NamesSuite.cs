using Paxtor.Bench.Peers;
using Paxtor.Bench.Processes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Names;

/// <summary>
/// Measures names on three durable nodes: first calls, later calls, the cost of many names, and the names of a killed
/// node. With <c>--peers</c>, also Erlang's <c>global:register_name</c> in the same run, if it is installed.
/// </summary>
internal sealed class NamesSuite : ISuite
{
    private static readonly TimeSpan RestartsLimit = TimeSpan.FromSeconds(3);

    public string Name => "names";

    public IReadOnlyList<string> Parts =>
        ["starts", "calls", "many", "memory", "take-over", "restarts-follower", "restarts-leader", "erlang"];

    public async Task RunAsync(BenchOptions options, Report report)
    {
        Environment.SetEnvironmentVariable(Target.SecretVariable, options.Secret);
        List<NameRow> rows = [];
        bool IsChosen(string part) => options.IsChosen(part);
        if (IsChosen("starts") || IsChosen("calls") || IsChosen("many"))
        {
            await using NameCluster cluster = await NameCluster.StartAsync(options, 2);
            using AllocationListener? allocations = options.Allocations ? new AllocationListener() : null;
            if (IsChosen("starts"))
                await AddAsync(StartMeasures.RunAsync(cluster, options));
            if (IsChosen("calls"))
                await AddAsync(CallMeasures.RunAsync(cluster, options));
            if (IsChosen("many"))
                await AddAsync(ManyMeasures.RunAsync(cluster, options));
            foreach (string line in allocations?.Top(60) ?? [])
                Console.Error.WriteLine(line);
        }

        if (IsChosen("memory"))
            await AddAsync(MemoryMeasures.RunAsync(options));
        if (IsChosen("take-over"))
            await AddAsync(TakeOverMeasures.RunAsync(options));
        if (IsChosen("restarts-follower"))
            await AddAsync(
                RestartMeasures.RunAsync(options, killLeader: false, ProcessSpec.For<Phoenix>(), RestartsLimit)
            );
        if (IsChosen("restarts-leader"))
            await AddAsync(
                RestartMeasures.RunAsync(options, killLeader: true, ProcessSpec.For<Phoenix>(), RestartsLimit)
            );

        if (
            options.Peers
            && IsChosen("erlang")
            && PeerPrograms.OrSay(PeerPrograms.Erlang, PeerPrograms.NoErlang) is { } erl
            && PeerPrograms.ErlangCompiler is { } compiler
        )
        {
            await foreach (ProcessRow row in ErlangMeasures.NamesAsync(erl, compiler, options.Duration))
                Add(
                    new NameRow("Erlang", row.What, row.Value, "a second")
                    {
                        Callers = row.Callers,
                        P50Microseconds = row.P50Microseconds,
                        P99Microseconds = row.P99Microseconds,
                    }
                );
        }

        report.Add(Name, "Names", rows, NameRow.Columns);

        async Task AddAsync(IAsyncEnumerable<NameRow> measured)
        {
            await foreach (NameRow row in measured)
                Add(row);
        }

        void Add(NameRow row)
        {
            rows.Add(row);
            Console.Error.WriteLine(row);
        }
    }
}
