using Paxtor.Coordination;

namespace Paxtor.Locks;

/// <summary>
/// Decides which entries of a queue hold the lock. It is given the entries in the order of their create revisions. An
/// entry that holds the lock goes on holding it, whatever happens behind it.
/// </summary>
internal struct LockQueueScan
{
    private bool hasEntries;
    private bool isExclusive;
    private bool hasUpgradeable;

    /// <summary>The revision since which an upgrade keeps out new shared entries.</summary>
    private long upgradingSince;

    public LockQueueScan() => upgradingSince = long.MaxValue;

    /// <summary>The number of shared entries so far, with those of semaphores.</summary>
    public long Shared { get; private set; }

    /// <summary>Whether no later entry can hold the lock.</summary>
    public readonly bool IsClosed => isExclusive;

    /// <summary>Whether an entry would hold the lock if it were the next one.</summary>
    /// <param name="mode">The mode of the entry.</param>
    /// <param name="createRevision">The revision at which it was created.</param>
    public readonly bool Admits(LockMode mode, long createRevision) =>
        mode.Kind switch
        {
            LockKind.Exclusive => !hasEntries,
            LockKind.Upgradeable => !isExclusive && !hasUpgradeable,
            _ => !isExclusive && createRevision <= upgradingSince && (mode.Limit == 0 || Shared < mode.Limit),
        };

    /// <summary>Goes past an entry.</summary>
    /// <param name="mode">The mode of the entry.</param>
    /// <param name="upgrade">The stage of its upgrade.</param>
    /// <param name="modRevision">The revision of its last change.</param>
    public void Pass(LockMode mode, UpgradeStage upgrade, long modRevision)
    {
        hasEntries = true;
        if (mode.IsShared)
            Shared++;
        else if (mode.Kind == LockKind.Exclusive || upgrade == UpgradeStage.Exclusive)
            isExclusive = true;
        else
            hasUpgradeable = true;
        if (upgrade == UpgradeStage.Waiting)
            upgradingSince = modRevision;
    }

    /// <summary>Goes past a number of shared entries that were only counted.</summary>
    public void PassShared(long count)
    {
        hasEntries |= count > 0;
        Shared += count;
    }
}
