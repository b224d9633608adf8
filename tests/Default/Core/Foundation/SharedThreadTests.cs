namespace Paxtor.Foundation.Tests;

public sealed class SharedThreadTests
{
    [Fact]
    public void Wake_WhileTheThreadFallsIdle_IsNotLost()
    {
        (int asked, int seen) = (0, 0);
        SharedThread thread = new("test", () =>
        {
            Volatile.Write(ref seen, Volatile.Read(ref asked));
            return Timeout.Infinite;
        });
        while (Interlocked.Increment(ref asked) < 1_000)
        {
            thread.Wake();
            Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref seen) == asked, Wait.Limit));
        }
    }
}
