using System.Collections.Immutable;
using Paxtor.Coordination;

namespace Paxtor.Locks;

/// <summary>
/// The entries of one queue by create revision, which is unique there. A change or a decision takes logarithmic time,
/// however many entries hold the lock or wait.
/// </summary>
internal sealed class LockQueueIndex
{
    private readonly Dictionary<long, Entry> entries = [];

    // Unlike SortedSet, these builders find the position of a value without counting the values before it.
    private readonly ImmutableSortedSet<long>.Builder shared = ImmutableSortedSet.CreateBuilder<long>();
    private readonly ImmutableSortedSet<long>.Builder exclusive = ImmutableSortedSet.CreateBuilder<long>();
    private readonly ImmutableSortedSet<long>.Builder upgradeable = ImmutableSortedSet.CreateBuilder<long>();

    /// <summary>The entries that have begun an upgrade: one at most, and some that were removed meanwhile.</summary>
    private readonly List<long> upgrades = [];

    /// <summary>Finds the entry with a create revision; null if there is none.</summary>
    public Entry? Find(long createRevision) => entries.GetValueOrDefault(createRevision);

    /// <summary>Adds an entry. There must be none with its create revision.</summary>
    public void Add(Entry entry)
    {
        long createRevision = entry.Item.CreateRevision;
        entries.Add(createRevision, entry);
        SetOf(entry.Mode).Add(createRevision);
        if (entry is { Mode.IsShared: false, Upgrade: not UpgradeStage.None })
            upgrades.Insert(~upgrades.BinarySearch(createRevision), createRevision);
    }

    /// <returns>The removed entry; null if there was none.</returns>
    public Entry? Remove(long createRevision)
    {
        if (!entries.Remove(createRevision, out Entry? entry))
            return null;
        SetOf(entry.Mode).Remove(createRevision);
        upgrades.Remove(createRevision);
        return entry;
    }

    /// <summary>
    /// Finds out whether an entry holds the lock. Of the entries before it, the scan needs only the number of shared
    /// ones, the first of each other mode, and those that upgrade.
    /// </summary>
    public bool Admits(long createRevision)
    {
        LockQueueScan scan = new();
        int position = shared.IndexOf(createRevision);
        scan.PassShared(position < 0 ? ~position : position);
        if (exclusive.Count > 0)
            Pass(exclusive.Min);
        if (upgradeable.Count > 0)
            Pass(upgradeable.Min);
        foreach (long upgrading in upgrades)
            Pass(upgrading);
        return scan.Admits(entries[createRevision].Mode, createRevision);

        void Pass(long other)
        {
            if (other < createRevision && entries[other] is var entry)
                scan.Pass(entry.Mode, entry.Upgrade, entry.Item.ModRevision);
        }
    }

    /// <summary>Finds the first exclusive entry that was created after a revision; null if there is none.</summary>
    public KeyValue? ExclusiveAfter(long revision)
    {
        int position = exclusive.IndexOf(revision);
        int next = position < 0 ? ~position : position + 1;
        return next < exclusive.Count ? entries[exclusive[next]].Item : null;
    }

    /// <summary>Finds out whether a shared entry was created before a revision.</summary>
    public bool HasSharedBefore(long revision) => shared.Count > 0 && shared.Min < revision;

    /// <summary>Returns the shared entries that were created before a revision, in order.</summary>
    public KeyValue[] SharedBefore(long revision) =>
        [.. shared.TakeWhile(r => r < revision).Select(r => entries[r].Item)];

    private ImmutableSortedSet<long>.Builder SetOf(LockMode mode) =>
        mode.Kind switch
        {
            LockKind.Shared => shared,
            LockKind.Exclusive => exclusive,
            _ => upgradeable,
        };

    /// <summary>An entry, with the fields of its value that decide who holds the lock.</summary>
    internal sealed record Entry(KeyValue Item, LockMode Mode, UpgradeStage Upgrade);
}
