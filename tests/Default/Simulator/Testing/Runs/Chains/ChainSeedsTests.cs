namespace Paxtor.Testing.Tests.Runs.Chains;

/// <summary>Many runs with chains of calls, with the same variables as <see cref="SimulationSeedsTests"/>.</summary>
[Trait("Run", "Sampled")]
public sealed class ChainSeedsTests
{
    [Fact]
    public void Only_real_cycles_fail_and_only_calls_back_and_reads_interleave() =>
        SeedSweep.RunAsked("chain ", 24, ChainRun.Execute);

    [Fact]
    [Trait("Run", "Full")]
    public void A_seed_repeats() =>
        Assert.Equal(ChainRun.Execute(1_000_001).TraceHash, ChainRun.Execute(1_000_001).TraceHash);
}
