namespace Paxtor;

/// <summary>
/// Marks a contract method that returns <see cref="Task"/> or <see cref="ValueTask"/> as a one-way message. The task
/// completes when the message is sent, not when it is handled.
/// </summary>
/// <remarks>
/// If the handler throws, the actor exits. Under backpressure from the connection or the mailbox, the task waits up to
/// the call timeout. Then it throws a <c>TimeoutException</c> if the actor is on another node, and the message is not
/// sent. On the same node it completes, because the message is already in the mailbox.
/// </remarks>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class OneWayAttribute : Attribute;
