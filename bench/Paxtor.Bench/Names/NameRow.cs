using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Names;

/// <summary>One line of the table about names.</summary>
/// <param name="System">Paxtor or Erlang.</param>
/// <param name="What">The figure.</param>
/// <param name="Value">Its value.</param>
/// <param name="Unit">Its unit.</param>
internal sealed record NameRow(string System, string What, double Value, string Unit)
{
    /// <summary>The number of concurrent callers.</summary>
    public int? Callers { get; init; }

    /// <summary>The number of named processes that run meanwhile.</summary>
    public int? Names { get; init; }

    public double? Target { get; init; }

    public double? P50Microseconds { get; init; }

    public double? P99Microseconds { get; init; }

    /// <summary>The processor time of all processes, for each operation.</summary>
    public double? ProcessorMicroseconds { get; init; }

    /// <summary>The bytes that the caller's process allocates for each operation.</summary>
    public double? CallerBytesEach { get; init; }

    /// <summary>The requests of all nodes to the quorum, for each operation.</summary>
    public double? OperationsEach { get; init; }

    public static Column<NameRow>[] Columns { get; } =
    [
        new("system", static r => r.System),
        new("what", static r => r.What),
        new("names", static r => Number(r.Names)),
        new("callers", static r => Number(r.Callers)),
        new("", static r => Number(r.Value)),
        new("unit", static r => r.Unit),
        new("target", static r => Number(r.Target)),
        new("p50 µs", static r => Number(r.P50Microseconds)),
        new("p99 µs", static r => Number(r.P99Microseconds)),
        new("processor µs each", static r => Number(r.ProcessorMicroseconds)),
        new("caller bytes each", static r => Number(r.CallerBytesEach)),
        new("quorum operations each", static r => r.OperationsEach, "N3"),
    ];

    public override string ToString() =>
        string.Join("  ", Columns.Select(c => c.Text(this)).Where(static t => t.Length > 0));

    private static string Number(double? value) =>
        value is { } v && !double.IsNaN(v)
            ? v.ToString(Math.Abs(v) < 100 && v != Math.Floor(v) ? "N2" : "N0", CultureInfo.InvariantCulture)
            : "";
}
