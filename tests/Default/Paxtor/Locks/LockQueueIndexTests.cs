using Paxtor.Coordination;
using Paxtor.Locks;

namespace Paxtor.Tests.Locks;

public class LockQueueIndexTests
{
    private const int Revisions = 14;

    private static readonly LockMode[] Modes =
    [
        LockMode.Shared,
        LockMode.Shared,
        LockMode.Semaphore(1),
        LockMode.Semaphore(2),
        LockMode.Semaphore(4),
        LockMode.Upgradeable,
        LockMode.Upgradeable,
        LockMode.Exclusive,
    ];

    [Fact]
    public void It_decides_as_a_scan_of_all_entries_does()
    {
        Random random = new(1);
        LockQueueIndex index = new();
        SortedDictionary<long, LockQueueIndex.Entry> all = [];
        for (int step = 0; step < 3_000; step++)
        {
            long changed = random.Next(1, Revisions);
            Assert.Same(all.GetValueOrDefault(changed), index.Remove(changed));
            all.Remove(changed);
            if (random.Next(2) == 0)
                index.Add(all[changed] = Draw(random, changed));

            LockQueueScan scan = new();
            foreach ((long revision, LockQueueIndex.Entry entry) in all)
            {
                Assert.Equal(scan.Admits(entry.Mode, revision), index.Admits(revision));
                scan.Pass(entry.Mode, entry.Upgrade, entry.Item.ModRevision);
            }

            KeyValue[] shared = [.. all.Values.Where(static e => e.Mode.IsShared).Select(static e => e.Item)];
            Assert.Equal(shared.Where(s => s.CreateRevision < changed), index.SharedBefore(changed));
            Assert.Equal(shared.Any(s => s.CreateRevision < changed), index.HasSharedBefore(changed));
            Assert.Same(
                all.FirstOrDefault(e => e.Key > changed && e.Value.Mode == LockMode.Exclusive).Value?.Item,
                index.ExclusiveAfter(changed)
            );
        }
    }

    private static LockQueueIndex.Entry Draw(Random random, long revision)
    {
        LockMode mode = Modes[random.Next(Modes.Length)];
        UpgradeStage stage = mode == LockMode.Upgradeable ? (UpgradeStage)random.Next(3) : UpgradeStage.None;
        KeyValue item = new(LockQueueKeys.All, default, revision, revision + random.Next(Revisions), 1, default);
        return new LockQueueIndex.Entry(item, mode, stage);
    }
}
