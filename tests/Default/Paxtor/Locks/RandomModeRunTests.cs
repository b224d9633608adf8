namespace Paxtor.Tests.Locks;

[Trait("Run", "Full")]
public class RandomModeRunTests(ITestOutputHelper output)
{
    [Fact]
    public void Random_runs_with_all_modes_keep_the_rules()
    {
        Dictionary<string, int> grants = [];
        int revocations = 0;
        for (int seed = 1; seed <= Seeds; seed++)
        {
            RandomModeRun run = new(seed);
            try
            {
                run.Run(60);
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"Seed {seed} failed: {e.Message}", e);
            }

            revocations += run.Revocations;
            foreach ((string mode, int count) in run.Grants)
                grants[mode] = grants.GetValueOrDefault(mode) + count;
        }

        output.WriteLine(
            $"{Seeds} seeds: {string.Join(", ", grants.Select(static g => $"{g.Value} {g.Key}"))}, {revocations} released by operators"
        );
        Assert.True(revocations > Seeds, $"Only {revocations} locks were released by operators.");
        Assert.Equal(7, grants.Count);
        Assert.All(grants, static g => Assert.True(g.Value >= Seeds, $"Only {g.Value} grants: {g.Key}."));
    }

    /// <summary>More by the environment variable PAXTOR_SEEDS.</summary>
    private static int Seeds =>
        int.TryParse(Environment.GetEnvironmentVariable("PAXTOR_SEEDS"), out int seeds)
            ? seeds
            : TestOptions.Scale(3, 5);
}
