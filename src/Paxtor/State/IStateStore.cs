namespace Paxtor;

/// <summary>
/// An external store for virtual actor states that are too large for the cluster's store. Assign it to a class with
/// <see cref="NameOptions.StateStore"/>.
/// </summary>
/// <remarks>
/// Each activation opens its state once, with its fencing token. From then on, the store must reject saves with a lower
/// token; otherwise a late save by the previous activation could commit after the state was read. Implementations must
/// be thread-safe.
/// </remarks>
public interface IStateStore
{
    /// <summary>Returns an id that identifies the store's data. Called before any other method.</summary>
    /// <remarks>
    /// The cluster records the id for each class, so that no node looks for the states in a different store. Keep it
    /// with the data, not in configuration.
    /// </remarks>
    ValueTask<string> GetIdAsync();

    /// <summary>
    /// Reads an actor's state and raises its stored fencing token in the same transaction. The call may be retried with
    /// the same token.
    /// </summary>
    /// <param name="name">The actor's full key. Its string form is unique and stable.</param>
    /// <param name="token">The activation's fencing token.</param>
    /// <returns>
    /// The state, with number 0 and no bytes for a new key, or null if the store has seen a higher token for the key.
    /// </returns>
    ValueTask<StoredState?> OpenAsync(LockKey name, long token);

    /// <summary>Saves an actor's state. Completes when the state is durable.</summary>
    /// <param name="name">The actor's full key.</param>
    /// <param name="token">The fencing token with which the state was opened.</param>
    /// <param name="number">
    /// The sequence number, one higher than that of the previous save. A retry has the same number and state.
    /// </param>
    /// <param name="state">
    /// The serialized state, or empty to delete it. Keep the number and token after a deletion.
    /// </param>
    /// <returns>False if nothing was saved because the stored token or number does not match.</returns>
    /// <exception cref="StateStoreException">The save has definitely failed and cannot commit later.</exception>
    /// <exception cref="Exception">
    /// The outcome is unknown. Paxtor retries the save for up to 10 s by default, and then the actor exits.
    /// </exception>
    ValueTask<bool> SaveAsync(LockKey name, long token, long number, ReadOnlyMemory<byte> state);

    /// <summary>
    /// Lists the keys that have a non-empty state, in a stable order of their string forms. Required only for
    /// <see cref="INames.ListKeysAsync"/>.
    /// </summary>
    /// <param name="prefix">The prefix of their string forms, such as <c>("cart.v1", </c>.</param>
    /// <param name="after">
    /// The string form after which to start, which need not be stored, or null to start at the first key.
    /// </param>
    /// <param name="limit">The number of keys to return. Return fewer only if there are no more.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The keys. Use <see cref="LockKey.Parse"/> to convert their string forms.</returns>
    ValueTask<IReadOnlyList<LockKey>> ListNamesAsync(
        string prefix,
        string? after,
        int limit,
        CancellationToken cancellationToken = default
    ) =>
        throw new NotSupportedException(
            $"{GetType()} does not implement {nameof(ListNamesAsync)}. Add that member to the class."
        );
}

/// <summary>A state in an <see cref="IStateStore"/>.</summary>
/// <param name="Number">The sequence number of the last save, or 0 if there was none.</param>
/// <param name="State">The serialized state, or empty if there is none.</param>
public sealed record StoredState(long Number, ReadOnlyMemory<byte> State);
