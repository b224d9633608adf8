namespace Paxtor;

/// <summary>
/// Marks an interface as a contract of processes. A process class that implements it handles each method call as a
/// message. A source generator writes the proxy and the dispatcher.
/// </summary>
/// <remarks>
/// <para>The return type of a method says how it is called. <see cref="Task"/>, <see cref="Task{TResult}"/>,
/// <see cref="ValueTask"/> and <see cref="ValueTask{TResult}"/> wait for the reply. The last two save an allocation.
/// <see cref="IAsyncEnumerable{T}"/> is a stream. <c>void</c> is a one-way message, and so is a method marked with
/// <see cref="OneWayAttribute"/>. A <see cref="CancellationToken"/> is not sent. The handler's token is cancelled when
/// the caller's token is, when the call times out, or when the process must end.</para>
/// <para>Old and new versions of a contract work together if the new one only adds methods, or parameters with a
/// default value at the end. A call of a method that the process does not know throws a
/// <see cref="ContractException"/>.</para>
/// <para>Overloads, default values, generic contracts, and nested and inherited interfaces are supported. An inherited
/// method belongs to each contract that inherits it. A default value is compiled into the caller, so old callers keep
/// sending the old one after it changes. A one-way message for a method that the receiving node does not know is logged
/// there and dropped.</para>
/// <para>Numbers, strings, bytes, dates, GUIDs, enums, <c>Pid</c>, <c>ExitReason</c>, <c>FaultInfo</c>,
/// <c>ProcessRef</c> and <c>ProcessSpec</c> are sent in a compact form, without the serializer. A local <c>DateTime</c>
/// arrives as the same instant in the receiver's local time.</para>
/// </remarks>
/// <param name="name">
/// The name of the contract between nodes. Null for the full name of the interface. Set it before you rename the
/// interface.
/// </param>
[AttributeUsage(AttributeTargets.Interface, Inherited = false)]
public sealed class ProcessContractAttribute(string? name = null) : Attribute
{
    /// <summary>The name of the contract between nodes. Null for the full name of the interface.</summary>
    public string? Name { get; } = name;
}
