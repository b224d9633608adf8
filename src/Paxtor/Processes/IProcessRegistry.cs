namespace Paxtor;

/// <summary>
/// Finds processes by keys. Applications can write their own registry. A reference made by <see cref="ProcessRef.Via"/>
/// works wherever a <see cref="ProcessRef"/> is accepted. Only <see cref="WhereIsAsync"/> must be implemented.
/// Implementations must be thread-safe.
/// </summary>
/// <remarks>
/// The key is looked up at each use, but a monitor, a wait or a stream stays with the actor that was found. If there is
/// none, calls throw <c>ProcessNotFoundException</c>, one-way messages are lost, and monitors report <c>NoProcess</c>.
/// An exception of the registry reaches the caller. A reference through an application's registry cannot be sent to
/// other nodes.
/// </remarks>
public interface IProcessRegistry
{
    /// <summary>Finds the process of a key. A registry may start the process when there is none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>The pid of the process, or null when there is none.</returns>
    ValueTask<Pid?> WhereIsAsync(object key, CancellationToken cancellationToken = default);

    /// <summary>Adds a process. The default throws.</summary>
    /// <param name="key">The key.</param>
    /// <param name="pid">The process.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>False when the key is in use.</returns>
    /// <exception cref="NotSupportedException">This registry does not let callers add processes.</exception>
    ValueTask<bool> RegisterAsync(object key, Pid pid, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not support external registration.");

    /// <summary>Removes a process. Does nothing when the key is not in use. The default throws.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="NotSupportedException">This registry does not let callers remove processes.</exception>
    ValueTask UnregisterAsync(object key, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not support external registration.");

    /// <summary>
    /// Calls <paramref name="deliver"/> with the pid of the key's process. The default finds the pid by
    /// <see cref="WhereIsAsync"/>, and throws when there is none. A registry may call <paramref name="deliver"/> again
    /// with another pid if it knows that the first process did not get the message.
    /// </summary>
    /// <typeparam name="TState">The type of the argument of <paramref name="deliver"/>.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="key">The key.</param>
    /// <param name="deliver">Delivers a message to a pid.</param>
    /// <param name="state">Passed to <paramref name="deliver"/>.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="ProcessNotFoundException">The registry has no process for the key.</exception>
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
