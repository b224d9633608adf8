namespace Paxtor.Processes;

/// <summary>
/// The processes of a node that may not have started yet. Methods that return a task wait for the start, and so do the
/// calls of proxies. After the start, all calls go directly to the node.
/// </summary>
/// <param name="start">Starts the node unless it is starting, and completes after <see cref="Begin"/>.</param>
/// <param name="cluster">The name of the cluster.</param>
/// <param name="node">The name of the node.</param>
internal sealed class DeferredProcesses(Func<CancellationToken, Task> start, string cluster, string node) : IProcesses
{
    private volatile ProcessRuntime? started;

    public string Node => Running().Node;

    public IReadOnlyList<ClusterMember> Members => started?.Processes.Members ?? [];

    /// <summary>The processes of the node. Null before its start.</summary>
    public ProcessRuntime? Started => started;

    /// <summary>Called when the node has started.</summary>
    public void Begin(ProcessRuntime runtime) => started = runtime;

    public ProxyAddress AddressOf(ProcessRef process) => new ProxyAddress(cluster, started).At(process, node);

    public async ValueTask<ProcessRuntime> StartedAsync(CancellationToken cancellationToken)
    {
        if (started is null)
            await start(cancellationToken).ConfigureAwait(false);
        return started!;
    }

    public Task<Pid> StartAsync(
        ProcessSpec spec,
        StartOptions? options = null,
        CancellationToken cancellationToken = default
    ) =>
        started is { } runtime
            ? runtime.Processes.StartAsync(spec, options, cancellationToken)
            : LaterAsync(p => p.StartAsync(spec, options, cancellationToken), cancellationToken);

    public Pid Start(Func<ProcessContext, CancellationToken, Task> body, StartOptions? options = null) =>
        Running().Start(body, options);

    public TContract Get<TContract>(ProcessRef process, CallOptions? options = null)
        where TContract : class
    {
        ArgumentNullException.ThrowIfNull(process);
        if (started is { } runtime)
            return runtime.Processes.Get<TContract>(process, options);
        return DeferredEndpoint.CreateProxy<TContract>(this, process, options);
    }

    public async ValueTask<Pid?> WhereIsAsync(ProcessRef process, CancellationToken cancellationToken = default) =>
        await (await StartedAsync(cancellationToken).ConfigureAwait(false))
            .Processes.WhereIsAsync(process, cancellationToken)
            .ConfigureAwait(false);

    public async ValueTask<bool> IsAliveAsync(Pid pid, CancellationToken cancellationToken = default) =>
        await (await StartedAsync(cancellationToken).ConfigureAwait(false))
            .Processes.IsAliveAsync(pid, cancellationToken)
            .ConfigureAwait(false);

    public void Exit(Pid pid, ExitReason reason) => Running().Exit(pid, reason);

    public Task<ExitReason> WaitForExitAsync(ProcessRef process, CancellationToken cancellationToken = default) =>
        started is { } runtime
            ? runtime.Processes.WaitForExitAsync(process, cancellationToken)
            : LaterAsync(p => p.WaitForExitAsync(process, cancellationToken), cancellationToken);

    public bool Register(string name, Pid pid) => Running().Register(name, pid);

    public bool Unregister(string name) => Running().Unregister(name);

    private IProcesses Running() =>
        started?.Processes
        ?? throw new InvalidOperationException(
            "The Paxtor node has not started, so actors are not available yet. The host starts it before the "
                + "application's own hosted services: use actors there, or later."
        );

    private async Task<T> LaterAsync<T>(Func<IProcesses, Task<T>> ask, CancellationToken cancellationToken) =>
        await ask((await StartedAsync(cancellationToken).ConfigureAwait(false)).Processes).ConfigureAwait(false);
}
