namespace Paxtor;

/// <summary>
/// Sets the wire name of a contract method, which identifies it between nodes. Use it for overloads, or to rename a
/// method compatibly.
/// </summary>
/// <remarks>
/// Overloads without this attribute have their parameter types in their wire names, so adding the first overload
/// renames the existing method. To keep that method compatible with older nodes, put the attribute on the new overload
/// and leave the existing method as it is.
/// </remarks>
/// <param name="name">The wire name, unique within the contract.</param>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class ContractMethodAttribute(string name) : Attribute
{
    /// <summary>The method's wire name.</summary>
    public string Name { get; } = name;
}
