using System.Text;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>Reads one page of the stored keys of a class. Used once, on the caller's thread.</summary>
/// <remarks>
/// The cluster's records come before those of an <see cref="IStateStore"/>. States move only in that direction, so one
/// that moves during a listing may be listed twice, but is never missed.
/// </remarks>
internal sealed class StoredKeyListing(NameService service, string className, IStateStore? external, int pageSize)
{
    public const int MaxPageSize = 1_000;

    /// <summary>What an empty record takes at most, besides the name of its class.</summary>
    private const int EmptyRecordBytes = 64;

    /// <summary>The keys of the page, and one more if another page follows.</summary>
    private readonly List<KeyListPosition> found = [];

    private int Missing => pageSize + 1 - found.Count;

    public async Task<StoredKeyPage> ReadAsync(KeyListPosition? after, CancellationToken cancellationToken)
    {
        string? storeId = await NodeNames
            .OnStoreAsync(service, ReadStoreIdAsync, cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent);
        if (storeId is not null && external is null)
            throw new ContractException(
                $"The states of {className} are in the state store '{storeId}', which {service.Node} does not have. "
                    + "List the keys on a node that declares the class with its NameOptions.StateStore."
            );
        if (after is { IsExternal: true } && storeId is null)
            throw KeyListPosition.Invalid(className, "continuationToken");
        if (after is not { IsExternal: true })
            await NodeNames
                .OnStoreAsync(
                    service,
                    () => ReadClusterAsync(after?.Name, statesOnly: storeId is not null, cancellationToken),
                    cancellationToken
                )
                .ConfigureAwait(OwnContext.IsCurrent);
        if (storeId is not null && Missing > 0)
            await ReadExternalAsync(storeId, after is { IsExternal: true } at ? $"{at.Name}" : null, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
        return new StoredKeyPage(
            [.. found.Take(pageSize).Select(static f => f.Name.Parts[1])],
            found.Count > pageSize ? found[pageSize - 1].ToToken() : null
        );
    }

    [OnLoop]
    private async ValueTask<string?> ReadStoreIdAsync()
    {
        TransactionResult read = await service.Store.CommitAsync(
            Transaction.Of(Operation.Get(StateKeys.StoreOf(className)))
        );
        return read.Results[0].First is { } id ? Encoding.UTF8.GetString(id.Value.Span) : null;
    }

    /// <param name="after">The last name of the previous page; null for none.</param>
    /// <param name="statesOnly">Whether to skip records without a state, which a state store may list too.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    [OnLoop]
    private async ValueTask<bool> ReadClusterAsync(LockKey? after, bool statesOnly, CancellationToken cancellationToken)
    {
        KeyRange all = KeyRange.Prefix(StateKeys.OfClass(className));
        // No key begins with another one, so this bound skips nothing.
        StoreKey from = after is { } last ? KeyRange.Prefix(StateKeys.OfName(last)).End : all.Start;
        if (after is not null && from.Length > service.Store.Limits.MaxKeyBytes)
            throw KeyListPosition.Invalid(className, "continuationToken");
        int emptyBytesMax = EmptyRecordBytes + Encoding.UTF8.GetByteCount(className);
        int limit = Missing;
        KeyRange? rest = KeyRange.Between(from, all.End);
        while (rest is { } range && Missing > 0 && !cancellationToken.IsCancellationRequested)
        {
            StorePage page = await StorePage.ReadAsync(service.Store, range, limit, statesOnly ? 0 : emptyBytesMax);
            foreach (KeyValue item in page.Items.TakeWhile(_ => Missing > 0))
            {
                bool isLarge = item.Value.IsEmpty || item.Value.Length > emptyBytesMax;
                if (StateKeys.ReadName(item.Key, StateKeys.Names) is not { } name)
                    service.ForeignRecords.PassedOver(item.Key, "it is not the key of a state");
                else if ((isLarge && !statesOnly) || IsListed(item, statesOnly))
                    found.Add(new KeyListPosition(name, IsExternal: false));
            }

            // Small pages would take many round trips through a long run of skipped records.
            (rest, limit) = (page.Rest, page.Limit < limit ? page.Limit : Math.Min(limit * 2, MaxPageSize));
        }

        cancellationToken.ThrowIfCancellationRequested();
        return true;
    }

    /// <summary>A deleted state leaves an empty record until its actor exits, or longer after a crash.</summary>
    private bool IsListed(KeyValue item, bool statesOnly)
    {
        try
        {
            StateRecord record = StateRecord.Decode(item);
            return statesOnly ? record.Value is not null : !record.IsEmpty;
        }
        catch (ForeignValueException e)
        {
            service.ForeignRecords.PassedOver(item.Key, e.InnerException!.Message);
            return false;
        }
    }

    private async ValueTask ReadExternalAsync(string storeId, string? after, CancellationToken cancellationToken)
    {
        string id = await AskAsync(static s => s.GetIdAsync(), cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        if (id != storeId)
            throw new ContractException(
                $"The states of {className} are in the state store '{storeId}', but {service.Node} looks for them in "
                    + $"'{id}': set the same NameOptions.StateStore on every node."
            );
        string prefix = $"({(LockKey)className}, ";
        while (Missing > 0)
        {
            int limit = Missing;
            IReadOnlyList<LockKey> names = await AskAsync(
                    s => s.ListNamesAsync(prefix, after, limit, cancellationToken),
                    cancellationToken
                )
                .ConfigureAwait(OwnContext.IsCurrent);
            // Longer tuples have the same prefix.
            found.AddRange(
                names
                    .Where(n => KeyListPosition.IsOf(className, n))
                    .Select(static n => new KeyListPosition(n, IsExternal: true))
            );
            if (names.Count < limit)
                return;
            after = names[^1].ToString();
        }
    }

    private async ValueTask<T> AskAsync<T>(Func<IStateStore, ValueTask<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            return await ask(external!).AsTask().WaitAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (Exception e)
            when (e is not (StateStoreException or NotSupportedException) && !cancellationToken.IsCancellationRequested)
        {
            throw new StateStoreException($"The state store could not list the keys of {className}: {e.Message}", e);
        }
    }
}
