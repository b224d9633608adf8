using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Quorum.Backup;
using Paxtor.Store;

namespace Paxtor.Sessions;

/// <summary>The token base and the revision of a store, which make the fencing tokens.</summary>
/// <param name="Base">The number that is added to revisions to make tokens.</param>
/// <param name="Revision">The store's revision.</param>
internal sealed record TokenState(long Base, long Revision)
{
    /// <summary>The limit for a number above which the base can be raised: a quarter of all possible tokens.</summary>
    public const long MaxAbove = 1L << 61;

    /// <summary>The upper bound of all tokens so far. Every later token is greater.</summary>
    public long Highest => checked(Base + Revision);

    /// <summary>Reads the state. Linearizable.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    [OnLoop]
    public static async ValueTask<TokenState> ReadAsync(ICoordinationStore store) =>
        (await ReadStateAsync(store)).State;

    /// <summary>
    /// Gives a store that has no base one from the clock. So the tokens of a cluster that has lost its data begin
    /// above all its earlier ones.
    /// </summary>
    /// <remarks>It does nothing while a session exists, which would go on adding the base 0.</remarks>
    /// <exception cref="NoQuorumException">There is no quorum; nothing was changed.</exception>
    /// <exception cref="OutcomeUnknownException">It does no harm to repeat the call.</exception>
    [OnLoop]
    public static async ValueTask BeginAsync(ICoordinationStore store)
    {
        KeyRange sessions = KeyRange.Prefix(SessionRecord.Prefix);
        StorePage first = await StorePage.ReadAsync(store, sessions, limit: 1);
        if (first.TokenBase is not null || first.Items.Length > 0)
            return;
        byte[] value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, RestoredTokens.Clock(store.Loop.Time.GetUtcNow(), isSmall: true));
        await store.CommitAsync(
            new Transaction(
                [Compare.ModIs(WellKnownKeys.TokenBase, 0), Compare.NoneIn(sessions)],
                [Operation.Put(WellKnownKeys.TokenBase, value)],
                []
            )
        );
    }

    /// <summary>
    /// Raises the base, if necessary, so that every later token is greater than a number. The base becomes a
    /// multiple of <see cref="WellKnownKeys.TokenBaseStep"/>. It never goes down.
    /// </summary>
    /// <remarks>
    /// A session adds the base that it read when it began. So the same transaction ends all sessions. They can request
    /// no more locks, and their entries in queues stand before all entries of sessions with the new base. So the tokens
    /// of a lock grow also while nodes run.
    /// </remarks>
    /// <param name="store">The store. Call this on its loop.</param>
    /// <param name="above">The number that tokens must exceed.</param>
    /// <returns>The state after the call, and whether the call has raised the base.</returns>
    /// <exception cref="NoQuorumException">There is no quorum; nothing was changed.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// The base may have been raised. It does no harm to repeat the call.
    /// </exception>
    [OnLoop]
    public static async ValueTask<(TokenState State, bool Raised)> RaiseAsync(ICoordinationStore store, long above)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(above);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(above, MaxAbove);
        while (true)
        {
            (TokenState state, long modified) = await ReadStateAsync(store);
            if (state.Highest >= above)
                return (state, false);
            byte[] value = new byte[sizeof(long)];
            // Revisions of PostgreSQL begin near 2^48. On top of that number, 40 moves would take tokens beyond 2^53.
            long steps = (above / WellKnownKeys.TokenBaseStep) + 1 - (state.Revision / WellKnownKeys.TokenBaseStep);
            BinaryPrimitives.WriteInt64BigEndian(value, checked(steps * WellKnownKeys.TokenBaseStep));
            TransactionResult result = await store.CommitAsync(
                new Transaction(
                    [Compare.ModIs(WellKnownKeys.TokenBase, modified)],
                    [
                        Operation.Put(WellKnownKeys.TokenBase, value),
                        Operation.Delete(KeyRange.Prefix(SessionRecord.Prefix)),
                    ],
                    []
                )
            );
            if (result.Succeeded)
                return (await ReadAsync(store), true);
        }
    }

    [OnLoop]
    private static async ValueTask<(TokenState State, long Modified)> ReadStateAsync(ICoordinationStore store)
    {
        TransactionResult result = await store.CommitAsync(Transaction.Of(Operation.Get(WellKnownKeys.TokenBase)));
        KeyValue? key = result.Results[0].First;
        return (new TokenState(SessionFactory.TokenBaseOf(key), result.Revision), key?.ModRevision ?? 0);
    }
}
