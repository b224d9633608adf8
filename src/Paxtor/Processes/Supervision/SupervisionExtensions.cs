using Paxtor.Processes;

namespace Paxtor;

/// <summary>Extension methods for controlling supervisors from outside an actor.</summary>
public static class SupervisionExtensions
{
    /// <summary>
    /// Runs a delegate inside a local supervisor, which owns any links and locks that the delegate creates.
    /// </summary>
    /// <remarks>The supervisor handles no messages meanwhile, so the delegate must not call it.</remarks>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="processes">The node's actor API.</param>
    /// <param name="supervisor">The supervisor.</param>
    /// <param name="code">The delegate, which receives the supervisor's context.</param>
    /// <param name="options">The call options, or null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait, and skips the delegate if it has not started.</param>
    /// <exception cref="ArgumentException">The supervisor runs on another node.</exception>
    /// <exception cref="ProcessNotFoundException">The supervisor does not exist.</exception>
    /// <exception cref="CallFaultedException">The delegate threw.</exception>
    public static async ValueTask<T> RunInSupervisorAsync<T>(
        this IProcesses processes,
        ProcessRef supervisor,
        Func<ProcessContext, ValueTask<T>> code,
        CallOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(processes);
        ArgumentNullException.ThrowIfNull(supervisor);
        ArgumentNullException.ThrowIfNull(code);
        T result = default!;
        await RunAsync(
                processes,
                supervisor,
                async (_, context) => result = await code(context).ConfigureAwait(OwnContext.IsCurrent),
                options,
                cancellationToken
            )
            .ConfigureAwait(OwnContext.IsCurrent);
        return result;
    }

    /// <summary>
    /// Starts a child under a supervisor, as <see cref="ISupervisor.StartChildAsync"/> does. Under a supervisor on this
    /// node, the child can also be a delegate.
    /// </summary>
    /// <param name="processes">The node's actor API.</param>
    /// <param name="supervisor">The supervisor.</param>
    /// <param name="child">The child.</param>
    /// <param name="options">The call options, or null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait. The child may have started.</param>
    /// <exception cref="ArgumentException">
    /// The child is a delegate and the supervisor runs on another node, or the child's specification is invalid.
    /// </exception>
    public static async ValueTask<StartAnswer> StartChildAsync(
        this IProcesses processes,
        ProcessRef supervisor,
        ChildSpec child,
        CallOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(processes);
        ArgumentNullException.ThrowIfNull(supervisor);
        ArgumentNullException.ThrowIfNull(child);
        child.Validate();
        if (!child.IsCode)
            return await processes
                .Get<ISupervisor>(supervisor, options)
                .StartChildAsync(child, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
        StartAnswer? answer = null;
        await RunAsync(
                processes,
                supervisor,
                async (s, _) => answer = await s.AddAsync(child).ConfigureAwait(OwnContext.IsCurrent),
                options,
                cancellationToken
            )
            .ConfigureAwait(OwnContext.IsCurrent);
        return answer!;
    }

    /// <summary>Starts a child on every node that has a session, under the supervisor with a given name.</summary>
    /// <param name="processes">The node's actor API.</param>
    /// <param name="supervisor">The local name of the supervisor on each node.</param>
    /// <param name="child">The child. It must be an actor class.</param>
    /// <param name="except">The nodes to skip, as <c>name@host</c>, or null for none.</param>
    /// <param name="options">The call options for each node, or null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait. The child may have started on some nodes.</param>
    /// <returns>
    /// The result from each node, ordered by node name. A node without that supervisor returns
    /// <see cref="ExitReason.NoProcess"/>.
    /// </returns>
    /// <exception cref="ArgumentException">The child is a delegate, which cannot be sent.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// This node has never reached a quorum and does not reach one within the timeout, so it does not know the other
    /// nodes.
    /// </exception>
    public static async Task<IReadOnlyList<NodeStartAnswer>> StartChildOnNodesAsync(
        this IProcesses processes,
        string supervisor,
        ChildSpec child,
        IEnumerable<string>? except = null,
        CallOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(processes);
        ArgumentException.ThrowIfNullOrEmpty(supervisor);
        ArgumentNullException.ThrowIfNull(child);
        child.Validate();
        if (child.IsCode)
            throw new ArgumentException(
                $"The child '{child.Key}' is a delegate, which cannot be sent to other nodes: use an actor class.",
                nameof(child)
            );
        HashSet<string> left = [.. except ?? []];
        await WaitForMembersAsync(processes, (options ?? CallOptions.Default).Timeout, cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent);
        // This node may have started just now and not know its own session yet.
        string[] nodes =
        [
            .. processes
                .Members.Select(static m => m.Name)
                .Append(processes.Node)
                .Where(n => !left.Contains(n))
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];
        // Asks all nodes at once, so that a node that does not answer does not delay the others.
        ValueTask<StartAnswer>[] asked = Array.ConvertAll(nodes, n =>
            AskAsync(processes, ProcessRef.Named(supervisor, n), child, options, cancellationToken)
        );
        NodeStartAnswer[] answers = new NodeStartAnswer[nodes.Length];
        for (int i = 0; i < nodes.Length; i++)
            answers[i] = new NodeStartAnswer(nodes[i], await asked[i].ConfigureAwait(OwnContext.IsCurrent));
        return answers;
    }

    private static async Task WaitForMembersAsync(IProcesses processes, TimeSpan timeout, CancellationToken token)
    {
        ProcessRuntime? runtime = processes is DeferredProcesses deferred
            ? await deferred.StartedAsync(token).ConfigureAwait(OwnContext.IsCurrent)
            : (processes as NodeProcesses)?.Runtime;
        // It polls, because a task with a timeout would continue on the thread pool, outside the simulator.
        TimeSpan pause = TimeSpan.FromMilliseconds(20);
        for (TimeSpan waited = default; runtime is { Remoting.KnowsMembers: false }; waited += pause)
        {
            if (runtime.Remoting.IsClosed || (waited >= timeout && timeout != Timeout.InfiniteTimeSpan))
                throw new QuorumUnavailableException(
                    $"The child was not started: {runtime.Node} has not reached a quorum, so it does not know the "
                        + "other nodes."
                );
            await Task.Delay(pause, runtime.Scheduler.Time, token).ConfigureAwait(OwnContext.IsCurrent);
        }
    }

    private static async ValueTask<StartAnswer> AskAsync(
        IProcesses processes,
        ProcessRef supervisor,
        ChildSpec child,
        CallOptions? options,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await processes
                .Get<ISupervisor>(supervisor, options)
                .StartChildAsync(child, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (Exception e) when (e is PaxtorException or TimeoutException)
        {
            return StartAnswer.Of(e);
        }
    }

    private static async ValueTask RunAsync(
        IProcesses processes,
        ProcessRef supervisor,
        Func<Supervisor, ProcessContext, ValueTask> code,
        CallOptions? options,
        CancellationToken cancellationToken
    )
    {
        Pid pid = await processes.WhereIsAsync(supervisor, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
            ?? throw new ProcessNotFoundException($"The supervisor {supervisor} does not exist.");
        if (!string.Equals(pid.Node, processes.Node, StringComparison.Ordinal))
            throw new ArgumentException(
                $"The supervisor {pid} is not on this node, {processes.Node}: code cannot be sent to it.",
                nameof(supervisor)
            );
        long number = SupervisorCallbacks.Leave(pid, code);
        try
        {
            await processes
                .Get<ISupervisorControl>(pid, options)
                .RunAsync(number, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
        }
        finally
        {
            SupervisorCallbacks.Abandon(pid, number);
        }
    }
}
