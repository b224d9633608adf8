namespace Paxtor.JobQueues.Tests;

/// <summary>Takes one job through random lives, and checks what each transition promises.</summary>
public sealed class JobTransitionsTests
{
    /// <summary>Without these, some check would have had nothing to judge.</summary>
    private static readonly string[] Cases =
    [
        "backed off",
        "cancelled while failing",
        "completed",
        "duplicate",
        "failed job expired",
        "failed over",
        "given up",
        "postponed",
        "replaced while running",
        "run given up",
        "shut down",
    ];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void AnyLife_KeepsThePromisesOfEachTransition(int seed)
    {
        Random random = new(seed);
        HashSet<string> seen = [];
        for (int life = 0; life < TestOptions.Scale(200, 5000); life++)
        {
            JobLife job = new(random, seen);
            for (int step = 0; step < 100; step++)
                job.Step();
            job.RunToSuccess();
        }

        Assert.Equal(Cases, seen.Order(StringComparer.Ordinal));
    }
}
