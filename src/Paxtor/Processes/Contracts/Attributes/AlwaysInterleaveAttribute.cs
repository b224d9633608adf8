namespace Paxtor;

/// <summary>
/// Marks a read-only contract method. It runs whenever the actor's other methods await, ahead of queued messages, and
/// does not block them while it awaits.
/// </summary>
/// <remarks>
/// It sees the last saved <see cref="DurableState{T}.Value"/>, and cannot save. It may see fields that an awaiting
/// method has only partly updated. The actor's code runs on one thread at a time, unless it uses
/// <c>ConfigureAwait(false)</c>.
/// </remarks>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class AlwaysInterleaveAttribute : Attribute;
