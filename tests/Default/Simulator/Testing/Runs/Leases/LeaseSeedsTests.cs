namespace Paxtor.Testing.Tests.Runs.Leases;

/// <summary>
/// Many runs of leases under restless leaders, one a seed, with the same variables as
/// <see cref="SimulationSeedsTests"/>; the default is 50 seeds.
/// </summary>
[Trait("Run", "Sampled")]
public sealed class LeaseSeedsTests
{
    [Fact]
    public void Leases_under_restless_leaders_end_in_time_and_never_early() =>
        SeedSweep.RunAsked("lease ", 50, LeaseRun.Execute);
}
