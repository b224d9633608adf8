using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Processes;

/// <summary>Describes a contract. For generated code only.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ContractDefinition
{
    private protected ContractDefinition() { }

    /// <summary>The contract's wire name.</summary>
    public abstract string Name { get; }

    /// <summary>All methods of the contract, including inherited ones.</summary>
    public abstract IReadOnlyList<ContractMethod> Methods { get; }

    /// <summary>The interface.</summary>
    internal abstract Type Contract { get; }

    /// <summary>The options that its <see cref="CallTimeoutAttribute"/> gives. Null for none.</summary>
    internal CallOptions? Options { get; set; }

    /// <summary>Whether a method has <see cref="ContractMethod.Options"/>.</summary>
    internal bool HasMethodTimeouts { get; set; }

    /// <summary>Supplies the type argument, so that Native AOT has the code for references to each contract.</summary>
    internal abstract JsonTypeInfo CreateJson(ProxyJsonConverter converter, JsonSerializerOptions options);
}

/// <summary>Describes a contract. For generated code only.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ContractDefinition<TContract> : ContractDefinition
    where TContract : class
{
    internal sealed override Type Contract => typeof(TContract);

    /// <summary>Creates a proxy.</summary>
    /// <param name="endpoint">Sends the messages of the proxy.</param>
    public abstract TContract CreateProxy(ProcessEndpoint endpoint);

    internal sealed override JsonTypeInfo CreateJson(ProxyJsonConverter converter, JsonSerializerOptions options) =>
        converter.Create<TContract>(options);
}
