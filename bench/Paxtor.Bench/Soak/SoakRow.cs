using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Soak;

/// <summary>One round of the soak.</summary>
/// <param name="Minutes">The minutes from the start of the load to the end of the round.</param>
/// <param name="Done">The number of things that came and went in the round, by kind.</param>
/// <param name="Errors">The number of errors in the round.</param>
/// <param name="Values">
/// All values that must be flat: latencies, and the memory and the table sizes of each node.
/// </param>
internal sealed record SoakRow(
    double Minutes,
    Dictionary<string, long> Done,
    long Errors,
    Dictionary<string, double> Values
)
{
    public const string Managed = "managed MiB";
    public const string Private = "private MiB";

    public static readonly Column<SoakRow>[] Columns =
    [
        new("minutes", static r => Text(r.Minutes)),
        .. SoakLoad.Kinds.Select(static k => new Column<SoakRow>(k, r =>
            r.Done.GetValueOrDefault(k).ToString("N0", CultureInfo.InvariantCulture)
        )),
        new("errors", static r => r.Errors.ToString(CultureInfo.InvariantCulture)),
        .. SoakLoad
            .Timed.SelectMany(static k => new[] { $"{k} p50 us", $"{k} p99 us" })
            .Select(static n => new Column<SoakRow>(n, r => Text(r.Values.GetValueOrDefault(n)))),
        new(Managed, static r => Nodes(r, Managed)),
        new(Private, static r => Nodes(r, Private)),
    ];

    /// <summary>Returns a value of each node, this process first.</summary>
    private static string Nodes(SoakRow row, string what) =>
        string.Join(
            ' ',
            row.Values.Where(v => v.Key.EndsWith(" " + what, StringComparison.Ordinal))
                .Select(static v => Text(v.Value))
        );

    private static string Text(double value) => value.ToString("N1", CultureInfo.InvariantCulture);
}

/// <summary>A value at the beginning of the soak and at its end.</summary>
internal sealed record SoakTrend(string What, double Begin, double End)
{
    /// <summary>On a busy machine, latencies vary more than memory.</summary>
    private const double MostGrowth = 1.15,
        MostSlower = 2;

    public static readonly Column<SoakTrend>[] Columns =
    [
        new("what", static t => t.What),
        new("flat", static t => t.IsFlat ? "yes" : "NO"),
        new("begin", static t => t.Begin, "N1"),
        new("end", static t => t.End, "N1"),
    ];

    public bool IsFlat =>
        What.EndsWith(" us", StringComparison.Ordinal) ? End <= (Begin * MostSlower) + 1_000
        : What.EndsWith(" MiB", StringComparison.Ordinal) ? End <= (Begin * MostGrowth) + 8
        : End <= (Begin * MostGrowth) + 50;

    /// <summary>
    /// Compares the second quarter of the rounds with the last. The first quarter does not count, because caches fill
    /// and code is compiled. For memory, the smallest value counts. A voter's log grows until each snapshot, and a leak
    /// stays after it.
    /// </summary>
    public static SoakTrend[] Of(IReadOnlyList<SoakRow> rows)
    {
        int quarter = Math.Max(1, rows.Count / 4);
        SoakRow[] begin = [.. rows.Skip(Math.Min(quarter, rows.Count - 1)).Take(quarter)];
        SoakRow[] end = [.. rows.TakeLast(quarter)];
        return [.. rows[^1].Values.Keys.Select(k => new SoakTrend(k, Usual(begin, k), Usual(end, k)))];
    }

    private static double Usual(SoakRow[] rows, string what) =>
        what.EndsWith(" MiB", StringComparison.Ordinal)
            ? rows.Min(r => r.Values.GetValueOrDefault(what))
            : Statistics.Median(rows.Select(r => r.Values.GetValueOrDefault(what)));
}
