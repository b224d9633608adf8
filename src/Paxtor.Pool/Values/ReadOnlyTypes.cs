using System.Collections.Concurrent;
using System.ComponentModel;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Paxtor.Pool.Values;

/// <summary>
/// Finds the types whose objects jobs cannot change. All jobs of a member can use one object of such a type. Types and
/// parameters with <see cref="ImmutableObjectAttribute"/> count as well.
/// </summary>
internal static class ReadOnlyTypes
{
    private static readonly ConcurrentDictionary<(Type Type, bool TakesViews), bool> Known = new();

    private static readonly Type[] Views =
    [
        typeof(IReadOnlyDictionary<,>),
        typeof(IReadOnlyList<>),
        typeof(IReadOnlyCollection<>),
        typeof(IReadOnlySet<>),
        typeof(ReadOnlyMemory<>),
    ];

    public static bool Contains(ParameterInfo parameter) => IsMarked(parameter) || Contains(parameter.ParameterType);

    public static bool Contains(Type type) => Find(type, takesViews: true);

    /// <summary>Whether the caller cannot change it either, as it can the list behind a read-only view.</summary>
    public static bool NeverChanges(Type type) => Find(type, takesViews: false);

    private static bool Find(Type type, bool takesViews) =>
        Known.GetOrAdd((type, takesViews), static key => Find(key.Type, key.TakesViews, []));

    private static bool Find(Type type, bool takesViews, HashSet<Type> above)
    {
        // A type that contains itself depends on its other members only.
        if (type.IsPrimitive || type.IsEnum || type == typeof(string) || IsMarked(type) || !above.Add(type))
            return true;
        bool isView = type.IsGenericType && Array.IndexOf(Views, type.GetGenericTypeDefinition()) >= 0;
        if (isView && !takesViews)
            return false;
        if (isView || type.IsGenericType && IsImmutable(type))
            return type.GetGenericArguments().All(a => Find(a, takesViews, above));
        // An object of a derived type may have members that change.
        if (
            type.IsArray
            || type.IsAbstract
            || type == typeof(object)
            || type.IsDefined(typeof(JsonDerivedTypeAttribute))
        )
            return false;
        for (Type? part = type; part is not null && part != typeof(object); part = part.BaseType)
        {
            foreach (
                FieldInfo field in part.GetFields(
                    BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly
                )
            )
            {
                // A job gets a copy of a struct.
                if (!(field.IsInitOnly || type.IsValueType) || !Find(field.FieldType, takesViews, above))
                    return false;
            }
        }

        return true;
    }

    private static bool IsMarked(ICustomAttributeProvider declaration) =>
        declaration.GetCustomAttributes(typeof(ImmutableObjectAttribute), inherit: false)
            is [ImmutableObjectAttribute { Immutable: true }];

    private static bool IsImmutable(Type type) =>
        type.Namespace
            is "System.Collections.Immutable"
                or "System.Collections.Frozen"
                or "Microsoft.FSharp.Collections"
        && !type.Name.StartsWith("Builder", StringComparison.Ordinal);
}
