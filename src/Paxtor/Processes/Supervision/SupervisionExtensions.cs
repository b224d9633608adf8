using Paxtor.Processes;

namespace Paxtor;

/// <summary>Controls supervisors from code that is not a process.</summary>
public static class SupervisionExtensions
{
    /// <summary>
    /// Runs code in the process of a supervisor of this node, between its messages. Processes that the code links are
    /// linked to the supervisor, and locks that it acquires belong to the supervisor. The supervisor does nothing else
    /// while the code runs, so the code must not call the same supervisor.
    /// </summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="processes">The processes.</param>
    /// <param name="supervisor">The supervisor.</param>
    /// <param name="code">The code; its argument is the supervisor's context.</param>
    /// <param name="options">The longest time for the call. Null for the default.</param>
    /// <param name="cancellationToken">Ends the wait. Code that has not begun does not run.</param>
    /// <exception cref="ArgumentException">The supervisor runs on another node. Code cannot be sent there.</exception>
    /// <exception cref="ProcessNotFoundException">The supervisor does not exist.</exception>
    /// <exception cref="CallFaultedException">The code threw.</exception>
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
    /// Starts a child under a supervisor, as <see cref="ISupervisor.StartChildAsync"/> does. Under a supervisor of this
    /// node, the child can also be a delegate.
    /// </summary>
    /// <param name="processes">The processes.</param>
    /// <param name="supervisor">The supervisor.</param>
    /// <param name="child">The child.</param>
    /// <param name="options">The longest time for the call. Null for the default.</param>
    /// <param name="cancellationToken">Ends the wait. The child may have started.</param>
    /// <exception cref="ArgumentException">
    /// The child is a delegate and the supervisor runs on another node, or the child cannot work.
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
    /// <param name="processes">The processes.</param>
    /// <param name="supervisor">The local name of the supervisor on each node.</param>
    /// <param name="child">The child. It must be a process class.</param>
    /// <param name="except">The nodes on which the child is not started, <c>name@host</c>. Null for none.</param>
    /// <param name="options">The longest time for each node. Null for the default.</param>
    /// <param name="cancellationToken">Ends the wait. The child may have started on some nodes.</param>
    /// <returns>
    /// The answer of each node, in the order of their names. A node without such a supervisor answers with
    /// <see cref="ExitReason.NoProcess"/>.
    /// </returns>
    /// <exception cref="ArgumentException">The child is a delegate, which cannot be sent.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// This node has never reached a quorum, nor does it within the timeout, so it does not know the other nodes.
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
