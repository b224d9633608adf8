using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>Reads a whole range of keys, in pages that may be from different revisions.</summary>
[OnLoop]
internal static class StoreScan
{
    private const int PageKeys = 1_000;

    /// <summary>Returns the keys that pass the filter, in order, and the revision of the last page.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public static async ValueTask<(List<KeyValue> Items, long Revision)> ScanAsync(
        this ICoordinationStore store,
        KeyRange range,
        Func<KeyValue, bool>? filter = null,
        int limit = PageKeys
    )
    {
        List<KeyValue> items = [];
        while (true)
        {
            StorePage page = await StorePage.ReadAsync(store, range, limit);
            items.AddRange(filter is null ? page.Items : page.Items.Where(filter));
            if (page.Rest is not { } rest)
                return (items, page.Revision);
            (range, limit) = (rest, page.Limit);
        }
    }
}
