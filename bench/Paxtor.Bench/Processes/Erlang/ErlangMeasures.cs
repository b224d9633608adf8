using System.Globalization;
using Paxtor.Bench.Peers;

namespace Paxtor.Bench.Processes;

/// <summary>
/// Runs the same measurements in Erlang, with the program paxtor_peer.erl: on one node, between two, and memory on a
/// new one.
/// </summary>
internal static class ErlangMeasures
{
    private const string Module = "paxtor_peer";

    public static Task<ErlangHost> StartAsync(string erl, string compiler) =>
        ErlangHost.StartAsync(erl, compiler, Module);

    /// <summary>Returns the calls in a second from a new node to one process, on the far node if any.</summary>
    public static async Task<double> CallsAsync(ErlangHost host, string? far, int callers, TimeSpan time)
    {
        string[] arguments =
        [
            ((int)Math.Ceiling(time.TotalMilliseconds)).ToString(CultureInfo.InvariantCulture),
            callers.ToString(CultureInfo.InvariantCulture),
        ];
        IAsyncEnumerable<string> lines = far is null
            ? host.RunAloneAsync("one", [], arguments)
            : host.RunAsync("one", [.. arguments, far]);
        return (await lines.Select(Row).OfType<ProcessRow>().SingleAsync()).Value;
    }

    public static async IAsyncEnumerable<ProcessRow> RunAsync(string erl, string compiler, TimeSpan time)
    {
        string milliseconds = ((int)time.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
        await using ErlangHost host = await StartAsync(erl, compiler);
        await foreach (string line in host.RunAloneAsync("local", [], milliseconds))
        {
            if (Row(line) is { } row)
                yield return row;
        }

        string far = host.StartNode("far");
        await foreach (string line in host.RunAsync("nodes", milliseconds, far))
        {
            if (Row(line) is { } row)
                yield return row;
        }

        await foreach (string line in host.RunAloneAsync("idle", ["+P", "2000000"], milliseconds))
        {
            if (Row(line) is { } row)
                yield return row;
        }
    }

    /// <summary>
    /// Reads a line of figures: what, callers, value, p50 and p99 in microseconds, and the slowest caller's share of
    /// the mean. Null for any other line.
    /// </summary>
    public static ProcessRow? Row(string line) =>
        line.Split('|') is [var what, var callers, var value, var p50, var p99, var slowest]
            ? new ProcessRow("Erlang", what, int.Parse(callers, CultureInfo.InvariantCulture), Number(value)!.Value)
            {
                P50Microseconds = Number(p50),
                P99Microseconds = Number(p99),
                SlowestShare = Number(slowest),
            }
            : null;

    private static double? Number(string text) => text == "-" ? null : double.Parse(text, CultureInfo.InvariantCulture);
}
