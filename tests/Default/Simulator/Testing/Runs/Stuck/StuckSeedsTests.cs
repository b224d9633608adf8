using Paxtor.Testing.Tests.Runs.Names;
using Paxtor.Testing.Tests.Runs.Schedules;

namespace Paxtor.Testing.Tests.Runs.Stuck;

/// <summary>Runs in which thread pools are also blocked for a while. All checks hold, and all work resumes.</summary>
[Trait("Run", "Full")]
public sealed class StuckSeedsTests
{
    [Fact]
    public void Locks_and_singletons_survive_stuck_nodes() =>
        SeedSweep.RunAsked("stuck lock ", 24, SimulationRun.ExecuteWithStuckNodes);

    [Fact]
    public void Names_survive_stuck_nodes() => SeedSweep.RunAsked("stuck name ", 12, NameRun.ExecuteWithStuckNodes);

    [Fact]
    public void Ledgers_survive_stuck_nodes() =>
        SeedSweep.RunAsked("stuck ledger ", 12, LedgerRun.ExecuteWithStuckNodes);

    [Fact]
    public void Jobs_survive_stuck_nodes() =>
        SeedSweep.RunAsked("stuck schedule ", 8, ScheduleRun.ExecuteWithStuckNodes);
}
