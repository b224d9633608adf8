namespace Paxtor;

/// <summary>
/// Marks a method of a contract that returns <see cref="Task"/> or <see cref="ValueTask"/> as a one-way message. The
/// task completes when the message is sent, not when it was handled. It waits while the connection or the mailbox is
/// full. If the handler throws, the process ends.
/// </summary>
/// <remarks>
/// The task waits for at most the call timeout. Then it throws a <c>TimeoutException</c> if the actor is on another
/// node, and the message is not sent. On the same node it completes, because the message is already in the mailbox.
/// </remarks>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class OneWayAttribute : Attribute;
