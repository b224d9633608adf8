using Paxtor.Names;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// The base class of the virtual actor registries, <see cref="INames.Temporary"/> and <see cref="INames.Permanent"/>.
/// </summary>
public abstract class NameRegistry : IProcessRegistry
{
    private readonly NodeNames names;

    private protected NameRegistry(NodeNames names) => this.names = names;

    private protected abstract NameRestart Restart { get; }

    /// <summary>
    /// Creates a reference that activates the virtual actor on first use, like
    /// <see cref="INames.Name(LockKey, ProcessSpec, NameOptions)"/> with this registry's restart mode.
    /// </summary>
    /// <param name="key">The actor's full key.</param>
    /// <param name="spec">The class and start arguments.</param>
    /// <param name="options">The actor's options, or null for the defaults.</param>
    public ProcessRef Via(LockKey key, ProcessSpec spec, NameOptions? options = null) =>
        ProcessRef.Via(this, NamedProcessSpec.Of(key, spec, Restart, options));

    /// <summary>
    /// Creates a reference that never activates the virtual actor. While the actor is not active, calls throw
    /// <see cref="ProcessNotFoundException"/>.
    /// </summary>
    /// <param name="key">The actor's full key.</param>
    public ProcessRef Via(LockKey key)
    {
        key.ThrowIfDefault();
        return ProcessRef.Via(this, key);
    }

    /// <inheritdoc cref="INames.LookupAsync(LockKey, CancellationToken)"/>
    public Task<Pid?> LookupAsync(LockKey key, CancellationToken cancellationToken = default) =>
        names.LookupAsync(key, Restart, cancellationToken);

    /// <inheritdoc cref="INames.IsAliveAsync(LockKey, CancellationToken)"/>
    public Task<bool> IsAliveAsync(LockKey key, CancellationToken cancellationToken = default) =>
        names.IsAliveAsync(key, Restart, cancellationToken);

    /// <summary>
    /// Returns the pid of a virtual actor, activating it if necessary. Waits up to
    /// <see cref="NameOptions.StartTimeout"/>, plus a few seconds for the reply.
    /// </summary>
    /// <param name="key">The actor's full key.</param>
    /// <param name="spec">The class and start arguments.</param>
    /// <param name="options">The actor's options, or null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait. The actor may still be activated.</param>
    /// <exception cref="NameConflictException">The key is in use with another class or restart mode.</exception>
    /// <exception cref="ProcessStartException">The actor did not start.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public ValueTask<Pid> WhereIsAsync(
        LockKey key,
        ProcessSpec spec,
        NameOptions? options = null,
        CancellationToken cancellationToken = default
    ) => names.StartAsync(NamedProcessSpec.Of(key, spec, Restart, options), cancellationToken);

    /// <summary>
    /// Returns the pid of a virtual actor, or null if it is not active. The key of a reference from
    /// <see cref="Via(LockKey, ProcessSpec, NameOptions)"/> activates the actor if necessary.
    /// </summary>
    /// <param name="key">The actor's full key, or the <see cref="ProcessRef.Key"/> of a reference.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async ValueTask<Pid?> WhereIsAsync(object key, CancellationToken cancellationToken = default) =>
        key is NamedProcessSpec spec
            ? await names.StartAsync(spec, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
            : await LookupAsync(LockKey.From(key), cancellationToken).ConfigureAwait(OwnContext.IsCurrent);

    /// <inheritdoc/>
    ValueTask<TResult> IProcessRegistry.SendAsync<TState, TResult>(
        object key,
        Func<Pid, TState, ValueTask<TResult>> deliver,
        TState state,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(deliver);
        return key is NamedProcessSpec spec
            ? names.DeliverAsync(spec, deliver, state, cancellationToken)
            : FindAsync(key, deliver, state, cancellationToken);
    }

    private async ValueTask<TResult> FindAsync<TState, TResult>(
        object key,
        Func<Pid, TState, ValueTask<TResult>> deliver,
        TState state,
        CancellationToken cancellationToken
    )
    {
        Pid pid = await LookupAsync(LockKey.From(key), cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
            ?? throw new ProcessNotFoundException($"No actor is registered with the key {key}.");
        return await deliver(pid, state).ConfigureAwait(OwnContext.IsCurrent);
    }
}

/// <summary>
/// The registry of temporary virtual actors, which are reactivated on their next use after they exit.
/// </summary>
public sealed class TemporaryRegistry : NameRegistry
{
    internal TemporaryRegistry(NodeNames names)
        : base(names) { }

    private protected override NameRestart Restart => NameRestart.Temporary;
}

/// <summary>The registry of permanent actors, which restart automatically until they are removed.</summary>
public sealed class PermanentRegistry : NameRegistry
{
    internal PermanentRegistry(NodeNames names)
        : base(names) { }

    private protected override NameRestart Restart => NameRestart.Permanent;

    /// <summary>Activates a permanent actor if necessary. From then on, it restarts whenever it exits.</summary>
    /// <param name="key">The actor's full key.</param>
    /// <param name="spec">The class and start arguments.</param>
    /// <param name="options">The actor's options, or null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait. The actor may still be activated.</param>
    /// <returns>
    /// The pid, or null if the actor did not start. The start is then retried in the background, with backoff.
    /// </returns>
    /// <exception cref="NameConflictException">The key is in use with another class or restart mode.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public async ValueTask<Pid?> EnsureStartedAsync(
        LockKey key,
        ProcessSpec spec,
        NameOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        try
        {
            return await WhereIsAsync(key, spec, options, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (Exception e) when (e is ProcessStartException or ProcessNotFoundException)
        {
            // ProcessNotFoundException: it has not started in time.
            return null;
        }
    }
}
