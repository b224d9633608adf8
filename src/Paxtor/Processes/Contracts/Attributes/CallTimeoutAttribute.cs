namespace Paxtor;

/// <summary>
/// Sets the default timeout for calls of a contract, or of one of its methods. A method's comes before its contract's,
/// and that before <see cref="ProcessOptions.CallTimeout"/>. A proxy's <see cref="CallOptions"/> come before all.
/// </summary>
/// <param name="timeout">A time such as <c>30s</c>, <c>1m30s</c> or <c>00:00:30</c>, or <c>infinite</c>.</param>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method, Inherited = false)]
public sealed class CallTimeoutAttribute(string timeout) : Attribute
{
    /// <summary>The timeout, as it was written.</summary>
    public string Timeout { get; } = timeout;
}
