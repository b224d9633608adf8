using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>Tells the runtime which class describes a contract. For generated code only.</summary>
/// <param name="contract">The interface, as an open type if it is generic.</param>
/// <param name="definition">
/// The class, derived from <see cref="ContractDefinition{TContract}"/>, with a parameterless constructor. An open type
/// with the same type parameters when the interface is generic.
/// </param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class GeneratedContractAttribute(
    Type contract,
    [DynamicallyAccessedMembers(Instances.Constructors)] Type definition
) : Attribute
{
    /// <summary>The interface.</summary>
    public Type Contract { get; } = contract;

    /// <summary>The class that describes the contract.</summary>
    [DynamicallyAccessedMembers(Instances.Constructors)]
    public Type Definition { get; } = definition;
}
