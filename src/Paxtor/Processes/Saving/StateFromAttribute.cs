namespace Paxtor;

/// <summary>
/// Migrates states that were saved as an older type. The annotated type needs a public static <c>From</c> method that
/// converts the old type.
/// </summary>
/// <example>
/// <code>
/// public sealed record CartState(ImmutableList&lt;string&gt; Items);
///
/// // The actor's class has [Process("cart.v1", StateVersion = 1)].
/// [StateFrom(typeof(CartState), LastVersion = 0)]
/// public sealed record CountedCartState(ImmutableDictionary&lt;string, int&gt; Counts)
/// {
///     public static CountedCartState From(CartState old) =&gt;
///         new(old.Items.CountBy(i =&gt; i).ToImmutableDictionary());
/// }
/// </code>
/// </example>
/// <param name="type">The old type, which can have this attribute too, to chain migrations.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class StateFromAttribute(Type type) : Attribute
{
    /// <summary>The old type.</summary>
    public Type Type { get; } = type;

    /// <summary>
    /// The last <see cref="ProcessAttribute.StateVersion"/> that saved the old type; the actor class needs a higher
    /// one. The default is 0.
    /// </summary>
    public int LastVersion { get; set; }
}
