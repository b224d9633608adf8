using System.Runtime.CompilerServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>Lists and looks up the keys that are in use, for operators. Thread-safe.</summary>
internal sealed class StoredKeys(PaxtorNode node)
{
    private const int PageKeys = 1_000;

    /// <summary>How much a sample reads below one prefix. The store cannot send keys without their values.</summary>
    private const int SampleBytes = 16 << 20;

    /// <summary>
    /// How much it reads of one class and kind of key, so that a large class does not hide the others.
    /// </summary>
    private const int GroupBytes = 4 << 20;

    /// <summary>What each record counts in addition to its value.</summary>
    private const int RecordBytes = 256;

    /// <summary>Lists all names, and reports those that cannot be read.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public async IAsyncEnumerable<NameInfo> ListNamesAsync(
        IForeignRecords skipped,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        for (StoreKey? from = NameKeys.All; from is { } start; )
        {
            NameListing.Page page = await node.OnStoreAsync(store => NameListing.ReadAsync(store, start, skipped))
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
            foreach (NameInfo name in page.Names)
                yield return name;
            from = page.Next;
        }
    }

    /// <summary>Lists all locks that have an owner, and reports those that cannot be read.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public async IAsyncEnumerable<LockQueue> ListLocksAsync(
        IForeignRecords skipped,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        for (StoreKey? from = LockQueueKeys.All; from is { } start; )
        {
            LockListing.Page page = await node.OnStoreAsync(store => LockListing.ReadAsync(store, start, skipped))
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
            foreach (LockQueue queue in page.Queues)
                yield return queue;
            from = page.Next;
            if (page.CutOff is not { } cut)
                continue;
            IReadOnlyList<LockQueueEntry> whole = [];
            try
            {
                whole = await node.Locks.GetQueueAsync(cut, cancellationToken).ConfigureAwait(false);
            }
            catch (ForeignValueException e)
            {
                StoreKey entry = LockQueueKeys.EntryIn(LockQueueKeys.QueueOf(cut), default, 0);
                skipped.PassedOver(entry, (e.InnerException ?? e).Message);
            }

            if (whole.Count > 0)
                yield return new LockQueue(cut, whole);
        }
    }

    /// <summary>Whether a key is in use. Its record need not be readable.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public Task<bool> ExistsAsync(KeyScope scope, LockKey key) =>
        node.OnStoreAsync(async store =>
        {
            Operation[] counts =
            [
                .. PrefixesOf(scope)
                    .Select(p => p.Append(key.Encoded))
                    .Where(k => k.Length <= store.Limits.MaxKeyBytes)
                    .Select(static k => Operation.Get(KeyRange.Prefix(k), countOnly: true)),
            ];
            if (counts.Length == 0)
                return false;
            TransactionResult read = await store.CommitAsync(Transaction.Of(counts));
            return read.Results.Any(static r => r.Count > 0);
        });

    /// <summary>
    /// Reads keys that are in use: all of a small cluster, and the first of each kind of a large one.
    /// </summary>
    /// <param name="scope">What the keys stand for.</param>
    /// <param name="start">The bytes with which the canonical bytes of the keys begin.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public async Task<List<LockKey>> SampleAsync(KeyScope scope, byte[] start, CancellationToken cancellationToken)
    {
        List<LockKey> keys = [];
        foreach (StoreKey prefix in PrefixesOf(scope))
        {
            keys.AddRange(
                await node.OnStoreAsync(store => SampleAsync(store, prefix, start))
                    .WaitAsync(cancellationToken)
                    .ConfigureAwait(false)
            );
        }

        return keys;
    }

    [OnLoop]
    private static async ValueTask<List<LockKey>> SampleAsync(ICoordinationStore store, StoreKey prefix, byte[] start)
    {
        List<LockKey> keys = [];
        if (prefix.Length + start.Length > store.Limits.MaxKeyBytes)
            return keys;
        KeyRange? rest = KeyRange.Prefix(prefix.Append(start));
        StoreKey group = prefix;
        (int limit, int total, int ofGroup) = (PageKeys, 0, 0);
        while (rest is { } range && total < SampleBytes)
        {
            StorePage page = await StorePage.ReadAsync(store, range, limit);
            (rest, limit) = (page.Rest, page.Limit);
            foreach (KeyValue item in page.Items)
            {
                int bytes = RecordBytes + item.Value.Length;
                total += bytes;
                LockKey? read =
                    prefix == LockQueueKeys.All
                        ? LockQueueKeys.LockOf(item.Key)
                        : LockKey.Read(item.Key.Span[prefix.Length..]);
                if (read is not { } key)
                    continue;
                keys.Add(key);
                StoreKey next = prefix.Append(GroupOf(key));
                (ofGroup, group) = (next == group ? ofGroup + bytes : bytes, next);
            }

            if (rest is not null && ofGroup >= GroupBytes)
            {
                StoreKey after = KeyRange.Prefix(group).End;
                rest = after < range.End ? KeyRange.Between(after, range.End) : null;
                ofGroup = 0;
            }
        }

        return keys;
    }

    /// <summary>Returns the bytes of a key up to its kind. For a tuple, up to the kind of its second part.</summary>
    private static ReadOnlySpan<byte> GroupOf(LockKey key) =>
        KeyText.Parts(key.Encoded) is [_, _, ..] parts
            ? key.Encoded[..(key.Encoded.Length - parts.Skip(1).Sum(static p => p.Encoded.Length) + 1)]
            : key.Encoded[..1];

    private static StoreKey[] PrefixesOf(KeyScope scope) =>
        scope switch
        {
            KeyScope.States => [StateKeys.Names, .. PrefixesOf(KeyScope.Names)],
            KeyScope.Singletons => [StateKeys.Singletons],
            // The default key has no bytes.
            KeyScope.Names => [NameKeys.TemporaryClaim(default), NameKeys.Spec(default)],
            _ => [LockQueueKeys.All],
        };
}
