namespace Paxtor;

/// <summary>Sets the default call timeout of a contract or one of its methods.</summary>
/// <remarks>
/// The order of precedence is the proxy's <see cref="CallOptions"/>, the method's attribute, the contract's attribute,
/// and <see cref="ProcessOptions.CallTimeout"/>. On a method of the actor's class, the attribute fails the node's
/// startup.
/// </remarks>
/// <param name="timeout">A duration such as <c>30s</c>, <c>1m30s</c> or <c>00:00:30</c>, or <c>infinite</c>.</param>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method, Inherited = false)]
public sealed class CallTimeoutAttribute(string timeout) : Attribute
{
    /// <summary>The timeout, as specified in the attribute.</summary>
    public string Timeout { get; } = timeout;
}
