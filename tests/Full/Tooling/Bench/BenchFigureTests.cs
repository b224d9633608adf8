using Paxtor.Bench.Headline;
using Paxtor.Bench.Pool;
using Paxtor.Bench.Queues;
using Paxtor.Bench.Reporting;

namespace Repository;

/// <summary>How the benchmarks turn measurements into the figures that the docs publish.</summary>
public sealed class BenchFigureTests
{
    [Theory]
    [InlineData(new[] { 7.0 }, 7)]
    [InlineData(new[] { 9.0, 1 }, 5)]
    [InlineData(new[] { 100.0, 1, 2 }, 2)]
    [InlineData(new[] { 100.0, 4, 1, 2 }, 3)]
    [InlineData(new double[0], double.NaN)]
    public void Median_IsTheMiddle(double[] values, double median) => Assert.Equal(median, Statistics.Median(values));

    [Theory]
    [InlineData(2, 5)]
    [InlineData(4, 2.5)]
    [InlineData(64, 2)]
    public void MakespanBound_IsAllWorkOnAllProcessors_OrTheLongestJob(int processors, double seconds) =>
        Assert.Equal(seconds, MakespanRow.BoundOf([2_000_000, .. Enumerable.Repeat(1_000_000, 8)], processors));

    [Fact]
    public void Makespan_BelowItsBound_FailsTheRun()
    {
        Assert.Equal(2, new MakespanRow("Paxtor", "equal", 400, Seconds: 2, Bound: 2).Seconds);
        Assert.Throws<InvalidOperationException>(() => new MakespanRow("Paxtor", "equal", 400, Seconds: 1.8, Bound: 2));
    }

    [Fact]
    public void QueueTargets_CompareWithTheBestPeerThatWasMeasured()
    {
        QueueRow[] rows =
        [
            new(QueueRow.Drain, QueueSystem.Postgres.Name, [1_000]),
            new(QueueRow.Drain, QueueSystem.Hangfire.Name, [100]),
            new(QueueRow.Drain, QueueSystem.Quartz.Name, [500]),
            new(QueueRow.Start, QueueSystem.Postgres.Name, [10]),
            new(QueueRow.Start, QueueSystem.Hangfire.Name, [20]),
            new(QueueRow.Start, QueueSystem.Quartz.Name, [200]),
        ];
        Assert.Equal(
            [("Quartz", 2.0, false), ("Hangfire", 0.5, true)],
            new QueueTargets(rows).Compare(backlog: 1_000_000).Select(static t => (t.Over, t.Ratio, t.IsMet))
        );
    }

    [Theory]
    [InlineData(50, 0.99, 50)]
    [InlineData(100, 0.99, 99)]
    [InlineData(100, 0.07, 7)]
    [InlineData(10, 0, 1)]
    [InlineData(10, 1, 10)]
    public void Quantile_IsNotExceededByThatShare(int count, double share, double quantile) =>
        Assert.Equal(quantile, Statistics.Quantile(Enumerable.Range(1, count).Select(static i => (double)i), share));

    [Fact]
    public void Ratios_OfAnEvenNumberOfRounds_FavorNeitherSystem() =>
        Assert.Equal(new Ratios(1, 0.25, 4), Statistics.Ratios([100, 400], [400, 100]));

    [Fact]
    public void Latencies_ShowOneSlowCallInFifty_AtP99()
    {
        long millisecond = TimeProvider.System.TimestampFrequency / 1_000;
        Latencies times = new();
        for (int i = 0; i < 50; i++)
            times.Add(i == 0 ? 20 * millisecond : millisecond);
        Assert.InRange(times.At(0.5), 970, 1_030);
        Assert.InRange(times.At(0.99), 19_400, 20_600);
    }

    [Fact]
    public void Latencies_OfConcurrentCallers_AreAllCounted()
    {
        Latencies times = new();
        Parallel.For(0, 200_000, _ => times.Add(1_000));
        Assert.Equal(200_000, times.Count);
    }

    [Fact]
    public async Task Rounds_BeginWithEachSystemInTurn()
    {
        int step = 0;
        string[][] results = await Rounds.InTurnAsync(3, ["a", "b"], s => Task.FromResult($"{s}{++step}"));
        Assert.Equal(["a1 a4 a5", "b2 b3 b6"], results.Select(static r => string.Join(' ', r)));
    }

    [Fact]
    public void Headline_IsMarkdown_AndShowsAMissingPeer() =>
        Assert.Equal(
            [
                "| calls | 3,000 | One | 1,000 | 2.00 | 1.50 to 9.00 |",
                "| | | Two | not measured | | |",
                "| p99 | 1.25 | One | 5.00 | 0.25 | 0.25 to 0.25 |",
            ],
            HeadlineRow
                .Table([
                    new("calls", [2_000, 3_000, 9_000], "One", [1_000, 2_000, 1_000]),
                    new("calls", [2_000, 3_000, 9_000], "Two", []),
                    new("p99", [1.25], "One", [5]),
                ])
                .Split('\n')[2..]
        );
}
