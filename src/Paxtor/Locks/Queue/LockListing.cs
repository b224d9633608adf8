using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// Reads many queues at once, page by page. A page is a part of all entries in the order of their keys, in which the
/// entries of one lock stand together.
/// </summary>
[OnLoop]
internal static class LockListing
{
    /// <summary>
    /// The number of entries in a page. With keys and values of usual size, they take much less than a response may
    /// hold.
    /// </summary>
    private const int PageEntries = 1_000;

    /// <summary>Converts the entries of one queue to what applications see.</summary>
    /// <param name="keyValues">Ordered by create revision.</param>
    /// <param name="tokenBase">What is added to create revisions.</param>
    public static LockQueueEntry[] Entries(IReadOnlyList<KeyValue> keyValues, long tokenBase)
    {
        LockQueueEntry[] entries = new LockQueueEntry[keyValues.Count];
        LockQueueScan scan = new();
        for (int i = 0; i < entries.Length; i++)
        {
            LockQueueRecord record = LockQueueRecord.Decode(keyValues[i]);
            bool holds = scan.Admits(record.Mode, keyValues[i].CreateRevision);
            scan.Pass(record.Mode, record.Upgrade, keyValues[i].ModRevision);
            bool isUpgrading = record.Upgrade == UpgradeStage.Waiting;
            DateTimeOffset? ownsSince = holds
                ? DateTimeOffset.FromUnixTimeMilliseconds(
                    record.AcquiredAtMs != 0 ? record.AcquiredAtMs : record.AskedAtMs
                )
                : null;
            entries[i] = new LockQueueEntry(
                record.Pid,
                tokenBase + keyValues[i].CreateRevision,
                DateTimeOffset.FromUnixTimeMilliseconds(record.AskedAtMs),
                holds,
                ownsSince
            )
            {
                Mode = record.Upgrade == UpgradeStage.Exclusive ? LockMode.Exclusive : record.Mode,
                UpgradingSince = isUpgrading ? tokenBase + keyValues[i].ModRevision : 0,
                CallerPids = !holds || isUpgrading ? record.CallerPids ?? [] : [],
                Call = record.Call,
                IsStandby = !holds && record.IsStandby,
            };
        }

        return entries;
    }

    /// <summary>Reads a page, beginning at a key. Records that cannot be read are reported and skipped.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public static async ValueTask<Page> ReadAsync(ICoordinationStore store, StoreKey from, IForeignRecords foreign)
    {
        KeyRange all = KeyRange.Prefix(LockQueueKeys.All);
        StorePage page = await StorePage.ReadAsync(store, KeyRange.Between(from, all.End), PageEntries);
        long tokenBase = SessionFactory.TokenBaseOf(page.TokenBase);
        KeyValue[] items = page.Items;
        List<LockQueue> queues = [];
        for (int i = 0; i < items.Length; )
        {
            if (LockQueueKeys.LockOf(items[i].Key) is not { } key)
            {
                foreign.PassedOver(items[i++].Key, "it is not the key of a lock queue entry");
                continue;
            }

            KeyRange queue = LockQueueKeys.QueueOf(key);
            int end = i + 1;
            while (end < items.Length && queue.Contains(items[end].Key.Span))
                end++;
            if (end == items.Length && page.Rest is not null)
                return new Page(queues, key, queue.End);
            try
            {
                queues.Add(
                    new LockQueue(key, Entries([.. items[i..end].OrderBy(static p => p.CreateRevision)], tokenBase))
                );
            }
            catch (ForeignValueException e)
            {
                foreign.PassedOver(items[i].Key, e.InnerException!.Message);
            }

            i = end;
        }

        return new Page(queues, null, page.Rest?.Start);
    }

    /// <summary>A part of the listing.</summary>
    /// <param name="Queues">The locks whose whole queue is in it.</param>
    /// <param name="CutOff">
    /// A lock whose entries may go on in the next page, so that its queue must be read separately; null when there is
    /// none.
    /// </param>
    /// <param name="Next">Where the next page begins; null when there is none.</param>
    public readonly record struct Page(List<LockQueue> Queues, LockKey? CutOff, StoreKey? Next);
}
