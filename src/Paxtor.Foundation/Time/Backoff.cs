namespace Paxtor.Foundation.Time;

/// <summary>An exponential backoff: a delay that doubles with each failure. The caller counts the failures.</summary>
/// <param name="First">The delay after the first failure.</param>
/// <param name="Longest">The limit of all delays.</param>
internal readonly record struct Backoff(TimeSpan First, TimeSpan Longest)
{
    public static Backoff FromSeconds(double first, double longest) =>
        new(TimeSpan.FromSeconds(first), TimeSpan.FromSeconds(longest));

    /// <summary>Shortens a delay at random, so that nodes that failed together do not retry together.</summary>
    /// <param name="delay">The delay.</param>
    /// <param name="random">The source of one random number.</param>
    /// <param name="share">The largest share of the delay that is removed.</param>
    public static TimeSpan Jitter(TimeSpan delay, Random random, double share = 0.5) =>
        new((long)(delay.Ticks * (1 - share + (random.NextDouble() * share))));

    /// <summary>Returns the delay after a failure.</summary>
    /// <param name="earlier">The number of consecutive failures before this one. No number is too large.</param>
    public TimeSpan Delay(int earlier) => new((long)Math.Min(Math.ScaleB(First.Ticks, earlier), Longest.Ticks));
}
