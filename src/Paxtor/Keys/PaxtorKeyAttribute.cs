namespace Paxtor;

/// <summary>
/// Allows values of a type to be used as keys. The name identifies the type on every node and in every version, so the
/// type itself can be renamed or moved.
/// </summary>
/// <remarks>
/// The key consists of the name and the values of the public properties with a getter: those of base classes first, in
/// the order of declaration. For an enum, it consists of the name and the number.
/// </remarks>
/// <param name="name">The name. It must not be empty, nor change while keys of this type are in use.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Enum, Inherited = false)]
public sealed class PaxtorKeyAttribute(string name) : Attribute
{
    /// <summary>The stable name of the type.</summary>
    public string Name { get; } = name;
}
