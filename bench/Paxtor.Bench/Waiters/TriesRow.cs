using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Waiters;

/// <summary>The figures of callers that try in a loop, and of as many that wait.</summary>
/// <param name="What">The kind of try.</param>
/// <param name="Waiting">Grants a second to callers that wait.</param>
/// <param name="Trying">Grants a second to callers that try.</param>
/// <param name="Refusals">Their refusals a second.</param>
/// <param name="BystanderMilliseconds">The median time to acquire and release another key meanwhile.</param>
internal sealed record TriesRow(
    string What,
    double Waiting,
    double Trying,
    double Refusals,
    double BystanderMilliseconds
)
{
    public static Column<TriesRow>[] Columns { get; } =
    [
        new("try", static r => r.What),
        new("waiting grants/s", static r => Number(r.Waiting, 0)),
        new("trying grants/s", static r => Number(r.Trying, 0)),
        new("ratio", static r => Number(r.Ratio, 3)),
        new("refusals/s", static r => Number(r.Refusals, 0)),
        new("other key p50 ms", static r => Number(r.BystanderMilliseconds, 1)),
    ];

    public double Ratio => Trying / Waiting;

    private static string Number(double value, int decimals) =>
        value.ToString($"N{decimals}", CultureInfo.InvariantCulture);
}
