namespace Paxtor;

/// <summary>
/// Says how to read the states that older versions of a program have saved as another type. The type that has the
/// attribute needs a public static method <c>From</c>, which makes it of the old type.
/// </summary>
/// <example>
/// <code>
/// [StateFrom(typeof(OldCart), LastVersion = 1)]
/// public sealed record Cart(ImmutableDictionary&lt;string, Item&gt; Items)
/// {
///     public static Cart From(OldCart old) => new(…);
/// }
/// </code>
/// </example>
/// <param name="type">The old type. It can have this attribute too, for a still older one.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class StateFromAttribute(Type type) : Attribute
{
    /// <summary>The old type.</summary>
    public Type Type { get; } = type;

    /// <summary>
    /// The last <see cref="ProcessAttribute.StateVersion"/> with which states were saved as the old type. The process
    /// class needs a greater one.
    /// </summary>
    public int LastVersion { get; set; }
}
