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
    /// <summary>The number of named processes that run meanwhile.</summary>
    public int? Names { get; init; }

    public double? Target { get; init; }

    public static Column<NameRow>[] Columns { get; } =
    [
        new("system", static r => r.System),
        new("what", static r => r.What),
        new("names", static r => Number(r.Names)),
        new("", static r => Number(r.Value)),
        new("unit", static r => r.Unit),
        new("target", static r => Number(r.Target)),
    ];

    public override string ToString() =>
        string.Join("  ", Columns.Select(c => c.Text(this)).Where(static t => t.Length > 0));

    private static string Number(double? value) =>
        value is { } v && !double.IsNaN(v)
            ? v.ToString(Math.Abs(v) < 100 && v != Math.Floor(v) ? "N2" : "N0", CultureInfo.InvariantCulture)
            : "";
}
