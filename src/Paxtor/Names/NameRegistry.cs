using Paxtor.Names;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// The base of <see cref="TemporaryRegistry"/> and <see cref="PermanentRegistry"/>. Get them from <see cref="INames"/>.
/// </summary>
public abstract class NameRegistry : IProcessRegistry
{
    private readonly NodeNames names;

    private protected NameRegistry(NodeNames names) => this.names = names;

    private protected abstract NameRestart Restart { get; }

    /// <summary>
    /// Makes a reference to the process of a key. Its first use starts the process. The same as
    /// <see cref="INames.Name(LockKey, ProcessSpec, NameOptions)"/>.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="spec">What to start, when nothing runs.</param>
    /// <param name="options">How it is started; null for the defaults.</param>
    public ProcessRef Via(LockKey key, ProcessSpec spec, NameOptions? options = null) =>
        ProcessRef.Via(this, NamedProcessSpec.Of(key, spec, Restart, options));

    /// <summary>
    /// Makes a reference to the process of a key that never starts it. While no process runs, calls throw
    /// <see cref="ProcessNotFoundException"/>.
    /// </summary>
    /// <param name="key">The key.</param>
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
    /// Finds the process of a key, and starts it if none runs. Waits for <see cref="NameOptions.StartTimeout"/>, and
    /// for the reply some seconds more.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="spec">What to start, when nothing runs.</param>
    /// <param name="options">How it is started; null for the defaults.</param>
    /// <param name="cancellationToken">Ends the wait; what was begun may go on.</param>
    /// <exception cref="NameConflictException">The key is a name of another kind or class.</exception>
    /// <exception cref="ProcessStartException">The process did not start.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public ValueTask<Pid> WhereIsAsync(
        LockKey key,
        ProcessSpec spec,
        NameOptions? options = null,
        CancellationToken cancellationToken = default
    ) => names.StartAsync(NamedProcessSpec.Of(key, spec, Restart, options), cancellationToken);

    /// <summary>
    /// Finds the process of a key. A key from a reference that says what to start
    /// (<see cref="Via(LockKey, ProcessSpec, NameOptions)"/>) also starts it if none runs.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the call.</param>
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
/// The registry of temporary names. After a process has ended, the next use of its name starts it again.
/// </summary>
public sealed class TemporaryRegistry : NameRegistry
{
    internal TemporaryRegistry(NodeNames names)
        : base(names) { }

    private protected override NameRestart Restart => NameRestart.Temporary;
}

/// <summary>
/// The registry of permanent names. A process that has ended is restarted without a use of its name, until the name is
/// removed.
/// </summary>
public sealed class PermanentRegistry : NameRegistry
{
    internal PermanentRegistry(NodeNames names)
        : base(names) { }

    private protected override NameRestart Restart => NameRestart.Permanent;

    /// <summary>Starts the process of a key unless it runs. From then on it is restarted whenever it ends.</summary>
    /// <param name="key">The key.</param>
    /// <param name="spec">What to start.</param>
    /// <param name="options">How it is started; null for the defaults.</param>
    /// <param name="cancellationToken">Ends the wait; what was begun may go on.</param>
    /// <returns>
    /// The pid, or null when the process did not start. The start is then repeated in the background, with growing
    /// pauses.
    /// </returns>
    /// <exception cref="NameConflictException">The key is a name of another kind or class.</exception>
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
