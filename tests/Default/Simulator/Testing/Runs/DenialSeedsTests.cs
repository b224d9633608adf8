using Paxtor.Testing.Tests.Runs.Names;
using Paxtor.Testing.Tests.Runs.Schedules;

namespace Paxtor.Testing.Tests.Runs;

/// <summary>Runs in which the store also denies requests for a while. No node may end, and all work must resume.</summary>
[Trait("Run", "Full")]
public sealed class DenialSeedsTests
{
    [Fact]
    public void Locks_and_singletons_survive_denials() =>
        SeedSweep.RunAsked("denied lock ", 24, SimulationRun.ExecuteWithDenials);

    [Fact]
    public void Ledgers_survive_denials() => SeedSweep.RunAsked("denied ledger ", 12, LedgerRun.ExecuteWithDenials);

    [Fact]
    public void Jobs_survive_denials() => SeedSweep.RunAsked("denied schedule ", 8, ScheduleRun.ExecuteWithDenials);
}
