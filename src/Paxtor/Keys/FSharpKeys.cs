using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Paxtor;

/// <summary>
/// Reads the keys that <c>Key.from</c> makes of F# options, unions and lists. It finds their members by the names that
/// the F# compiler gives them, since this package does not refer to FSharp.Core.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A type whose members were trimmed is refused.")]
internal static class FSharpKeys
{
    private const string Option = "fsharp.option";
    private const string Union = "fsharp.union";

    /// <summary>Whether a key of the kind <see cref="KeyKind.Record"/> stands for an option or a union.</summary>
    public static bool IsOne(LockKey key) => KeyText.RecordName(key.Encoded) is Option or Union;

    public static bool IsList(Type type) => Is(type, "Microsoft.FSharp.Collections.FSharpList`1");

    public static object? MakeList(Type type, object?[] items)
    {
        if (type.GetMethod("get_Empty") is not { } empty || type.GetMethod("Cons") is not { } prepend)
            return null;
        return Enumerable.Reverse(items).Aggregate(empty.Invoke(null, null), (l, i) => prepend.Invoke(null, [i, l]));
    }

    public static bool TryRead(KeyDecoder decoder, LockKey key, Type type, out object? value)
    {
        value = null;
        if (key.Parts is not [.., var last] || KeyText.Parts(last.Encoded, KeyKind.List) is not { } fields)
            return decoder.Refuse(key, type);
        if (CaseOf(key, type, fields.Length) is not { } make)
            return decoder.Refuse(key, type, "the type has no such case");
        Type[] types = [.. make.GetParameters().Select(static p => p.ParameterType)];
        if (types.Length != fields.Length)
            return decoder.RefuseCount(key, type, fields.Length, types.Length);
        if (!decoder.TryReadAll(fields, types, out object?[] values))
            return false;
        value = make.Invoke(null, values);
        return true;
    }

    /// <summary>Finds the static method that creates the case in a key.</summary>
    private static MethodInfo? CaseOf(LockKey key, Type type, int fields)
    {
        string? name = (KeyText.RecordName(key.Encoded), key.Parts) switch
        {
            (Option, [_]) when Is(type, "Microsoft.FSharp.Core.FSharpOption`1") => fields == 0 ? "get_None" : "Some",
            (Option, [_]) when Is(type, "Microsoft.FSharp.Core.FSharpValueOption`1") => fields == 0
                ? "get_ValueNone"
                : "NewValueSome",
            (Union, [var union, var named, _])
                when type.GetCustomAttribute<PaxtorKeyAttribute>(inherit: false) is { } declared
                    && union == declared.Name
                    && KeyText.Scalar(named.Encoded) is string text => (fields == 0 ? "get_" : "New") + text,
            _ => null,
        };
        return Array.Find(type.GetMethods(BindingFlags.Public | BindingFlags.Static), m =>
            m.Name == name && m.ReturnType == type
        );
    }

    private static bool Is(Type type, string open) =>
        type.IsGenericType && type.GetGenericTypeDefinition().FullName == open;

    /// <summary>An option in a key. F# cannot give an internal type the public properties that a key needs.</summary>
    /// <param name="Items">The option's value, or an empty array for <c>None</c>.</param>
    [PaxtorKey(Option)]
    public sealed record OptionKey(object?[] Items);

    /// <summary>A union case in a key.</summary>
    /// <param name="Name">The name that the union declares.</param>
    /// <param name="Case">The name of the case.</param>
    /// <param name="Fields">The fields of the case.</param>
    [PaxtorKey(Union)]
    public sealed record UnionKey(string Name, string Case, object?[] Fields);
}
