using System.Collections.Concurrent;
using System.Reflection;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>
/// How the source code of a type uses a private field. The generator says it for programs whose code cannot be read.
/// </summary>
/// <param name="IsConstant">Whether the field always has a literal value.</param>
/// <param name="IsComputed">Whether the constructor of its type sets it from a parameter or another field.</param>
/// <param name="Views">The properties that return it.</param>
/// <param name="Readers">The other properties whose getter names it.</param>
internal sealed record FieldUses(bool IsConstant, bool IsComputed, string[] Views, string[] Readers)
{
    private static readonly ConcurrentDictionary<(Type, string), FieldUses> Known = new();
    private static readonly ConcurrentDictionary<(Type, string), bool> Stacks = new();

    /// <summary>Adds to what is known, since derived classes can read a field too.</summary>
    public static void Add(Type type, string field, FieldUses uses) =>
        Known.AddOrUpdate(
            (KeptTypes.Definition(type), field),
            static (_, added) => added,
            static (_, known, added) =>
                new(
                    known.IsConstant || added.IsConstant,
                    known.IsComputed || added.IsComputed,
                    [.. known.Views, .. added.Views],
                    [.. known.Readers, .. added.Readers]
                ),
            uses
        );

    /// <summary>Returns null if the generator has not seen the source of the field.</summary>
    public static FieldUses? Of(FieldInfo field) =>
        Known.GetValueOrDefault((KeptTypes.Definition(field.DeclaringType!), field.Name));

    public static void AddStack(Type type, string member, bool isTurned) =>
        Stacks[(KeptTypes.Definition(type), member)] = isTurned;

    /// <summary>Whether a type reverses a stack while it is read. Null if its source is unknown.</summary>
    public static bool? TurnsStack(Type type, MemberInfo? member) =>
        Stacks.TryGetValue((KeptTypes.Definition(type), member?.Name ?? ""), out bool isTurned) ? isTurned : null;
}
