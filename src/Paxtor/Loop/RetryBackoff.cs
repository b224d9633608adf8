using Paxtor.Foundation.Time;

namespace Paxtor.Loop;

/// <summary>Counts the failed attempts of one request to the store, and returns the delay after each.</summary>
internal struct RetryBackoff(Random random)
{
    private int failures;

    public TimeSpan Next() => Backoff.Jitter(Backoff.FromSeconds(0.02, 0.5).Delay(failures++), random);
}
