namespace Paxtor;

/// <summary>
/// Marks a read-only call of a contract. It runs whenever the actor's other methods await, ahead of queued messages,
/// and does not block them while it awaits.
/// </summary>
/// <remarks>
/// It sees the last saved <see cref="DurableState{T}.Value"/>, and cannot save. It may see the fields as a method that
/// awaits has left them. The actor's code runs on one thread at a time, unless it uses <c>ConfigureAwait(false)</c>.
/// </remarks>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class AlwaysInterleaveAttribute : Attribute;
