using Paxtor.Coordination;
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

    /// <summary>Reads a store of any engine, with all that was committed before the call. On the loop.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    /// <exception cref="LimitReachedException">It was interrupted too often.</exception>
    public static async ValueTask<StoreReading> ReadAsync(ICoordinationStore store, CancellationToken cancellationToken)
    {
        StoreReading? captured = store is QuorumStore quorum
            ? await ReadCaptureAsync(quorum, cancellationToken).ConfigureAwait(false)
            : null;
        return captured ?? await ScanAsync(store).ConfigureAwait(false);
    }

    /// <summary>Reads what the leader captures. Returns null if a voter runs a version that cannot do that.</summary>
    private static async ValueTask<StoreReading?> ReadCaptureAsync(
        QuorumStore store,
        CancellationToken cancellationToken
    )
    {
        ulong reader = (ulong)store.Loop.Random.NextInt64();
        LoopAutoResetEvent pause = new(store.Loop);
        List<KeyValue> records = [];
        BackupPage? previous = null;
        int interruptions = 0;
        while (interruptions < InterruptionsMax)
        {
            cancellationToken.ThrowIfCancellationRequested();
            BackupPage? page = await store.ReadBackupPageAsync(reader, previous).ConfigureAwait(false);
            if (page is null)
                return null;
            records.AddRange(page.Keys.Where(IsNeeded));
            switch (page.Status)
            {
                case BackupStatus.Last:
                    return new StoreReading(records, page.Revision, IsOneMoment: true);
                case BackupStatus.More:
                    previous = page;
                    break;
                case BackupStatus.Busy:
                    await pause.WaitAsync(BusyPause).ConfigureAwait(false);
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

    /// <summary>Reads pages, each at its own revision, and then checks that nothing has changed meanwhile.</summary>
    /// <remarks>
    /// If no key is newer than the start, then each key that exists at the end has been read with its value. If the
    /// numbers of keys agree too, no other key has been read. Two equal readings would prove less: both can miss a job
    /// that keeps replacing itself under new keys.
    /// </remarks>
    private static async ValueTask<StoreReading> ScanAsync(ICoordinationStore store)
    {
        Transaction any = Transaction.Of(Operation.Get(WellKnownKeys.TokenBase));
        long start = (await store.CommitAsync(any).ConfigureAwait(false)).Revision;
        List<KeyValue> keys = [];
        foreach (KeyRange range in Ranges)
            keys.AddRange((await store.ScanAsync(range).ConfigureAwait(false)).Items);

        Transaction countIfNoneIsNewer = new(
            [.. Ranges.Select(range => Compare.Of(range, CompareTarget.ModRevision, CompareOperator.Less, start + 1))],
            [.. Ranges.Select(static range => Operation.Get(range, countOnly: true))],
            []
        );
        TransactionResult end = await store.CommitAsync(countIfNoneIsNewer).ConfigureAwait(false);
        bool isUnchanged = end.Succeeded && end.Results.Sum(static range => range.Count) == keys.Count;
        return new StoreReading(keys.FindAll(static key => key.Lease.IsNone), end.Revision, isUnchanged);
    }

    private static bool IsNeeded(KeyValue record) => Array.Exists(Ranges, range => range.Contains(record.Key.Span));
}
