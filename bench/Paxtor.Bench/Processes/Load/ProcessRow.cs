using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Processes;

/// <summary>One line of the table about processes.</summary>
/// <param name="System">Paxtor or Erlang.</param>
/// <param name="What">The figure.</param>
/// <param name="Callers">The number of concurrent callers.</param>
/// <param name="Value">The number in a second. For memory, the bytes.</param>
internal sealed record ProcessRow(string System, string What, int Callers, double Value)
{
    /// <summary>The target: a minimum, or for memory a maximum.</summary>
    public double? Target { get; init; }

    public double? P50Microseconds { get; init; }

    public double? P99Microseconds { get; init; }

    /// <summary>
    /// The bytes that this process allocated for each operation. 0 if this is less than half a byte, which is what the
    /// runtime itself allocates meanwhile.
    /// </summary>
    public double? BytesEach { get; init; }

    /// <summary>The same for the other node.</summary>
    public double? FarBytesEach { get; init; }

    /// <summary>The processor time of both nodes for each operation, in microseconds.</summary>
    public double? ProcessorEach { get; init; }

    /// <summary>How often a thread of either node waited, for each operation.</summary>
    public double? SwitchesEach { get; init; }

    /// <summary>The slowest caller's share of the mean of all.</summary>
    public double? SlowestShare { get; init; }

    public static Column<ProcessRow>[] Columns { get; } =
    [
        new("system", static r => r.System),
        new("what", static r => r.What),
        new("callers", static r => r.Callers),
        new("a second", static r => r.Value),
        new("target", static r => r.Target),
        new("p50 µs", static r => Small(r.P50Microseconds)),
        new("p99 µs", static r => Small(r.P99Microseconds)),
        new("bytes each", static r => r.BytesEach),
        new("bytes there", static r => r.FarBytesEach),
        new("processor µs each", static r => Small(r.ProcessorEach)),
        new("switches each", static r => r.SwitchesEach, "N3"),
        new("slowest/mean", static r => r.SlowestShare, "N2"),
    ];

    public override string ToString() =>
        string.Join("  ", Columns.Select(c => c.Text(this)).Where(static t => t.Length > 0));

    private static string Small(double? value) =>
        value is { } v && !double.IsNaN(v) ? v.ToString(v < 100 ? "N2" : "N0", CultureInfo.InvariantCulture) : "";
}
