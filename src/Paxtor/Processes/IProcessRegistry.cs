namespace Paxtor;

/// <summary>
/// Resolves keys to actors. Implement it for a custom registry, and create references to its actors with
/// <see cref="ProcessRef.Via"/>.
/// </summary>
/// <remarks>
/// Only <see cref="WhereIsAsync"/> is required, and implementations must be thread-safe. The key is looked up at each
/// use, but a monitor, a wait or a stream stays with the actor that was found. If there is none, calls throw
/// <c>ProcessNotFoundException</c>, one-way messages are lost, and monitors report <c>NoProcess</c>. An exception from
/// the registry reaches the caller. A reference through an application's registry cannot be sent to other nodes.
/// </remarks>
public interface IProcessRegistry
{
    /// <summary>Returns the pid for a key. A registry may start the actor on demand.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The actor's pid, or null when there is none.</returns>
    ValueTask<Pid?> WhereIsAsync(object key, CancellationToken cancellationToken = default);

    /// <summary>Registers an actor under a key. The default implementation throws.</summary>
    /// <param name="key">The key.</param>
    /// <param name="pid">The actor.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>False if the key is in use.</returns>
    /// <exception cref="NotSupportedException">This registry does not let callers add actors.</exception>
    ValueTask<bool> RegisterAsync(object key, Pid pid, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not support external registration.");

    /// <summary>Unregisters a key, if it is in use. The default implementation throws.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="NotSupportedException">This registry does not let callers remove actors.</exception>
    ValueTask UnregisterAsync(object key, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not support external registration.");

    /// <summary>
    /// Calls <paramref name="deliver"/> with the pid of the key's actor. The default implementation uses
    /// <see cref="WhereIsAsync"/>, and throws if there is no actor. A registry may call <paramref name="deliver"/>
    /// again with another pid if it knows that the first actor did not get the message.
    /// </summary>
    /// <typeparam name="TState">The type of the argument of <paramref name="deliver"/>.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="key">The key.</param>
    /// <param name="deliver">Delivers a message to a pid.</param>
    /// <param name="state">Passed to <paramref name="deliver"/>.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="ProcessNotFoundException">The registry has no actor for the key.</exception>
    async ValueTask<TResult> SendAsync<TState, TResult>(
        object key,
        Func<Pid, TState, ValueTask<TResult>> deliver,
        TState state,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(deliver);
        Pid pid = await WhereIsAsync(key, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
            ?? throw new ProcessNotFoundException($"{GetType().Name} has no actor for the key {key}.");
        return await deliver(pid, state).ConfigureAwait(OwnContext.IsCurrent);
    }
}
