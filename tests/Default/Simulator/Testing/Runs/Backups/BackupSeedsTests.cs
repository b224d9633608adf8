using System.Collections.Concurrent;

namespace Paxtor.Testing.Tests.Runs.Backups;

/// <summary>Backups under load and faults, with the same variables as <see cref="SimulationSeedsTests"/>.</summary>
[Trait("Run", "Sampled")]
public sealed class BackupSeedsTests
{
    private const int FullTierSeeds = 8;

    /// <summary>Without these, some check would have had nothing to judge.</summary>
    private static readonly string[] Cases =
    [
        "backups across a leader change",
        "backups of a changing store",
        "scans of mixed moments",
        "scans of one moment",
    ];

    [Fact]
    public void Each_backup_is_the_store_at_one_revision()
    {
        ConcurrentBag<RunCounts> runs = [];
        SeedSweep.RunAsked("backup ", 4 * FullTierSeeds, (seed, listener) =>
        {
            RunResult result = BackupRun.Execute(seed, listener);
            runs.Add(result.Counts);
            return result;
        });
        if (runs.Count >= FullTierSeeds)
            Assert.All(Cases, name => Assert.True(runs.Any(counts => counts[name] > 0), $"No run had {name}."));
    }
}
