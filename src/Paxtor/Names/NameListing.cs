using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>
/// Reads all names, page by page in the order of the store's keys. A permanent name is listed at the place of its spec,
/// with its claim if it has one.
/// </summary>
[OnLoop]
internal static class NameListing
{
    /// <summary>
    /// The number of keys in a page. With keys and values of usual size, they take much less than a response may hold.
    /// </summary>
    private const int PageKeys = 500;

    /// <summary>The number of claims that are read in one transaction.</summary>
    private const int PartKeys = 100;

    /// <summary>Reads a page, beginning at a key. Records that cannot be read are reported and skipped.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public static async ValueTask<Page> ReadAsync(ICoordinationStore store, StoreKey from, IForeignRecords foreign)
    {
        KeyRange all = KeyRange.Prefix(NameKeys.All);
        StorePage page = await StorePage.ReadAsync(store, KeyRange.Between(from, all.End), PageKeys);
        long tokenBase = SessionFactory.TokenBaseOf(page.TokenBase);
        List<NameInfo> names = [];
        List<(LockKey Key, SpecRecord Spec)> specs = [];
        foreach (KeyValue item in page.Items)
        {
            try
            {
                (NameKeyKind kind, LockKey key) = NameKeys.Read(item.Key);
                if (kind == NameKeyKind.Spec)
                    specs.Add((key, SpecRecord.Decode(item)));
                else if (kind == NameKeyKind.TemporaryClaim)
                    names.Add(Info(key, ClaimRecord.Decode(item), NameRestart.Temporary, tokenBase + item.ModRevision));
                else if (kind == NameKeyKind.Malformed)
                    foreign.PassedOver(item.Key, "it is not the key of a virtual actor");
            }
            catch (ForeignValueException e)
            {
                foreign.PassedOver(item.Key, e.InnerException!.Message);
            }
        }

        // One transaction reads many claims.
        foreach ((LockKey Key, SpecRecord Spec)[] part in specs.Chunk(PartKeys))
        {
            TransactionResult claims = await store.CommitAsync(
                Transaction.Of([.. part.Select(static s => Operation.Get(NameKeys.PermanentClaim(s.Key)))])
            );
            for (int i = 0; i < part.Length; i++)
            {
                NameInfo info = new(part[i].Key, null, part[i].Spec.Class, NameRestart.Permanent, 0, null, 0);
                try
                {
                    if (claims.Results[i].First is { } claim)
                        info = Info(
                            part[i].Key,
                            ClaimRecord.Decode(claim),
                            NameRestart.Permanent,
                            tokenBase + claim.ModRevision
                        );
                }
                catch (ForeignValueException e)
                {
                    foreign.PassedOver(claims.Results[i].First!.Key, e.InnerException!.Message);
                }

                names.Add(info);
            }
        }

        return new Page(names, page.Rest?.Start);
    }

    private static NameInfo Info(LockKey key, ClaimRecord claim, NameRestart restart, long token) =>
        new(
            key,
            claim.Pid,
            claim.Class,
            restart,
            token,
            DateTimeOffset.FromUnixTimeMilliseconds(claim.SinceMs),
            claim.Restarts
        );

    /// <summary>A part of the listing.</summary>
    /// <param name="Names">The names in it.</param>
    /// <param name="Next">Where the next page begins; null when there is none.</param>
    public readonly record struct Page(List<NameInfo> Names, StoreKey? Next);
}
