using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Reaches the processes of other nodes for the runtime of this one. Node names are never that of this node.
/// Thread-safe. For each pair of processes, messages and signals keep the order of the calls. In the other direction,
/// remoting calls <see cref="ProcessCell.Post"/>, <see cref="RemoteSignals.OnSignal"/>,
/// <see cref="RemoteSignals.OnUndelivered"/>, <see cref="RemoteSignals.OnNodeLost"/> and
/// <see cref="ProcessRuntime.StartLocal"/>.
/// </summary>
internal interface IRemoting
{
    /// <summary>The nodes that have a session, this node included.</summary>
    IReadOnlyList<ClusterMember> Members { get; }

    /// <summary>Whether <see cref="Members"/> has been read from the store.</summary>
    bool KnowsMembers { get; }

    /// <summary>Whether this node has stopped.</summary>
    bool IsClosed { get; }

    /// <summary>Makes the endpoint of a process by its pid. It connects when it is used.</summary>
    ProcessEndpoint CreateEndpoint(Pid pid, CallOptions options);

    /// <summary>
    /// Makes the endpoint of the process that has a name on a node. Each use looks the name up there.
    /// </summary>
    ProcessEndpoint CreateEndpoint(string node, string name, CallOptions options);

    /// <summary>Starts a process on another node. See <see cref="IProcesses.StartAsync"/>.</summary>
    /// <param name="node">The node.</param>
    /// <param name="spec">The class and its start arguments.</param>
    /// <param name="options">The options. Their node is <paramref name="node"/>.</param>
    /// <param name="link">
    /// The process to which the new one is linked from the beginning, or null. The caller has added its own side of the
    /// link.
    /// </param>
    /// <param name="cancellationToken">
    /// Ends the wait. If the process has started or starts later, it is asked to exit.
    /// </param>
    Task<Pid> StartAsync(
        string node,
        ProcessSpec spec,
        StartOptions options,
        Pid? link,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Sends a request whose frame and reply the caller writes and reads. Call and await it on the loop.
    /// </summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="node">The node.</param>
    /// <param name="what">What is requested, for error messages. Its text is needed only for them.</param>
    /// <param name="write">Writes the frame. May throw.</param>
    /// <param name="read">Reads the result from the reply.</param>
    /// <param name="timeout">How long the reply may take.</param>
    /// <param name="cancellationToken">Ends the wait. The other node goes on with the request.</param>
    /// <param name="onReserved">Gets the process to which the other node invites an <see cref="EarlyCall"/>.</param>
    [OnLoop]
    ValueTask<T> RequestOnLoopAsync<T>(
        string node,
        object what,
        RequestPayloadWriter write,
        ReplyReader<T> read,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        Action<Pid>? onReserved = null
    );

    /// <summary>Finds the process that has a name on another node.</summary>
    ValueTask<Pid?> WhereIsAsync(string node, string name, CancellationToken cancellationToken);

    /// <summary>Returns whether a process of another node runs, or optionally still finishes a method.</summary>
    ValueTask<bool> IsAliveAsync(Pid pid, bool takesLeaving, CancellationToken cancellationToken);

    /// <summary>Sends a <see cref="CycleProbe"/> to the node of a process, and returns its cycle.</summary>
    ValueTask<IReadOnlyList<CycleStep>> FindCycleAsync(Pid pid, RequestPayloadWriter write);

    /// <summary>Returns whether this node is connected to the node of a process, in the same incarnation.</summary>
    bool IsConnected(Pid pid);

    /// <summary>
    /// Sends a signal, and connects first if necessary. If the signal cannot be delivered,
    /// <see cref="RemoteSignals.OnUndelivered"/> is called. If it may have been lost with its connection,
    /// <see cref="RemoteSignals.OnNodeLost"/> is called. The caller holds the lock of a process. So this method must
    /// not wait, and must not call the runtime before it returns.
    /// </summary>
    /// <param name="node">The node of <see cref="ProcessSignal.To"/>, or of the name.</param>
    /// <param name="signal">The signal.</param>
    void SendSignal(string node, ProcessSignal signal);
}
