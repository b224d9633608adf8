namespace Paxtor;

/// <summary>
/// Sets the wire name and options of an actor class. It is optional, unless the class has a
/// <see cref="DurableState{T}"/>.
/// </summary>
/// <param name="name">
/// The wire name, which identifies the class between nodes and in the store, or null for its full name. An explicit
/// name lets you rename the class.
/// </param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class ProcessAttribute(string? name = null) : Attribute
{
    /// <summary>The wire name of the class, or null for its full name.</summary>
    public string? Name { get; } = name;

    /// <summary>Whether an exception in a call also makes the actor exit, as in OTP. The default is false.</summary>
    /// <remarks>
    /// The caller receives the exception first. An exception in a one-way message, timer, exit handler or monitor
    /// handler always makes the actor exit. A cancellation by the caller or its timeout never does.
    /// </remarks>
    public bool ExitOnFault { get; set; }

    /// <summary>
    /// Whether the actor starts its next call, message, timer or reminder whenever a method awaits. The default is
    /// false.
    /// </summary>
    /// <remarks>
    /// <para>The actor's code still runs on one thread at a time, unless it uses <c>ConfigureAwait(false)</c>. Change
    /// its state with <see cref="DurableState{T}.UpdateAsync"/>. Its methods share the actor's locks, so a lock does
    /// not keep them apart.</para>
    /// <para>Up to 16,384 methods, with 64 MiB of arguments, run at once; further messages wait, except reentrant
    /// calls. <see cref="ProcessContext.Exit"/> cancels <see cref="ProcessContext.Stopping"/> immediately, but the
    /// tokens of running calls only after 10 s.</para>
    /// </remarks>
    public bool FullyInterleaved { get; set; }

    /// <summary>
    /// The maximum number of messages in the mailbox; further ones are rejected with a
    /// <see cref="LimitReachedException"/>. The default is 1,000,000.
    /// </summary>
    /// <remarks>
    /// A one-way message from another node is dropped and logged at this limit, and its sender is not notified. If the
    /// messages are small, their senders are throttled only from 32,768, so keep the limit well above that.
    /// </remarks>
    public int MaxMailbox { get; set; } = 1_000_000;

    /// <summary>
    /// The version of the class's <see cref="DurableState{T}"/>: 0, the default, or greater. A node does not activate
    /// an actor whose state was saved with a higher version than its own.
    /// </summary>
    /// <remarks>
    /// <para>Raise it to keep older builds from changing the state. Adding or removing an optional property needs no
    /// new version: saves keep a stored property that the type lacks, and each node warns of it once. If the class has
    /// a higher version than the state, such properties are dropped, and logged with their values. To drop them
    /// silently, put <c>[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]</c> on their type.</para>
    /// <para>Kept values make serialization much slower. Give nested objects an <c>Id</c>; otherwise they are matched
    /// by position, their first string or number, and members that end in <c>Id</c>. A value that cannot be matched is
    /// logged and dropped, and one that no save could keep fails the activation.</para>
    /// <para>A kept value survives even the save of a new, empty state. To erase it without logging it, declare a
    /// public property of its name with <c>[JsonIgnore]</c>, until every state has been saved. Backups, and the store's
    /// log until it is compacted, still have the value.</para>
    /// <para>A helper property with a setter counts as data, and its kept value would undo an old node's save, so it
    /// needs <c>[JsonIgnore]</c> too. Types with <c>[JsonExtensionData]</c> handle unknown members themselves.</para>
    /// </remarks>
    public int StateVersion { get; set; }
}
