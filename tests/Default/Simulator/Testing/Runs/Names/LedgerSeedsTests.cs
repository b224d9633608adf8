namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// Many runs with states and reminders, one a seed, with the same variables as <see cref="SimulationSeedsTests"/>; the
/// default is 50 seeds.
/// </summary>
[Trait("Run", "Sampled")]
public sealed class LedgerSeedsTests
{
    [Fact]
    public void Ledgers_under_faults_lose_no_save() => SeedSweep.RunAsked("ledger ", 50, LedgerRun.Execute);

    [Fact]
    public void Idle_ledgers_lose_no_save_or_reminder() =>
        SeedSweep.RunAsked("idle ledger ", 10, LedgerRun.ExecuteWithIdleTimeout);

    [Fact]
    public void Ledgers_in_a_state_store_lose_no_save() =>
        SeedSweep.RunAsked("stored ledger ", 20, LedgerRun.ExecuteWithStateStore);
}
