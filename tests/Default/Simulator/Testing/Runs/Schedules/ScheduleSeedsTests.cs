namespace Paxtor.Testing.Tests.Runs.Schedules;

/// <summary>
/// Many runs of a singleton with a schedule, one a seed, with the same variables as <see cref="SimulationSeedsTests"/>;
/// the default is 20 seeds.
/// </summary>
[Trait("Run", "Sampled")]
public sealed class ScheduleSeedsTests
{
    [Fact]
    public void Schedules_under_faults_complete_each_due_time_once() =>
        SeedSweep.RunAsked("schedule ", 20, ScheduleRun.Execute);
}
