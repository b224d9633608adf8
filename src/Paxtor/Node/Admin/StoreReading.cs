using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Wire;
using Paxtor.State;

namespace Paxtor.Node;

/// <summary>
/// The records that a backup needs: those without a lease, except for indexes. A key with a lease belongs to a session,
/// and no session outlives the cluster.
/// </summary>
/// <param name="Records">The records, in the order of their keys.</param>
/// <param name="Revision">The revision of the store. No record is newer.</param>
/// <param name="IsOneMoment">Whether they are known to be exactly the records of that revision.</param>
internal sealed record StoreReading(List<KeyValue> Records, long Revision, bool IsOneMoment)
{
    private const int InterruptionsMax = 5;

    /// <summary>The pause between two questions while the leader serves another backup.</summary>
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(250);

    /// <summary>All keys but locks, sessions and indexes.</summary>
    private static readonly KeyRange[] Ranges =
    [
        KeyRange.Between(new StoreKey(new byte[] { 0 }), WellKnownKeys.Locks),
        KeyRange.Between(KeyRange.Prefix(WellKnownKeys.Locks).End, WellKnownKeys.Sessions),
        KeyRange.Between(KeyRange.Prefix(WellKnownKeys.Sessions).End, StateKeys.Wakes),
        KeyRange.From(KeyRange.Prefix(StateKeys.Wakes).End),
    ];

    /// <summary>Reads a store of any engine, with all that was committed before the call.</summary>
    /// <param name="store">The store.</param>
    /// <param name="onWait">Called once if it must wait for another backup.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    /// <exception cref="LimitReachedException">It was interrupted too often.</exception>
    [OnLoop]
    public static async ValueTask<StoreReading> ReadAsync(
        ICoordinationStore store,
        Action? onWait,
        CancellationToken cancellationToken
    )
    {
        return store is QuorumStore quorum
            ? await ReadCaptureAsync(quorum, onWait, cancellationToken)
            : await ScanAsync(store);
    }

    /// <summary>Reads what the leader captures.</summary>
    [OnLoop]
    private static async ValueTask<StoreReading> ReadCaptureAsync(
        QuorumStore store,
        Action? onWait,
        CancellationToken cancellationToken
    )
    {
        ulong reader = (ulong)store.Loop.Random.NextInt64();
        LoopAutoResetEvent pause = new(store.Loop);
        List<KeyValue> records = [];
        BackupPage? previous = null;
        int interruptions = 0;
        bool hasWaited = false;
        while (interruptions < InterruptionsMax)
        {
            cancellationToken.ThrowIfCancellationRequested();
            BackupPage page;
            try
            {
                page = await store.ReadBackupPageAsync(reader, previous);
            }
            catch (NoQuorumException) when (previous is not null && interruptions + 1 < InterruptionsMax)
            {
                // An election or a stall may outlast one request. If the capture is lost, the next answer says so.
                interruptions++;
                continue;
            }

            records.AddRange(page.Keys.Where(IsNeeded));
            switch (page.Status)
            {
                case BackupStatus.Last:
                    return new StoreReading(records, page.Revision, IsOneMoment: true);
                case BackupStatus.More:
                    previous = page;
                    break;
                case BackupStatus.Busy:
                    if (!hasWaited)
                        onWait?.Invoke();
                    hasWaited = true;
                    await pause.WaitAsync(BusyPause);
                    break;
                case BackupStatus.Gone:
                    interruptions++;
                    records.Clear();
                    previous = null;
                    break;
            }
        }

        throw new LimitReachedException(
            $"Reading the cluster's data was interrupted {InterruptionsMax} times, by leader changes or stalled "
                + "connections. Retry when 'paxtor status' shows a stable leader, or back up a stopped voter."
        );
    }

    /// <summary>Counts the keys at one revision, and then reads them in pages, each at its own revision.</summary>
    /// <remarks>
    /// If no key that was read is newer than the count, each existed then with the same value. If their numbers agree
    /// too, no other key did. Two equal readings would prove less: both can miss a job that keeps replacing itself
    /// under new keys. A compare of the whole range would make etcd load all its values at once.
    /// </remarks>
    [OnLoop]
    private static async ValueTask<StoreReading> ScanAsync(ICoordinationStore store)
    {
        Transaction count = Transaction.Of([.. Ranges.Select(static range => Operation.Get(range, countOnly: true))]);
        TransactionResult start = await store.CommitAsync(count);
        List<KeyValue> keys = [];
        long latest = start.Revision;
        foreach (KeyRange range in Ranges)
        {
            (List<KeyValue> found, latest) = await store.ScanAsync(range);
            keys.AddRange(found);
        }

        bool isNoneNewer = keys.TrueForAll(key => key.ModRevision <= start.Revision);
        bool isOneMoment = isNoneNewer && keys.Count == start.Results.Sum(static range => range.Count);
        List<KeyValue> records = keys.FindAll(static key => key.Lease.IsNone);
        return new StoreReading(records, isOneMoment ? start.Revision : latest, isOneMoment);
    }

    private static bool IsNeeded(KeyValue record) => Array.Exists(Ranges, range => range.Contains(record.Key.Span));
}
