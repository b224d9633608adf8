using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Processes;

/// <summary>
/// Measures calls, sends, streams, starts and idle processes, on one node and between two. With <c>--peers</c>, does
/// the same in Erlang, if it is installed.
/// </summary>
internal sealed class ProcessesSuite : ISuite
{
    /// <summary>Long enough for the final compilation of the code that is measured next.</summary>
    private static readonly TimeSpan LongestWarm = TimeSpan.FromSeconds(5);

    public string Name => "processes";

    public IReadOnlyList<string> Parts =>
        [
            "calls-1",
            "calls-16",
            "calls-64",
            "calls-each",
            "tasks",
            "sends",
            "streams",
            "spawns",
            "idle",
            "remote-calls",
            "remote-records",
            "remote-sends",
            "remote-streams",
            "erlang",
        ];

    public void Check(BenchOptions options)
    {
        if (options.Callers?.Except(NodeMeasures.CallerCounts).Any() == true)
            throw new UsageException(
                $"--callers of {Name} takes only: {string.Join(", ", NodeMeasures.CallerCounts)}."
            );
    }

    public async Task RunAsync(BenchOptions options, Report report)
    {
        Environment.SetEnvironmentVariable(Target.SecretVariable, options.Secret);
        List<ProcessRow> rows = [];
        Load load = new(options.Warm < LongestWarm ? options.Warm : LongestWarm, options.Duration);
        bool IsChosen(string part) => options.IsChosen(part);
        await AddAsync(LocalMeasures.RunAsync(load, IsChosen));
        if (
            IsChosen("remote-calls")
            || IsChosen("remote-records")
            || IsChosen("remote-sends")
            || IsChosen("remote-streams")
        )
            await AddAsync(NodeMeasures.RunAsync(load, options.Secret, options.Callers, IsChosen));
        if (
            options.Peers
            && IsChosen("erlang")
            && PeerPrograms.OrSay(PeerPrograms.Erlang, PeerPrograms.NoErlang) is { } erl
            && PeerPrograms.ErlangCompiler is { } compiler
        )
            await AddAsync(ErlangMeasures.RunAsync(erl, compiler, options.Duration));
        report.AddWithoutDisk(Name, "Processes", rows, ProcessRow.Columns);

        async Task AddAsync(IAsyncEnumerable<ProcessRow> measured)
        {
            await foreach (ProcessRow row in measured)
            {
                rows.Add(row);
                Console.Error.WriteLine(row);
            }
        }
    }
}
