using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Paxtor.Foundation;

namespace Paxtor;

/// <summary>
/// Creates values of a type with <see cref="PaxtorKeyAttribute"/> from their keys: through the constructor that best
/// fits the properties, and the setters of the others. Properties with neither are computed.
/// </summary>
internal sealed class KeyRecordReader
{
    private static readonly WeakCache<Type, KeyRecordReader> Known = new();

    private readonly Type type;
    private readonly IReadOnlyList<PropertyInfo> properties;
    private readonly ConstructorInfo? constructor;

    /// <summary>The index of each constructor parameter's property; -1 for an optional one without.</summary>
    private readonly int[] passed = [];

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = KeyRecordType.IsKept)]
    private KeyRecordReader(Type type, IReadOnlyList<PropertyInfo> properties)
    {
        this.type = type;
        this.properties = properties;
        (constructor, int[]? bound) = type.GetConstructors(
                BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic
            )
            .Select(c => (Constructor: c, Bound: Bind(c)))
            .Where(static c => c.Bound is not null)
            .OrderByDescending(c => c.Bound!.Count(i => i >= 0 && IsSetOnlyByConstructor(properties[i])))
            .ThenByDescending(c => IsBoundByName(c.Constructor, c.Bound!))
            .ThenByDescending(static c => c.Bound!.Count(static i => i >= 0))
            .ThenByDescending(static c => c.Constructor.IsPublic)
            .FirstOrDefault();
        passed = bound ?? [];
    }

    /// <summary>Reads a key of the kind <see cref="KeyKind.Record"/>.</summary>
    public static bool TryRead(KeyDecoder decoder, LockKey key, Type type, out object? value)
    {
        value = null;
        string name = KeyText.RecordName(key.Encoded);
        bool IsNamed(Type t) => t.GetCustomAttribute<PaxtorKeyAttribute>(inherit: false)?.Name == name;
        Type? named = IsNamed(type)
            ? type
            : type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false)
                .Select(static d => d.DerivedType)
                .FirstOrDefault(IsNamed);
        if (named is null || named.IsAbstract)
            return decoder.Refuse(key, type);
        if (named.IsEnum)
            return (key.Parts is [var number] && (value = KeyScalars.ReadEnum(number, named)) is not null)
                || decoder.Refuse(key, named, "it is not a number that the enum can hold");
        try
        {
            return Known
                .GetOrAdd(named, static t => new KeyRecordReader(t, KeyRecordType.Find(t)!.Properties))
                .TryCreate(decoder, key, out value);
        }
        catch (ArgumentException e)
        {
            // The type cannot be a key, or a property of the new value is null.
            return decoder.Refuse(key, named, $"{char.ToLowerInvariant(e.Message[0])}{e.Message[1..].TrimEnd('.')}", e);
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2077", Justification = KeyRecordType.IsKept)]
    private bool TryCreate(KeyDecoder decoder, LockKey key, out object? value)
    {
        value = null;
        IReadOnlyList<LockKey> parts = key.Parts;
        if (parts.Count != properties.Count)
            return decoder.RefuseCount(key, type, parts.Count, properties.Count);
        if (constructor is null && !type.IsValueType)
            return decoder.Refuse(key, type, "the type has no constructor whose parameters match its properties");
        object?[] values = new object?[parts.Count];
        for (int i = 0; i < values.Length; i++)
        {
            bool isComputed = !properties[i].CanWrite && !passed.Contains(i);
            if (!isComputed && !decoder.TryRead(parts[i], properties[i].PropertyType, out values[i]))
                return false;
        }

        object made = constructor?.Invoke([.. passed.Select(i => i < 0 ? Type.Missing : values[i])])
            ?? RuntimeHelpers.GetUninitializedObject(type);
        for (int i = 0; i < values.Length; i++)
        {
            if (properties[i].CanWrite && !passed.Contains(i))
                properties[i].SetValue(made, values[i]);
        }

        // Otherwise an actor would take itself for the one of another key.
        LockKey back = LockKey.From(made);
        if (back != key)
            return decoder.Refuse(
                key,
                type,
                $"the value created from it has the key {KeyMismatch.Show(back)}; give each stored property a "
                    + "constructor parameter or a setter that keeps its value"
            );
        value = made;
        return true;
    }

    /// <summary>Finds the property of each parameter, by name or type. Null if a required one has none.</summary>
    private int[]? Bind(ConstructorInfo candidate)
    {
        ParameterInfo[] parameters = candidate.GetParameters();
        int[] bound = [.. parameters.Select(p => Find(p, i => IsNamedAlike(p, properties[i])))];
        for (int at = 0; at < bound.Length; at++)
        {
            if (bound[at] >= 0 || parameters[at].HasDefaultValue)
                continue;
            bound[at] = Find(parameters[at], i => !bound.Contains(i));
            if (bound[at] < 0)
                return null;
        }

        return bound;
    }

    /// <summary>Whether a constructor takes properties, and none of them is a guess by its type.</summary>
    private bool IsBoundByName(ConstructorInfo candidate, int[] bound) =>
        bound.Any(static i => i >= 0)
        && candidate.GetParameters().Zip(bound).All(p => p.Second < 0 || IsNamedAlike(p.First, properties[p.Second]));

    private int Find(ParameterInfo parameter, Func<int, bool> matches) =>
        Enumerable
            .Range(0, properties.Count)
            .FirstOrDefault(
                i => matches(i) && parameter.ParameterType.IsAssignableFrom(properties[i].PropertyType),
                -1
            );

    private static bool IsSetOnlyByConstructor(PropertyInfo property) =>
        !property.CanWrite && property.GetMethod!.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);

    private static bool IsNamedAlike(ParameterInfo parameter, PropertyInfo property) =>
        string.Equals(parameter.Name, property.Name, StringComparison.OrdinalIgnoreCase);
}
