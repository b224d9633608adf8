namespace Paxtor;

/// <summary>
/// Allows call-chain reentrancy: while a method awaits, calls that descend from it may call back into the actor. All
/// other messages still wait.
/// </summary>
/// <remarks>
/// <para>Apply it to the actor's class, or to the contract method that starts the chain. A reentrant call may change
/// fields and save the <see cref="DurableState{T}"/>, so read them again after each call. The actor's code runs on one
/// thread at a time, unless it uses <c>ConfigureAwait(false)</c>. An actor is not reentrant before
/// <see cref="IProcessStart.OnStartAsync"/> has returned.</para>
/// <para>Await each reentrant call: one that outlives its method blocks the mailbox until it returns. An actor that
/// exits or moves accepts reentrant calls until its running methods return, so they can overtake messages that wait for
/// the next activation. A chain tracks up to 64 reentrant actors.</para>
/// <para>Two independent chains that cross are still a cycle; see
/// <see cref="ProcessAttribute.FullyInterleaved"/>.</para>
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ReentrantAttribute : Attribute;
