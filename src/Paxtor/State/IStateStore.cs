using Paxtor.Foundation;

namespace Paxtor;

/// <summary>
/// Keeps the states of named processes outside of the coordination store, for states that are too large for it. Set it
/// for a class by <see cref="NameOptions.StateStore"/>. Implementations must be thread-safe.
/// </summary>
/// <remarks>
/// A process opens its state once, with its fencing token, before it first reads it. From then on the store must refuse
/// saves with a smaller token. Otherwise a late save of the process before could commit after the state was read.
/// </remarks>
public interface IStateStore
{
    /// <summary>
    /// Returns the id of the data in the store. The cluster records it for each class, so that no node looks for the
    /// states in another store. Keep the id with the data, not in the settings. Called before any other method.
    /// </summary>
    ValueTask<string> GetIdAsync();

    /// <summary>
    /// Reads the state of a name, and raises its token in the same transaction. It can be repeated with the same token.
    /// </summary>
    /// <param name="name">The name of the process. Its text is different for each name, and never changes.</param>
    /// <param name="token">The fencing token of the process.</param>
    /// <returns>
    /// The state, with number 0 and no bytes for a new name. Null when the store has seen a greater token for the name.
    /// </returns>
    ValueTask<StoredState?> OpenAsync(LockKey name, long token);

    /// <summary>Saves the state of a name. Completes when the state is durable.</summary>
    /// <param name="name">The name of the process.</param>
    /// <param name="token">The token that has opened the state.</param>
    /// <param name="number">
    /// The number of this save: one more than that of the last one. A repeated save has the same number and state.
    /// </param>
    /// <param name="state">The bytes to keep. Empty when the state is deleted. Keep the number and the token.</param>
    /// <returns>False when another token or number is stored. Then nothing was saved.</returns>
    /// <exception cref="StateStoreException">Nothing was saved, and nothing will be.</exception>
    /// <exception cref="Exception">
    /// The save may have committed, or still may. It is repeated until it returns. After 10 s the process ends.
    /// </exception>
    ValueTask<bool> SaveAsync(LockKey name, long token, long number, ReadOnlyMemory<byte> state);

    /// <summary>
    /// Lists names whose state is not empty, in an order of their texts that never changes. Only
    /// <c>INames.ListKeysAsync</c> needs it.
    /// </summary>
    /// <param name="prefix">The beginning of their texts, such as <c>("cart.v1", </c>.</param>
    /// <param name="after">Only names after this text are listed; null for all. It need not be stored.</param>
    /// <param name="limit">The number of names to return. Return fewer only if there are no more.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    /// <returns>The names. <see cref="LockKey.Parse"/> reads their texts.</returns>
    ValueTask<IReadOnlyList<LockKey>> ListNamesAsync(
        string prefix,
        string? after,
        int limit,
        CancellationToken cancellationToken = default
    ) => throw DefaultMember.NotSupported(this, nameof(ListNamesAsync));
}

/// <summary>A state in an <see cref="IStateStore"/>.</summary>
/// <param name="Number">The number of the last save; 0 when there was none.</param>
/// <param name="State">The saved bytes. Empty when there are none.</param>
public sealed record StoredState(long Number, ReadOnlyMemory<byte> State);
