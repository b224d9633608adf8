using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Etcd;

/// <summary>Keeps reads of the first keys of a range fast, however large the range is.</summary>
/// <remarks>
/// <para>etcd walks a whole range to count it, even for a read with a limit. Draining a backlog page by page would
/// therefore take time in proportion to the square of its size.</para>
/// <para>After a read of a large range, this class looks up a key some way ahead, and ends later reads at that
/// <i>bound</i>. If such a read still reaches its limit, it has found the same keys as one of the whole range.
/// Otherwise the bound is dropped and the transaction is repeated, so an outdated bound costs only time.</para>
/// </remarks>
/// <param name="send">Sends a transaction to etcd.</param>
[OnLoop]
internal sealed class NarrowedReads(Func<Transaction, ValueTask<TransactionResult>> send)
{
    /// <summary>Counting fewer keys costs etcd less than the requests that would avoid it.</summary>
    private const int MinDistance = 256;
    private const int MaxBounds = 4096;

    private readonly SortedSet<StoreKey> bounds = [];

    /// <summary>The most keys that are read to find a bound.</summary>
    private int maxDistance = 8192;

    public static bool AppliesTo(Transaction transaction) =>
        transaction.Compares.Length == 0 && Array.Exists(transaction.Then, CanNarrow) && transaction.IsReadOnly;

    public async ValueTask<TransactionResult> ReadAsync(Transaction transaction)
    {
        Operation[] gets = transaction.Then;
        while (true)
        {
            Operation[] sent = Array.ConvertAll(gets, Narrow);
            TransactionResult result = await send(transaction with { Then = sent });
            bool isComplete = true;
            for (int i = 0; i < gets.Length; i++)
            {
                bool isCutShort = sent[i].Range != gets[i].Range && result.Results[i].Items.Length < gets[i].Limit;
                if (isCutShort)
                    bounds.Remove(sent[i].Range.End);
                isComplete &= !isCutShort;
            }

            if (!isComplete)
                continue;
            for (int i = 0; i < gets.Length; i++)
            {
                if (CanNarrow(gets[i]))
                    await AddBoundIfLargeAsync(sent[i], result.Results[i].Count);
            }

            return result;
        }
    }

    private static bool CanNarrow(Operation get) =>
        get.IgnoresCount
        && get.Limit > 0
        && get.SortBy == SortTarget.Key
        && !get.Descending
        && get.MaxCreateRevision == 0
        && !get.Range.IsSingle;

    /// <summary>
    /// A far bound makes each read count more, and a near one must be replaced more often, for which etcd counts the
    /// whole range. The sum of both is least at about this number of keys.
    /// </summary>
    private int DistanceOfBound(long keysInRange, int keysPerRead)
    {
        double best = 2 * Math.Sqrt(keysInRange * (double)keysPerRead);
        return (int)Math.Min(Math.Max(best, MinDistance), maxDistance);
    }

    private Operation Narrow(Operation get)
    {
        if (!CanNarrow(get) || bounds.Count == 0 || get.Range.Start.CompareTo(bounds.Max) >= 0)
            return get;
        StoreKey bound = bounds.GetViewBetween(get.Range.Start.Append([0]), bounds.Max).Min;
        if (!get.Range.Contains(bound.Span))
            return get;
        return Operation.Get(KeyRange.Between(get.Range.Start, bound), limit: get.Limit);
    }

    private async ValueTask AddBoundIfLargeAsync(Operation get, long keysInRange)
    {
        int distance = DistanceOfBound(keysInRange, get.Limit);
        bool isWorthIt = keysInRange > 4L * distance && distance > 2L * get.Limit;
        if (!isWorthIt)
            return;
        try
        {
            Operation lookAhead = Operation.Get(get.Range, limit: distance) with { IgnoresValues = true };
            KeyValue[] keys = (await send(Transaction.Of(lookAhead))).Results[0].Items;
            if (bounds.Count == MaxBounds)
                bounds.Clear();
            if (keys.Length == distance)
                bounds.Add(keys[^1].Key);
        }
        catch (InvalidStoreRequestException e) when (e is not PermissionDeniedException)
        {
            maxDistance = distance / 2; // So many keys do not fit a response.
        }
    }
}
