using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Store;

/// <summary>One page of a range of keys.</summary>
/// <param name="Revision">The revision at which the page was read.</param>
/// <param name="TokenBase">The key <see cref="WellKnownKeys.TokenBase"/> at that revision, or null.</param>
/// <param name="Items">The keys of the page, in order.</param>
/// <param name="Rest">The range after this page; null when this is the last one.</param>
/// <param name="Limit">The number of keys to request for the next page.</param>
internal readonly record struct StorePage(
    long Revision,
    KeyValue? TokenBase,
    KeyValue[] Items,
    KeyRange? Rest,
    int Limit
)
{
    /// <summary>
    /// Reads the first keys of a range. They are fewer than the limit if a response of the store cannot hold so many.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="range">The keys.</param>
    /// <param name="limit">The most keys to read.</param>
    /// <param name="omitValuesOver">Longer values may be returned empty; 0 for all values.</param>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    [OnLoop]
    public static async ValueTask<StorePage> ReadAsync(
        ICoordinationStore store,
        KeyRange range,
        int limit,
        int omitValuesOver = 0
    )
    {
        while (true)
        {
            try
            {
                TransactionResult result = await store.CommitAsync(
                    Transaction.Of(
                        Operation.Get(WellKnownKeys.TokenBase),
                        Operation.Get(range, SortTarget.Key, limit: limit) with
                        {
                            OmitValuesOver = omitValuesOver,
                            IgnoresCount = true,
                        }
                    )
                );
                KeyValue[] items = result.Results[1].Items;
                KeyRange? rest = items.Length < limit ? null : After(items[^1].Key, range, store.Limits);
                return new StorePage(result.Revision, result.Results[0].First, items, rest, limit);
            }
            catch (InvalidStoreRequestException e) when (limit > 1 && e is not PermissionDeniedException)
            {
                limit /= 2;
            }
        }
    }

    /// <summary>
    /// Returns the range after a key. The next possible key has one more byte. But after a key of the greatest length,
    /// there is none that begins with it, and the store would refuse so long a bound.
    /// </summary>
    private static KeyRange After(StoreKey key, KeyRange range, StoreLimits limits) =>
        KeyRange.Between(key.Length < limits.MaxKeyBytes ? key.Append([0]) : KeyRange.Prefix(key).End, range.End);
}
