using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>Actors that have a state or reminders in the cluster, whether they are active or not.</summary>
/// <param name="Keys">The texts of their keys.</param>
/// <param name="IsPartial">Whether there may be more.</param>
/// <remarks>
/// There may be millions, and the store cannot send keys without their values. So a search reads one record of each
/// class, and looks up the text as a whole key of that class.
/// </remarks>
internal sealed record StoredActors(string[] Keys, bool IsPartial)
{
    /// <summary>The number of actors that are listed without a search.</summary>
    public const int MaxListed = 20;

    /// <summary>The number of classes that are searched.</summary>
    public const int MaxClasses = 100;

    public const int MaxSearchChars = 4096;

    /// <param name="node">The node.</param>
    /// <param name="search">A key, with or without its class. Null for the first actors.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="FormatException">The search is too long.</exception>
    public static async Task<StoredActors> FindAsync(
        PaxtorNode node,
        string? search,
        CancellationToken cancellationToken
    )
    {
        if (search?.Length > MaxSearchChars)
            throw new FormatException($"The search is longer than {MaxSearchChars} characters. Enter a single key.");
        return await node.OnStoreAsync(store =>
                search is null ? ListAsync(store) : SearchAsync(store, search, cancellationToken)
            )
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
    }

    [OnLoop]
    private static async ValueTask<StoredActors> ListAsync(ICoordinationStore store)
    {
        StorePage page = await StorePage.ReadAsync(store, KeyRange.Prefix(StateKeys.Names), MaxListed);
        return new StoredActors(
            [.. page.Items.Select(NameOf).OfType<LockKey>().Select(static k => k.ToString())],
            page.Rest is not null
        );
    }

    [OnLoop]
    private static async ValueTask<StoredActors> SearchAsync(
        ICoordinationStore store,
        string search,
        CancellationToken cancellationToken
    )
    {
        LockKey[] meanings = [.. MeaningsOf(search).Distinct()];
        // A key with its class is always found, because its state may be in another store.
        List<LockKey> found = [.. meanings.Where(static k => KeyText.Parts(k.Encoded) is not null)];
        await AddStoredAsync(store, meanings, found);
        KeyRange all = KeyRange.Prefix(StateKeys.Names);
        KeyRange? rest = all;
        for (int classes = 0; rest is { } range && classes < MaxClasses; classes++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            StorePage page = await StorePage.ReadAsync(store, range, 1);
            rest = page.Rest;
            if (page.Items is not [var first] || NameOf(first) is not { } name)
                continue;
            // The keys of a class are together: they begin with the same bytes.
            int shared = 1;
            if (KeyText.Parts(name.Encoded) is [var className, _, ..] parts)
            {
                shared = name.Encoded.Length - parts.Skip(1).Sum(static p => p.Encoded.Length);
                await AddStoredAsync(store, meanings.Select(k => Join(className, k)), found);
            }

            rest = KeyRange.Between(KeyRange.Prefix(StateKeys.Names.Append(name.Encoded[..shared])).End, all.End);
        }

        return new StoredActors([.. found.Distinct().Select(static k => k.ToString())], rest is not null);
    }

    [OnLoop]
    private static async ValueTask AddStoredAsync(
        ICoordinationStore store,
        IEnumerable<LockKey> names,
        List<LockKey> found
    )
    {
        LockKey[] possible = [.. names.Where(k => StateKeys.OfName(k).Length < store.Limits.MaxKeyBytes)];
        if (possible.Length == 0)
            return;
        TransactionResult read = await store.CommitAsync(
            Transaction.Of([
                .. possible.Select(static k => Operation.Get(KeyRange.Single(StateKeys.OfName(k)), countOnly: true)),
            ])
        );
        found.AddRange(possible.Where((_, i) => read.Results[i].Count > 0));
    }

    /// <summary>Returns the keys that a text may stand for: 42 is a string, or a number.</summary>
    private static List<LockKey> MeaningsOf(string text)
    {
        List<LockKey> keys = [text];
        if (Guid.TryParse(text, out Guid id))
            keys.Add(id);
        try
        {
            keys.Add(LockKey.Parse(text));
        }
        catch (FormatException)
        {
            // It is only a string.
        }

        return keys;
    }

    /// <summary>Returns the key of an actor. <see cref="LockKey.Tuple"/> would throw for a deeply nested one.</summary>
    private static LockKey Join(LockKey className, LockKey key) =>
        new([(byte)KeyKind.Tuple, 2, .. className.Encoded, .. key.Encoded]);

    private static LockKey? NameOf(KeyValue record) => StateKeys.ReadName(record.Key, StateKeys.Names);
}
