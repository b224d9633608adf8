using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Serialization;

/// <summary>
/// Decides where a property is written that is never read, such as <c>IsEmpty => Count == 0</c>. States and dictionary
/// keys omit it. Messages have it, since the receiver's version of the type may read it. Thread-safe.
/// </summary>
internal sealed class ComputedProperties(JsonSerializerOptions options)
{
    /// <summary>Passes from a getter to <c>ShouldSerialize</c>, which the serializer calls right after it.</summary>
    [ThreadStatic]
    private static bool hasValue;

    private readonly ConcurrentDictionary<Type, ImmutableHashSet<(Type, string)>> byRoot = new();

    /// <summary>The types and JSON names that this thread omits.</summary>
    [field: ThreadStatic]
    public static ImmutableHashSet<(Type, string)>? Omitted { get; set; }

    /// <summary>Whether the type of a property can be written at all, for those that have been checked.</summary>
    public ConcurrentDictionary<(Type, string), bool> Writable { get; } = new();

    public static bool Is(JsonTypeInfo info, JsonPropertyInfo property) =>
        property is { Get: not null, IsExtensionData: false, AttributeProvider: PropertyInfo member }
        && !JsonRestorer.IsCarried(info, property)
        && !DataField.IsLibrary(info.Type)
        && DataField.BackingField(member) is null;

    public void Modify(JsonTypeInfo info)
    {
        foreach (JsonPropertyInfo property in info.Properties.Where(p => Is(info, p)))
        {
            (Type type, (Type, string) name) = (property.PropertyType, (info.Type, property.Name));
            (Func<object, object?> get, var decides) = (property.Get!, property.ShouldSerialize);
            bool isCollection = type != typeof(string) && typeof(IEnumerable).IsAssignableFrom(type);
            // ShouldSerialize overrides this option and DefaultIgnoreCondition.
            if (options.IgnoreReadOnlyProperties && !isCollection && decides is null)
                continue;
            object? none = type.IsValueType && type.Name != "Nullable`1" ? ValueComparer.DefaultOf(type) : null;
            property.Get = owner =>
            {
                object? value = null;
                bool isWanted = Omitted?.Contains(name) != true && Writable.GetValueOrDefault(name, true);
                hasValue = isWanted && TryGet(get, owner, isCollection, out value);
                return value ?? none;
            };
            property.ShouldSerialize = (owner, value) =>
                hasValue && (decides?.Invoke(owner, value) ?? !IsLeftOut(options, value, type));
        }
    }

    /// <summary>Whether <c>DefaultIgnoreCondition</c> omits the value of a property of that type.</summary>
    private static bool IsLeftOut(JsonSerializerOptions options, object? value, Type type) =>
        value is null
            ? options.DefaultIgnoreCondition != JsonIgnoreCondition.Never
            : options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
                && value is ValueType
                && value.GetType() == type
                && value.Equals(ValueComparer.DefaultOf(type));

    /// <summary>Returns those that a state or key of a type omits.</summary>
    public ImmutableHashSet<(Type, string)> In(Type root) => byRoot.GetOrAdd(root, static (t, c) => c.Find(t), this);

    private static bool TryGet(Func<object, object?> get, object owner, bool isCollection, out object? value)
    {
        try
        {
            value = get(owner);
            // A query throws only while it runs, and so does a default ImmutableArray.
            if (isCollection && value is not null && (value is ValueType || CollectionType.Of(value.GetType()).IsLazy))
                _ = ((IEnumerable)value).Cast<object>().Count(static _ => true);
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // Such as the average of no items. It throws again for whoever reads it from the copy.
            value = null;
            return false;
        }
    }

    // A converter may read one, as in override string Kind => "circle", so the types that it writes keep theirs.
    private ImmutableHashSet<(Type, string)> Find(Type root)
    {
        (HashSet<Type> seen, HashSet<Type> converted, List<(Type Type, string)> found) = ([], [], []);
        Walk(root);
        converted.UnionWith([.. converted.SelectMany(c => DataField.Of(c)).Select(static f => f.Field.FieldType)]);
        return [.. found.Where(f => !converted.Any(c => (CollectionType.Of(c).Item ?? c).IsAssignableFrom(f.Type)))];

        void Walk(Type? type)
        {
            if (type is null || !seen.Add(type) || !options.TryGetTypeInfo(type, out JsonTypeInfo? info))
                return;
            if (UnionConverter.CasesOf(type, options) is { } cases)
                Array.ForEach([.. cases], Walk);
            else if (info.Kind == JsonTypeInfoKind.None && DataField.IsLibrary(type))
                Array.ForEach(type.GenericTypeArguments, Walk);
            else if (info.Kind == JsonTypeInfoKind.None)
                converted.Add(type);
            Walk(info.ElementType);
            foreach (JsonDerivedType derived in info.PolymorphismOptions?.DerivedTypes ?? [])
                Walk(derived.DerivedType);
            foreach (JsonPropertyInfo property in info.Properties.Where(static p => p.Get is not null))
            {
                if (!Is(info, property) && property.CustomConverter is not null)
                    converted.Add(property.PropertyType);
                else if (!Is(info, property))
                    Walk(property.PropertyType);
                else if (!property.AttributeProvider!.IsDefined(typeof(JsonIncludeAttribute), inherit: true))
                    found.Add((type, property.Name));
            }
        }
    }
}
