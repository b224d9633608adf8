using System.ComponentModel;
using Paxtor.Serialization;

namespace Paxtor.Processes;

/// <summary>The base class of generated proxies. For generated code only.</summary>
/// <param name="endpoint">Sends the messages.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ProcessProxy(ProcessEndpoint endpoint) : IActorReference
{
    /// <summary>Sends the messages.</summary>
    protected ProcessEndpoint Endpoint { get; } = endpoint;

    internal ProcessEndpoint Target => Endpoint;

    /// <summary>
    /// Returns whether an object is a proxy for the same actor, regardless of contract, options and calling node.
    /// </summary>
    /// <param name="obj">The object.</param>
    public override bool Equals(object? obj) => ProxyAddress.AreEqual(this, obj);

    /// <inheritdoc/>
    public override int GetHashCode() => ProxyAddress.HashOf(this);

    /// <summary>Returns the actor's address, such as <c>("cart.v1", "ada")</c>.</summary>
    public override string ToString() => $"{ProxyAddress.Of(this)}";
}
