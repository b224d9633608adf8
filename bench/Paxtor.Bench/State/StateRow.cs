using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.State;

/// <summary>
/// One line of the table about states: a figure of Paxtor, and the same of Orleans in the same rounds.
/// </summary>
/// <param name="What">The figure.</param>
/// <param name="Callers">The number of concurrent callers, or of names.</param>
/// <param name="Unit">Its unit.</param>
/// <param name="Paxtor">The median of the rounds.</param>
internal sealed record StateRow(string What, int Callers, string Unit, double Paxtor)
{
    public double? Orleans { get; init; }

    /// <summary>The median of the rounds' ratios, Paxtor to Orleans.</summary>
    public double? Ratio { get; init; }

    public double? Target { get; init; }

    public double? PaxtorP50Microseconds { get; init; }

    public double? PaxtorP99Microseconds { get; init; }

    public double? OrleansP50Microseconds { get; init; }

    public double? OrleansP99Microseconds { get; init; }

    public static Column<StateRow>[] Columns { get; } =
    [
        new("what", static r => r.What),
        new("unit", static r => r.Unit),
        new("callers", static r => Number(r.Callers)),
        new("Paxtor", static r => Number(r.Paxtor)),
        new("target", static r => Number(r.Target)),
        new("Orleans", static r => Number(r.Orleans)),
        new("ratio", static r => r.Ratio, "G3"),
        new("Paxtor p50 µs", static r => Number(r.PaxtorP50Microseconds)),
        new("p99 µs", static r => Number(r.PaxtorP99Microseconds)),
        new("Orleans p50 µs", static r => Number(r.OrleansP50Microseconds)),
        new("p99 µs", static r => Number(r.OrleansP99Microseconds)),
    ];

    public override string ToString() =>
        string.Join("  ", Columns.Select(c => c.Text(this)).Where(static t => t.Length > 0));

    private static string Number(double? value) =>
        value?.ToString(
            Math.Abs(value.Value) < 100 && value != Math.Floor(value.Value) ? "N2" : "N0",
            CultureInfo.InvariantCulture
        )
        ?? "";
}
