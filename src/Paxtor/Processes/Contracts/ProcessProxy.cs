using System.ComponentModel;
using Paxtor.Serialization;

namespace Paxtor.Processes;

/// <summary>The base of generated proxies. For generated code only.</summary>
/// <param name="endpoint">Sends the messages.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ProcessProxy(ProcessEndpoint endpoint) : IActorReference
{
    /// <summary>Sends the messages.</summary>
    protected ProcessEndpoint Endpoint { get; } = endpoint;

    internal ProcessEndpoint Target => Endpoint;

    /// <summary>Whether the object is a proxy of the same actor, with any contract, options and calling node.</summary>
    /// <param name="obj">The object.</param>
    public override bool Equals(object? obj) => ProxyAddress.AreEqual(this, obj);

    /// <inheritdoc/>
    public override int GetHashCode() => ProxyAddress.HashOf(this);

    /// <summary>Names the actor, such as <c>("cart.v1", "ada")</c>.</summary>
    public override string ToString() => $"{ProxyAddress.Of(this)}";
}
