namespace Paxtor;

/// <summary>Starts, finds and calls the processes of the cluster. Thread-safe.</summary>
/// <remarks>
/// <para>Calls, one-way messages and signals from one actor or thread to one actor arrive in the order of sending.
/// Between nodes, this holds if the sender awaits what can be awaited. A broken connection loses the last messages,
/// never one in the middle.</para>
/// <para>If the connection to a node breaks or is silent for 6 s, calls that it may have read and open streams throw
/// <c>CallInterruptedException</c>, and their methods' tokens are cancelled. Links and monitors report
/// <c>NoConnection</c> on both sides, so linked actors exit even if the node was only paused. A call to a pid on an
/// unreachable node throws <c>NodeUnreachableException</c> within 3 s. A node that shuts down gracefully answers the
/// calls that are running, but interrupts streams.</para>
/// </remarks>
public interface IProcesses
{
    /// <summary>The name of this node, <c>name@host</c>.</summary>
    string Node { get; }

    /// <summary>
    /// Starts a process. Completes when the constructor and <see cref="IProcessStart.OnStartAsync"/> have returned.
    /// </summary>
    /// <param name="spec">The class and its start arguments.</param>
    /// <param name="options">
    /// Where and how the process starts. Null for the defaults, which start it on this node.
    /// </param>
    /// <param name="cancellationToken">
    /// Ends the wait. If the process has started or starts later, it is asked to exit.
    /// </param>
    /// <exception cref="ProcessStartException">The process did not start.</exception>
    /// <exception cref="TimeoutException">
    /// <see cref="StartOptions.Timeout"/> has passed. If the process has started or starts later, it is asked to exit.
    /// </exception>
    /// <exception cref="ContractException">
    /// The node does not declare the class, or the arguments do not fit the constructor.
    /// </exception>
    /// <exception cref="NodeUnreachableException">There is no connection to the node.</exception>
    Task<Pid> StartAsync(ProcessSpec spec, StartOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Runs a piece of work as a process on this node. It can be linked, monitored and asked to exit, and it can own
    /// locks.
    /// </summary>
    /// <param name="body">The work. The process ends when it returns or throws.</param>
    /// <param name="options">How the process starts. It cannot name another node. Null for the defaults.</param>
    Pid Start(Func<ProcessContext, CancellationToken, Task> body, StartOptions? options = null);

    /// <summary>
    /// Makes a proxy of a process. Calls to the proxy go to the process as messages, on whichever node it runs.
    /// </summary>
    /// <typeparam name="TContract">An interface marked with <see cref="ProcessContractAttribute"/>.</typeparam>
    /// <param name="process">A reference to the process.</param>
    /// <param name="options">The options of the calls. Null for the defaults.</param>
    /// <returns>A thread-safe proxy, which can be kept. Making it sends nothing.</returns>
    /// <exception cref="ContractException">The interface cannot be used as a contract.</exception>
    TContract Get<TContract>(ProcessRef process, CallOptions? options = null)
        where TContract : class;

    /// <summary>
    /// Finds the process of a reference. This starts a process only if the reference belongs to a registry that does
    /// so.
    /// </summary>
    /// <param name="process">The reference.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="NodeUnreachableException">There is no connection to the node that must be asked.</exception>
    ValueTask<Pid?> WhereIsAsync(ProcessRef process, CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns whether a process runs. It returns false for a process that is exiting, although the last handler may
    /// still run. <see cref="WaitForExitAsync"/> waits until the process has ended.
    /// </summary>
    /// <param name="pid">The process.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="NodeUnreachableException">There is no connection to the node of the process.</exception>
    ValueTask<bool> IsAliveAsync(Pid pid, CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks a process to exit, as the exit of a linked process would. <see cref="ExitReason.Normal"/> has no effect on
    /// a process that does not trap exits. Any other reason ends it. <see cref="ExitReason.Killed"/> also ends a
    /// process that traps exits. Does not wait for the exit.
    /// </summary>
    /// <param name="pid">The process. Nothing happens if it has ended.</param>
    /// <param name="reason">Why.</param>
    void Exit(Pid pid, ExitReason reason);

    /// <summary>
    /// Waits until a process has ended. Processes of this node that were linked to it or monitored it get their
    /// messages first, unless its node is lost.
    /// </summary>
    /// <param name="process">The process.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// Why the process ended. <see cref="ExitReason.NoProcess"/> when it does not exist,
    /// <see cref="ExitReason.NoConnection"/> when its node is lost.
    /// </returns>
    Task<ExitReason> WaitForExitAsync(ProcessRef process, CancellationToken cancellationToken = default);

    /// <summary>Gives a process of this node a local name. The process has the name until it ends.</summary>
    /// <param name="name">The name.</param>
    /// <param name="pid">A process of this node.</param>
    /// <returns>False when the name is in use or the process has ended.</returns>
    /// <exception cref="ArgumentException">The process runs on another node.</exception>
    bool Register(string name, Pid pid);

    /// <summary>Removes a local name from its process.</summary>
    /// <param name="name">The name.</param>
    /// <returns>Whether a process had the name.</returns>
    bool Unregister(string name);

    /// <summary>The nodes that have a session, this node included, as far as this node knows.</summary>
    /// <remarks>Without a quorum the list does not change, and existing connections keep working.</remarks>
    IReadOnlyList<ClusterMember> Members { get; }
}
