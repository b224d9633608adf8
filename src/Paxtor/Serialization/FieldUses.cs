using System.Collections.Concurrent;
using System.Reflection;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>
/// How the source code of a type uses a private field. The generator says it for programs whose code cannot be read.
/// </summary>
/// <param name="IsConstant">Whether the field always has a literal value.</param>
/// <param name="Views">The properties that return it.</param>
/// <param name="Readers">The other properties whose getter names it.</param>
internal sealed record FieldUses(bool IsConstant, string[] Views, string[] Readers)
{
    private static readonly ConcurrentDictionary<(Type, string), FieldUses> Known = new();

    public static void Add(Type type, string field, FieldUses uses) =>
        Known[(KeptTypes.Definition(type), field)] = uses;

    /// <summary>Returns null if the generator has not seen the source of the field.</summary>
    public static FieldUses? Of(FieldInfo field) =>
        Known.GetValueOrDefault((KeptTypes.Definition(field.DeclaringType!), field.Name));
}
