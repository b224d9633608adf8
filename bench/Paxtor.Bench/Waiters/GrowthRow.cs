using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Waiters;

/// <summary>The processor time of the nodes and the voters for one request, in a short and a long queue.</summary>
/// <param name="Event">What happens to the request.</param>
/// <param name="What">The kind of request.</param>
/// <param name="ShortMicroseconds">The time in the short queue.</param>
/// <param name="LongMicroseconds">The time in the long queue.</param>
internal sealed record GrowthRow(string Event, string What, double ShortMicroseconds, double LongMicroseconds)
{
    public static Column<GrowthRow>[] Columns { get; } =
    [
        new("event", static r => r.Event),
        new("request", static r => r.What),
        new("short queue µs", static r => r.ShortMicroseconds),
        new("long queue µs", static r => r.LongMicroseconds),
        new("ratio", static r => r.Ratio, "N2"),
    ];

    public double Ratio => LongMicroseconds / ShortMicroseconds;
}
