namespace Paxtor;

/// <summary>
/// Allows reentrancy along the call chain: while a method awaits, calls that descend from it may call the actor back.
/// All other messages still wait. Put it on the actor's class, or on the method of the contract that starts the chain.
/// </summary>
/// <remarks>
/// A call back may change fields and save the <see cref="DurableState{T}"/>, so read them again after each call. The
/// actor's code runs on one thread at a time, unless it uses <c>ConfigureAwait(false)</c>. An actor is not reentrant
/// before <see cref="IProcessStart.OnStartAsync"/> has returned.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ReentrantAttribute : Attribute;
