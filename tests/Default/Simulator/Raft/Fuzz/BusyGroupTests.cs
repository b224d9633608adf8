namespace Paxtor.Raft.Tests.Fuzz;

/// <summary>RAFT_BUSY_SEEDS runs that many seeds, from RAFT_BUSY_FIRST on.</summary>
[Trait("Run", "Full")]
public sealed class BusyGroupTests
{
    private const int Ticks = 2 * 60 * 100; // two minutes

    /// <summary>A group that reacts faster to a leader that hangs must not take more pauses for a failure.</summary>
    [Fact]
    public void A_busy_group_that_adapts_its_timeout_elects_no_more_leaders()
    {
        var (first, seeds) = (Number("RAFT_BUSY_FIRST") ?? 1, Number("RAFT_BUSY_SEEDS") ?? 200);
        long always = 0,
            adapted = 0;
        for (var seed = first; seed < first + seeds; seed++)
        {
            always += Elections(seed, adapts: false);
            adapted += Elections(seed, adapts: true);
        }

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{seeds} seeds of 2 minutes: {always} elections with the full timeout, {adapted} with one that adapts"
        );
        Assert.True(adapted <= (always * 1.1) + 10, $"{adapted} elections instead of {always}.");
    }

    /// <summary>The elections after the first one.</summary>
    private static int Elections(int seed, bool adapts)
    {
        var group = new BusyGroup(seed, adapts);
        group.Run(Ticks);
        return group.Elections - 1;
    }

    private static int? Number(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), out var number) ? number : null;
}
