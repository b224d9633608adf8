namespace Paxtor.Tests;

/// <summary>
/// The defaults of tests. The deadlines outlast the stalls of a busy machine, so a test cannot fail by one of them
/// unless it is about that deadline and names a short value itself.
/// </summary>
public static class TestOptions
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan SessionTimeToLive = TimeSpan.FromSeconds(60);

    /// <summary>Chooses a number of rounds, seeds or items: the full one in <c>./test.sh --long</c>.</summary>
    public static int Scale(int quick, int full) =>
        Environment.GetEnvironmentVariable("PAXTOR_LONG") == "1" ? full : quick;
}
