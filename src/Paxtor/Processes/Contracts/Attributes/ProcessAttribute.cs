namespace Paxtor;

/// <summary>Sets options of a process class. It is optional.</summary>
/// <param name="name">
/// The name of the class between nodes. Null for its full name. Set it before you rename the class.
/// </param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class ProcessAttribute(string? name = null) : Attribute
{
    /// <summary>The name of the class between nodes. Null for its full name.</summary>
    public string? Name { get; } = name;

    /// <summary>
    /// Whether an exception of a call's handler also ends the process, as in OTP. The caller gets the exception first.
    /// Default false: only the caller gets it. An exception of a one-way message, a timer, or a handler of exits and
    /// monitors always ends the process. The cancellation of a call by its caller or its timeout never does.
    /// </summary>
    public bool ExitOnFault { get; set; }

    /// <summary>
    /// Whether the actor begins its next call, message, timer or reminder whenever a method awaits. Its code still runs
    /// on one thread at a time, unless it uses <c>ConfigureAwait(false)</c>. Change its state with
    /// <see cref="DurableState{T}.UpdateAsync"/>. Default false.
    /// </summary>
    public bool FullyInterleaved { get; set; }

    /// <summary>
    /// The most messages that may wait in the mailbox. More are refused with a <see cref="LimitReachedException"/>.
    /// Default 1,000,000.
    /// </summary>
    /// <remarks>
    /// A one-way message from another node is dropped and logged at this limit, and its sender is not told. Such
    /// senders are slowed down only from 32,768 messages, so keep the limit well above that if the class receives any.
    /// </remarks>
    public int MaxMailbox { get; set; } = 1_000_000;

    /// <summary>
    /// The version of the class's <see cref="DurableState{T}"/>, from 0. Raise it when an older version of the program
    /// must not change the state any more, or to drop a removed property. Nodes with a smaller version do not start a
    /// process whose state has a greater one. Adding a property with a default needs no new version.
    /// </summary>
    /// <remarks>
    /// Saves keep a stored property that the type lacks, and one that seems renamed fails the activation. If the class
    /// has a higher version than the state, both are logged and dropped. To drop such properties silently, put
    /// <c>[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]</c> on their type.
    /// </remarks>
    public int StateVersion { get; set; }
}
