namespace Paxtor;

/// <summary>
/// Marks an interface as a contract, through which actors are called. A source generator creates the proxy and the
/// dispatcher, and the actor handles each method call as a message.
/// </summary>
/// <remarks>
/// <para>The return type of a method determines how it is called. <see cref="Task"/>, <see cref="Task{TResult}"/>,
/// <see cref="ValueTask"/> and <see cref="ValueTask{TResult}"/> wait for the reply. The last two avoid an allocation.
/// <see cref="IAsyncEnumerable{T}"/> is a stream. <c>void</c> is a one-way message, and so is a method marked with
/// <see cref="OneWayAttribute"/>. A <see cref="CancellationToken"/> is not sent. The handler's token is cancelled when
/// the caller's token is, when the call times out, or when the actor must exit.</para>
/// <para>Old and new versions of a contract work together if the new one only adds methods, or parameters with a
/// default value at the end. A call to a method that the actor lacks throws <see cref="ContractException"/>, unless it
/// is a virtual actor that can move to a node with that method.</para>
/// <para>That move requires a <see cref="DurableState{T}"/> or a finite <see cref="NameOptions.IdleTimeout"/>, and no
/// <see cref="NameOptions.Stays"/>. After one such move, the actor moves only to nodes that have all its current
/// methods, so remove a method only once nothing calls it. Placement considers a method's name and kind, not its
/// parameters.</para>
/// <para>Overloads, default values, generic contracts, and nested and inherited interfaces are supported. An inherited
/// method belongs to each contract that inherits it. A default value is compiled into the caller, so old callers keep
/// sending the old one after it changes. A one-way message for a method that the receiving node does not know is logged
/// there and dropped.</para>
/// <para>Numbers, strings, bytes, dates, GUIDs, enums, <c>Pid</c>, <c>ExitReason</c>, <c>FaultInfo</c>,
/// <c>ProcessRef</c> and <c>ProcessSpec</c> are sent in a compact form, without the serializer. A local <c>DateTime</c>
/// arrives as the same instant in the receiver's local time.</para>
/// <para>Other messages are handled while a stream is open, even if the actor is not reentrant.</para>
/// <para>For rolling updates, a node advertises its methods in up to 8 KiB: 4 bytes per method and 24 per class. Beyond
/// that, the largest classes are left out, with a warning.</para>
/// </remarks>
/// <example>
/// <code>
/// [ProcessContract("chat.v1")]
/// public interface IChat
/// {
///     Task&lt;int&gt; JoinAsync(string user, CancellationToken cancellationToken = default);    // a call
///     IAsyncEnumerable&lt;string&gt; ReadAsync(CancellationToken cancellationToken = default);  // a stream
///     void Typing(string user);                       // one-way; throws under backpressure
///     [OneWay] ValueTask PostAsync(string line);      // one-way; waits under backpressure
/// }
/// </code>
/// </example>
/// <param name="name">
/// The wire name, which identifies the contract between nodes, or null for the interface's full name. An explicit name
/// lets you rename the interface.
/// </param>
[AttributeUsage(AttributeTargets.Interface, Inherited = false)]
public sealed class ProcessContractAttribute(string? name = null) : Attribute
{
    /// <summary>The wire name of the contract, or null for the interface's full name.</summary>
    public string? Name { get; } = name;
}
