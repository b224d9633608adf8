namespace Paxtor.Processes;

/// <summary>The processes of the cluster, for one process of this node or for code that is not a process.</summary>
/// <param name="runtime">The node's runtime.</param>
/// <param name="self">The process. Null for code that is not a process.</param>
internal sealed class NodeProcesses(ProcessRuntime runtime, ProcessCell? self) : IProcesses
{
    private static readonly StartOptions DefaultStart = new();

    public ProcessRuntime Runtime => runtime;

    public string Node => runtime.Node;

    public IReadOnlyList<ClusterMember> Members => runtime.Remoting.Members;

    public Task<Pid> StartAsync(
        ProcessSpec spec,
        StartOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(spec);
        StartOptions asked = options ?? DefaultStart;
        if (asked.Timeout <= TimeSpan.Zero && asked.Timeout != Timeout.InfiniteTimeSpan)
        {
            throw new ArgumentOutOfRangeException(
                nameof(options),
                asked.Timeout,
                $"{nameof(StartOptions)}.{nameof(StartOptions.Timeout)} must be greater than zero, or infinite."
            );
        }

        ProcessCell? starter = StarterOf(asked);
        if (asked.Node is not { } node || string.Equals(node, runtime.Node, StringComparison.Ordinal))
            return runtime.StartLocal(spec, asked, starter, null, cancellationToken).AsTask();
        return starter is null
            ? runtime.Remoting.StartAsync(node, spec, asked, null, cancellationToken)
            : StartLinkedAsync(starter, node, spec, asked, cancellationToken);
    }

    public Pid Start(Func<ProcessContext, CancellationToken, Task> body, StartOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(body);
        StartOptions asked = options ?? DefaultStart;
        if (asked.Node is { } node && !string.Equals(node, runtime.Node, StringComparison.Ordinal))
            throw new ArgumentException(
                $"A delegate can only run on this node, {runtime.Node}, and not on {node}: use an actor class.",
                nameof(options)
            );
        return runtime.StartDelegate(body, asked, StarterOf(asked));
    }

    public TContract Get<TContract>(ProcessRef process, CallOptions? options = null)
        where TContract : class
    {
        ArgumentNullException.ThrowIfNull(process);
        ContractDefinition<TContract> contract = runtime.Declarations.GetContract<TContract>();
        return contract.CreateProxy(ProxyEndpoints.Of(runtime, contract, process, options));
    }

    public ValueTask<Pid?> WhereIsAsync(ProcessRef process, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(process);
        if (process.Pid is { } pid)
            return new ValueTask<Pid?>(pid);
        if (process.Registry is not null)
            return ReceivedNameRegistry.Of(process, runtime).WhereIsAsync(process.Key!, cancellationToken);
        if (runtime.RemoteNodeOf(process) is not { } node)
            return new ValueTask<Pid?>(runtime.Find(process.Name!)?.Pid);
        return runtime.Remoting.WhereIsAsync(node, process.Name!, cancellationToken);
    }

    public ValueTask<bool> IsAliveAsync(Pid pid, CancellationToken cancellationToken = default)
    {
        if (runtime.IsOfThisNode(pid))
            return new ValueTask<bool>(runtime.Find(pid) is { Phase: < ProcessPhase.Exiting });
        return runtime.Remoting.IsAliveAsync(pid, takesLeaving: false, cancellationToken);
    }

    public void Exit(Pid pid, ExitReason reason)
    {
        ArgumentNullException.ThrowIfNull(reason);
        Pid from = self?.Pid ?? runtime.NodePid;
        if (runtime.IsOfThisNode(pid))
            runtime.Find(pid)?.OnExitRequest(from, reason);
        else if (pid.Node.Length > 0)
            runtime.Signals.SendRemote(pid.Node, new ProcessSignal(SignalKind.Exit, from, pid, 0, reason));
    }

    public Task<ExitReason> WaitForExitAsync(ProcessRef process, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(process);
        return process.Registry is null
            ? runtime.Signals.WaitForExitAsync(process, cancellationToken).AsTask()
            : WaitForKeyAsync(process, cancellationToken);
    }

    public bool Register(string name, Pid pid)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (!runtime.IsOfThisNode(pid))
            throw new ArgumentException(
                $"{pid} is not an actor on this node, {runtime.Node}: register the name on the actor's own node.",
                nameof(pid)
            );
        return runtime.Find(pid)?.Resources.TryTakeName(name, out _) ?? false;
    }

    public bool Unregister(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return runtime.Unname(name);
    }

    // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop.
    private async Task<Pid> StartLinkedAsync(
        ProcessCell starter,
        string node,
        ProcessSpec spec,
        StartOptions options,
        CancellationToken cancellationToken
    )
    {
        Pid? started = null;
        starter.LinkTable.BeginLinkedStart();
        try
        {
            started = await runtime
                .Remoting.StartAsync(node, spec, options, starter.Pid, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
            return started.Value;
        }
        finally
        {
            starter.LinkTable.EndLinkedStart(started);
        }
    }

    private ProcessCell? StarterOf(StartOptions options)
    {
        if (!options.Link)
            return null;
        return self
            ?? throw new InvalidOperationException(
                "Only an actor can link to the actors that it starts: use "
                    + $"{nameof(ProcessContext)}.{nameof(ProcessContext.Processes)}, or an "
                    + $"{nameof(IProcesses)} injected into it."
            );
    }

    // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop.
    private async Task<ExitReason> WaitForKeyAsync(ProcessRef process, CancellationToken cancellationToken) =>
        await WhereIsAsync(process, cancellationToken).ConfigureAwait(OwnContext.IsCurrent) is { } pid
            ? await runtime.Signals.WaitForExitAsync(pid, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
            : ExitReason.NoProcess;
}
