using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Headline;

/// <summary>One line of the headline table.</summary>
/// <param name="What">The measurement and its unit.</param>
/// <param name="PaxtorRounds">Paxtor's value in each round.</param>
/// <param name="Peer">What it is compared with.</param>
/// <param name="PeerRounds">The peer's value in each round. Empty if the peer was not measured.</param>
internal sealed record HeadlineRow(string What, double[] PaxtorRounds, string Peer, double[] PeerRounds)
{
    public const string Head = """
        | what | Paxtor | compared with | its value | ratio | range of the ratio |
        |---|---:|---|---:|---:|---:|
        """;

    public Ratios? Ratios => PeerRounds.Length == 0 ? null : Statistics.Ratios(PaxtorRounds, PeerRounds);

    /// <summary>Returns a Markdown table, in which further peers of a measurement do not repeat it.</summary>
    public static string Table(IReadOnlyList<HeadlineRow> rows) =>
        string.Join('\n', [Head, .. rows.Select((r, i) => r.Line(continues: i > 0 && rows[i - 1].What == r.What))]);

    public string Line(bool continues = false) =>
        (continues ? "| | |" : $"| {What} | {Text(PaxtorRounds)} |")
        + (
            Ratios is { } ratios
                ? $" {Peer} | {Text(PeerRounds)} | {Ratios.Text(ratios.Median)} | {ratios.RangeText()} |"
                : $" {Peer} | not measured | | |"
        );

    private static string Text(double[] rounds)
    {
        double median = Statistics.Median(rounds);
        return median.ToString(median < 100 ? "N2" : "N0", CultureInfo.InvariantCulture);
    }
}
