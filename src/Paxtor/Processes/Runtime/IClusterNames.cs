using Paxtor.State;

namespace Paxtor.Processes;

/// <summary>
/// The names of the cluster, as the processes of a node use them. The folder <c>Names</c> implements them on top of the
/// processes.
/// </summary>
internal interface IClusterNames
{
    /// <summary>Returns the names for the application if a constructor asks for their type. Thread-safe.</summary>
    object? FindService(Type type);

    /// <summary>Returns the registry that a name belongs to. Thread-safe.</summary>
    IProcessRegistry RegistryOf(NamedProcessSpec spec);

    /// <summary>Makes the endpoint of a name, which finds or starts its process when it is used. Thread-safe.</summary>
    ProcessEndpoint CreateEndpoint(NamedProcessSpec spec, CallOptions options);

    /// <summary>Finds the process for which a name is claimed, also while it starts. Thread-safe.</summary>
    Task<Pid?> HolderAsync(LockKey key);

    /// <summary>Serves the request of another node to start the process of a name. On the loop.</summary>
    /// <param name="address">The address of the reply.</param>
    /// <param name="frame">The request, without its first byte.</param>
    /// <exception cref="Foundation.Wire.WireFormatException">The bytes are malformed.</exception>
    void Serve(ReplyAddress address, ReadOnlySpan<byte> frame);

    /// <summary>Tells another node how many names this one has, and which it can take. On the loop.</summary>
    void ServeCount(ReplyAddress address);

    /// <summary>
    /// Takes what another node has sent to a named process that takes no more messages. A one-way message goes to the
    /// next process of the name. A call is rejected after the messages before it. On the loop.
    /// </summary>
    /// <param name="number">The number of the process.</param>
    /// <param name="message">The message.</param>
    /// <param name="mailbox">Where it waits.</param>
    PostResult Forward(long number, ProcessMessage message, out IMailbox? mailbox);

    /// <summary>Runs an action when the messages that a process has left are passed on. On the loop.</summary>
    void WhenForwarded(long number, Action action);

    /// <summary>Waits until the one-way messages on a node that stops have reached other nodes. Thread-safe.</summary>
    ValueTask DrainAsync(TimeSpan timeout);
}

/// <summary>The time for which a process has its name in the cluster. Thread-safe.</summary>
internal interface IProcessTenure
{
    /// <summary>The exit reason of a process whose name is lost with the session of its node.</summary>
    static readonly ExitReason LostReason = ExitReason.Custom("the actor was lost with the session of its node");

    /// <summary>
    /// The exit reason of a process that ends so that its name can move. Its handler can finish and reply.
    /// </summary>
    static readonly ExitReason MovesReason = ExitReason.ShutdownWith("the actor is moving to another node");

    LockKey Key { get; }

    /// <summary>What a reference needs to activate the actor again.</summary>
    NamedProcessSpec Spec { get; }

    /// <summary>The fencing token.</summary>
    long Token { get; }

    /// <summary>Cancelled when the name is lost with the session of its node.</summary>
    CancellationToken Lost { get; }

    /// <summary>The durable state of the process; null when its class has none.</summary>
    ActivationState? State { get; }

    /// <summary>Whether the process has the name, by the clock at this moment.</summary>
    bool IsHeld { get; }

    /// <summary>
    /// Whether the process must end without running more code of the application. The name was lost some time ago, and
    /// the next process of the name may soon run.
    /// </summary>
    bool EndsWithoutCode { get; }

    /// <summary>
    /// Logs that <see cref="EndsWithoutCode"/> was true. It does so once for each session, because a node may have very
    /// many names.
    /// </summary>
    void LogEndWithoutCode();

    /// <summary>
    /// Called when the process begins or continues a message. Not after its reply: a test may have advanced the clock
    /// by then.
    /// </summary>
    void MarkUsed();

    /// <summary>Called when a one-way message from another node has arrived for the process. On the loop.</summary>
    /// <returns>Null when the message goes into the mailbox as usual.</returns>
    PostResult? OnRemoteMessage(string node, ProcessMessage message);

    /// <summary>
    /// Releases the name. Called when the process has ended, before links and monitors report the end.
    /// </summary>
    /// <returns>
    /// Completes when the claim is removed from the store, has moved to another node, or goes with the session.
    /// </returns>
    ValueTask ReleaseAsync();
}
