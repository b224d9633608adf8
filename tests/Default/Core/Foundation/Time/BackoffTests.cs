using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Tests.Time;

public sealed class BackoffTests
{
    [Theory]
    [InlineData(0, 20)]
    [InlineData(1, 40)]
    [InlineData(4, 320)]
    [InlineData(5, 500)]
    [InlineData(int.MaxValue, 500)]
    public void Delay_DoublesUpToTheLimit(int earlier, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Backoff.FromSeconds(0.02, 0.5).Delay(earlier));

    [Theory]
    [InlineData(0.5)]
    [InlineData(0.25)]
    public void Jitter_RemovesUpToItsShare(double share)
    {
        Random random = new(1);
        double[] seconds =
        [
            .. Enumerable
                .Range(0, 1000)
                .Select(_ => Backoff.Jitter(TimeSpan.FromSeconds(1), random, share).TotalSeconds),
        ];
        Assert.InRange(seconds.Min(), 1 - share, 1.01 - share);
        Assert.InRange(seconds.Max(), 0.99, 1);
    }
}
