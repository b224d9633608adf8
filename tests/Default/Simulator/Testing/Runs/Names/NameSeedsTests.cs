using Xunit.Sdk;

namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// Many runs with names, one a seed, with the same variables as <see cref="SimulationSeedsTests"/>; the default is 50
/// seeds.
/// </summary>
[Trait("Run", "Sampled")]
public sealed class NameSeedsTests
{
    [Fact]
    public void Names_under_faults_keep_their_invariants() => SeedSweep.RunAsked("name ", 50, NameRun.Execute);

    [Fact]
    public void Slow_handlers_stop_first_whatever_an_operator_does() =>
        SeedSweep.RunAsked("name operator ", 30, NameRun.ExecuteWithOperator);

    [Fact]
    [Trait("Run", "Full")]
    public void Orderly_restarts_interrupt_no_call() => SeedSweep.RunAsked("restart ", 10, RestartRun.Execute);

    [Fact]
    public void Idle_deactivation_loses_no_message() => SeedSweep.RunAsked("idle ", 10, IdleRun.Execute);

    [Fact]
    [Trait("Run", "Full")]
    public void The_same_seed_gives_the_same_run_byte_for_byte()
    {
        for (int seed = 7_001; seed <= 7_005; seed++)
        {
            RunResult first = NameRun.Execute(seed);
            RunResult second = NameRun.Execute(seed);
            if (first.TraceHash != second.TraceHash || first.Events != second.Events)
                throw new XunitException($"Seed {seed} gave two different runs: {first} and {second}.");
        }
    }
}
