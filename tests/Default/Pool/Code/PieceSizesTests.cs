using Paxtor.Pool.Code;
using Paxtor.Processes;

namespace Paxtor.Pool.Tests.Code;

/// <summary>One stream on a simulated link, for a minute.</summary>
public sealed class PieceSizesTests
{
    private const int Window = StreamProducer.Window;

    // With the default MasterGrace, a lifeline survives replies that are up to 4 s late.
    [Theory]
    [InlineData(0.125, 0.15, 1.5, 0.9)]
    [InlineData(0.25, 0.02, 0.6, 0.9)]
    [InlineData(10, 0.15, 1, 0.9)]
    [InlineData(10, 0.6, 1.5, 0.7)]
    [InlineData(100, 0.15, 1, 0.9)]
    public void Stream_FillsTheLink_AndQueuesLittle(
        double megabits,
        double roundTrip,
        double longestQueue,
        double leastUse
    )
    {
        ManualTime time = new();
        PieceSizes sizes = new(time);
        List<double> arrivals = [];
        (double now, double free, double busy, double queued) = (0, 0, 0, 0);
        while (now < 60)
        {
            // The consumer grants half a window at once.
            if (arrivals.Count >= Window && arrivals.Count % (Window / 2) == 0)
            {
                double granted = arrivals[^(Window / 2 + 1)] + roundTrip;
                time.Advance(TimeSpan.FromSeconds(granted - now));
                now = granted;
            }

            double takes = sizes.Next() * 8 / (megabits * 1e6);
            free = Math.Max(free, now) + takes;
            arrivals.Add(free);
            (busy, queued) = (busy + takes, Math.Max(queued, free - now));
        }

        Assert.InRange(queued, 0, longestQueue);
        Assert.InRange(busy / free, leastUse, 1.001);
    }
}
