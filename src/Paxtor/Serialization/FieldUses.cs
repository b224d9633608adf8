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

    /// <summary>Adds to what is known, since derived classes can read a field too.</summary>
    public static void Add(Type type, string field, FieldUses uses) =>
        Known.AddOrUpdate(
            (KeptTypes.Definition(type), field),
            static (_, added) => added,
            static (_, known, added) =>
                new(known.IsConstant || added.IsConstant, [.. known.Views, .. added.Views], [.. known.Readers, .. added.Readers]),
            uses
        );

    /// <summary>Returns null if the generator has not seen the source of the field.</summary>
    public static FieldUses? Of(FieldInfo field) =>
        Known.GetValueOrDefault((KeptTypes.Definition(field.DeclaringType!), field.Name));
}
