namespace Paxtor.Testing.Tests.Runs.Settings;

/// <summary>
/// Many runs in which the settings name voters of several clusters, one a seed, with the same variables as
/// <see cref="SimulationSeedsTests"/>; the default is 45 seeds.
/// </summary>
[Trait("Run", "Sampled")]
public sealed class SettingsSeedsTests
{
    [Fact]
    public void Several_clusters_in_one_list_of_voters_make_no_second_owner() =>
        SeedSweep.RunAsked("settings ", 45, SettingsRun.Execute);
}
