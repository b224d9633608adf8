namespace Paxtor;

/// <summary>
/// Gives a method of a contract its own name between nodes. Use it for overloads, or before you rename a method.
/// </summary>
/// <remarks>
/// Overloads without this attribute have their parameter types in their wire names, so adding the first overload
/// renames the existing method. To keep that method compatible with older nodes, put the attribute on the new overload
/// and leave the existing method as it is.
/// </remarks>
/// <param name="name">The name, unique in the contract.</param>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class ContractMethodAttribute(string name) : Attribute
{
    /// <summary>The name.</summary>
    public string Name { get; } = name;
}
