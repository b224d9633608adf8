namespace Paxtor.Tests;

/// <summary>
/// The defaults of tests. The deadlines outlast the stalls of a busy machine, so a test cannot fail by one of them
/// unless it is about that deadline and names a short value itself.
/// </summary>
public static class TestOptions
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan SessionTimeToLive = TimeSpan.FromSeconds(60);

    private static bool IsFullTier => Environment.GetEnvironmentVariable("PAXTOR_FULL") == "1";

    /// <summary>Chooses a number of rounds, seeds or items: the full one in <c>./test.sh --long</c>.</summary>
    public static int Scale(int quick, int full) =>
        Environment.GetEnvironmentVariable("PAXTOR_LONG") == "1" ? full : quick;

    /// <summary>
    /// Reduces a number of seeds to an eighth in the default tier, if the test's trait "Run" is "Sampled". That trait
    /// makes <c>./test.sh --rest</c> run it again, with all of them.
    /// </summary>
    public static int Sample(int seeds)
    {
        bool isSampled = TestContext.Current.Test?.Traits.GetValueOrDefault("Run")?.Contains("Sampled") == true;
        return isSampled && !IsFullTier ? (seeds + 7) / 8 : seeds;
    }
}
