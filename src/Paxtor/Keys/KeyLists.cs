using System.Collections;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Paxtor;

/// <summary>Creates the arrays and lists that keys are read as.</summary>
internal static class KeyLists
{
    /// <summary>Returns the item type of an array or a generic list. Null for other types.</summary>
    public static Type? ItemOf(Type type)
    {
        if (type.IsSZArray)
            return type.GetElementType();
        if (type.GenericTypeArguments is not [var item])
            return null;
        Type open = type.GetGenericTypeDefinition();
        bool isList =
            IsArrayInterface(open)
            || open == typeof(ArraySegment<>)
            || typeof(IList).IsAssignableFrom(type)
            || FSharpKeys.IsList(type);
        return isList ? item : null;
    }

    /// <summary>Creates a list of a type that <see cref="ItemOf"/> knows. Null if there is no way to.</summary>
    [DynamicDependency("#ctor(System.Collections.Generic.IEnumerable{`0})", typeof(List<>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ReadOnlyCollection<>))]
    [DynamicDependency(nameof(ImmutableArray<>.Empty), typeof(ImmutableArray<>))]
    [DynamicDependency("AddRange(System.Collections.Generic.IEnumerable{`0})", typeof(ImmutableArray<>))]
    [DynamicDependency(nameof(ImmutableList<>.Empty), typeof(ImmutableList<>))]
    [DynamicDependency(nameof(ImmutableList<>.AddRange), typeof(ImmutableList<>))]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Usual lists are kept; others are refused.")]
    public static object? Make(Type type, Type item, object?[] items)
    {
        if (FSharpKeys.IsList(type))
            return FSharpKeys.MakeList(type, items);
        if (MakeArray(type, item, items.Length) is not { } array)
            return null;
        for (int i = 0; i < items.Length; i++)
            array.SetValue(items[i], i);
        if (type.IsInstanceOfType(array))
            return array;

        bool TakesItems(MethodBase method) =>
            method.GetParameters() is [var only] && only.ParameterType.IsInstanceOfType(array);
        if (Array.Find(type.GetConstructors(), TakesItems) is { } constructor)
            return constructor.Invoke([array]);
        return type.GetField("Empty")?.GetValue(null) is { } empty
            ? Array.Find(type.GetMethods(), m => m.Name == "AddRange" && TakesItems(m))?.Invoke(empty, [array])
            : null;
    }

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "An array type without code is refused.")]
    private static Array? MakeArray(Type type, Type item, int length)
    {
        try
        {
            return type.IsSZArray
                ? Array.CreateInstanceFromArrayType(type, length)
                : Array.CreateInstance(item, length);
        }
        catch (NotSupportedException)
        {
            // With Native AOT, a program that uses no array of this value type cannot create one.
            return null;
        }
    }

    private static bool IsArrayInterface(Type open) =>
        open == typeof(IReadOnlyList<>)
        || open == typeof(IList<>)
        || open == typeof(IReadOnlyCollection<>)
        || open == typeof(ICollection<>)
        || open == typeof(IEnumerable<>);
}
