namespace Paxtor;

/// <summary>
/// Starts, finds, calls and stops actors by pid or reference, on any node. For virtual actors, use
/// <see cref="INames"/>.
/// </summary>
/// <remarks>
/// <para>All members are thread-safe. Calls, one-way messages and signals from one actor or thread to one actor arrive
/// in the order sent. Between nodes, this holds if the sender awaits each task. A broken connection loses the last
/// messages, never one in the middle.</para>
/// <para>If the connection to a node breaks or is silent for 6 s, calls that it may have read and open streams throw
/// <c>CallInterruptedException</c>, and their methods' tokens are cancelled. Links and monitors report
/// <c>NoConnection</c> on both sides, so linked actors exit even if the node was only paused. A call to a pid on an
/// unreachable node throws <c>NodeUnreachableException</c> within 3 s by default. A node that shuts down gracefully
/// completes running calls, but interrupts streams.</para>
/// </remarks>
/// <example>
/// <code>
/// Pid pid = await processes.StartAsync(ProcessSpec.For&lt;Cart&gt;());
/// ICart cart = processes.Get&lt;ICart&gt;(pid);
/// await cart.AddAsync("apples");
///
/// processes.Exit(pid, ExitReason.Shutdown);
/// await processes.WaitForExitAsync(pid);
/// </code>
/// </example>
public interface IProcesses
{
    /// <summary>The name of this node, <c>name@host</c>.</summary>
    string Node { get; }

    /// <summary>
    /// Starts an actor. Completes when the constructor and <see cref="IProcessStart.OnStartAsync"/> have returned.
    /// </summary>
    /// <param name="spec">The class and its start arguments.</param>
    /// <param name="options">
    /// Where and how the actor starts. Null for the defaults, which start it on this node.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels the wait. If the actor has started or starts later, it is asked to exit.
    /// </param>
    /// <exception cref="ProcessStartException">The actor did not start.</exception>
    /// <exception cref="TimeoutException">
    /// <see cref="StartOptions.Timeout"/> has elapsed. If the actor has started or starts later, it is asked to exit.
    /// </exception>
    /// <exception cref="ContractException">
    /// The node does not register the class, or the arguments do not match the constructor.
    /// </exception>
    /// <exception cref="NodeUnreachableException">There is no connection to the node.</exception>
    Task<Pid> StartAsync(ProcessSpec spec, StartOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Runs a delegate as an actor on this node. It can be linked, monitored and asked to exit, and it can own locks.
    /// </summary>
    /// <param name="body">The delegate. The actor exits when it returns or throws.</param>
    /// <param name="options">The start options, which must not specify another node, or null for the defaults.</param>
    Pid Start(Func<ProcessContext, CancellationToken, Task> body, StartOptions? options = null);

    /// <summary>
    /// Creates a proxy whose method calls are sent to an actor as messages, on whichever node it runs.
    /// </summary>
    /// <typeparam name="TContract">An interface marked with <see cref="ProcessContractAttribute"/>.</typeparam>
    /// <param name="process">A reference to the actor.</param>
    /// <param name="options">The call options, or null for the defaults.</param>
    /// <returns>A thread-safe proxy that can be cached. Creating it sends nothing.</returns>
    /// <exception cref="ContractException">The interface cannot be used as a contract.</exception>
    TContract Get<TContract>(ProcessRef process, CallOptions? options = null)
        where TContract : class;

    /// <summary>
    /// Resolves a reference to a pid, or null if no actor has that name or key. It starts the actor only if the
    /// reference's registry does so, as for virtual actors. A pid is returned unchecked, even if its actor has exited.
    /// </summary>
    /// <param name="process">The reference.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="NodeUnreachableException">
    /// There is no connection to the node that resolves the reference.
    /// </exception>
    ValueTask<Pid?> WhereIsAsync(ProcessRef process, CancellationToken cancellationToken = default);

    /// <summary>Checks whether an actor is running.</summary>
    /// <remarks>
    /// An exiting actor is not alive, although its last method may still be running. Use <see cref="WaitForExitAsync"/>
    /// to wait for the exit.
    /// </remarks>
    /// <param name="pid">The actor.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="NodeUnreachableException">There is no connection to the actor's node.</exception>
    ValueTask<bool> IsAliveAsync(Pid pid, CancellationToken cancellationToken = default);

    /// <summary>Sends an exit signal to an actor, without waiting for it to exit.</summary>
    /// <remarks>
    /// An actor that does not trap exits ignores <see cref="ExitReason.Normal"/>, unless it sent the signal itself,
    /// and exits for any other reason. <see cref="ExitReason.Killed"/> cannot be trapped. In every case, the actor
    /// exits only once its current method returns.
    /// </remarks>
    /// <param name="pid">The actor. Nothing happens if it has exited.</param>
    /// <param name="reason">The exit reason.</param>
    void Exit(Pid pid, ExitReason reason);

    /// <summary>
    /// Waits for an actor to exit. Local actors that link to it or monitor it are notified first, unless its node is
    /// lost.
    /// </summary>
    /// <param name="process">The actor.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>
    /// The exit reason, <see cref="ExitReason.NoProcess"/> if the actor does not exist, or
    /// <see cref="ExitReason.NoConnection"/> if its node is unreachable.
    /// </returns>
    Task<ExitReason> WaitForExitAsync(ProcessRef process, CancellationToken cancellationToken = default);

    /// <summary>Registers a local name for an actor on this node. The name is released when the actor exits.</summary>
    /// <param name="name">The name.</param>
    /// <param name="pid">An actor on this node.</param>
    /// <returns>False if the name is in use or the actor has exited.</returns>
    /// <exception cref="ArgumentException">The actor runs on another node.</exception>
    bool Register(string name, Pid pid);

    /// <summary>Unregisters a local name.</summary>
    /// <param name="name">The name.</param>
    /// <returns>Whether the name was registered.</returns>
    bool Unregister(string name);

    /// <summary>The nodes that have a session, this node included, as far as this node knows.</summary>
    /// <remarks>Without a quorum the list does not change, and existing connections keep working.</remarks>
    IReadOnlyList<ClusterMember> Members { get; }
}
