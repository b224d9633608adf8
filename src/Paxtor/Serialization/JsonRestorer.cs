using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>
/// Makes System.Text.Json read back what it writes anyway: properties with a private setter or a private field behind
/// them, the order of stacks, and the comparer that an initializer sets. It never changes what is written.
/// </summary>
internal static class JsonRestorer
{
    public static void Modify(JsonTypeInfo info)
    {
        if (info.Kind == JsonTypeInfoKind.Object)
        {
            DataField[] fields = DataField.Of(info.Type);
            if (!DataField.IsLibrary(info.Type))
            {
                foreach (JsonPropertyInfo property in info.Properties)
                {
                    Restore(info, property, Array.Find(fields, f => f.IsShownBy(property.AttributeProvider)));
                    KeepConverting(info, property);
                    if (!ProgramCode.IsDynamic)
                        RefuseUnknownView(info, property, fields);
                }
            }

            Doubt.Watch(info, fields);
        }
        else if (info.Kind != JsonTypeInfoKind.None)
        {
            if (IsStack(info.Type))
                info.OnDeserialized = CollectionBuilder.For(info.ElementType!).Turn + info.OnDeserialized;
            Doubt.Watch(info);
        }
    }

    /// <summary>Whether a property is written and read.</summary>
    public static bool IsCarried(JsonTypeInfo info, JsonPropertyInfo property) =>
        property.Get is not null
        && (property.Set is not null || property.AssociatedParameter is not null || IsPopulated(info, property));

    private static void Restore(JsonTypeInfo info, JsonPropertyInfo property, DataField? field)
    {
        if (
            property.Get is null
            || property.AssociatedParameter is not null
            || property.IsExtensionData
            || IsPopulated(info, property)
        )
            return;
        // With a setter, this option would begin to write the property.
        if (property.Set is null && !info.Options.IgnoreReadOnlyProperties && IsReadable(property))
            property.Set = PrivateSetter(property, field) ?? FieldSetter(info, property, field);
        if (property.Set is { } set && field is not null && CollectionType.Of(field.Field.FieldType).IsKeyed)
            property.Set = (owner, value) => set(owner, WithComparer(value, field.Field.GetValue(owner), property));
    }

    /// <summary>Reading would skip such a property without an error, where other nodes restore its field.</summary>
    private static void RefuseUnknownView(JsonTypeInfo info, JsonPropertyInfo property, DataField[] fields)
    {
        if (
            property is { Get: not null, AttributeProvider: PropertyInfo member }
            && !IsCarried(info, property)
            && Array.Find(fields, f =>
                f is { Field.IsPublic: false, Views: [] }
                && FieldUses.Of(f.Field) is null
                && DataField.StandsFor(member, f.Field)
            )
                is { } field
        )
            throw new NotSupportedException(
                $"{Difference.NameOf(info.Type)}.{member.Name} may show the field {field.Name}, which a trimmed, "
                    + "Native AOT or file-based app cannot tell for a type of another project. Add a setter or a "
                    + "constructor parameter, or mark the field with [JsonIgnore]."
            );
    }

    /// <summary>Honors how a class treats a stack, or a collection of <see cref="CollectionConverter"/>.</summary>
    private static void KeepConverting(JsonTypeInfo info, JsonPropertyInfo property)
    {
        Type type = property.PropertyType;
        bool isStack =
            type.Name is "Stack`1" or "ConcurrentStack`1" or "ImmutableStack`1" or "IImmutableStack`1"
            && DataField.IsLibrary(type);
        if (
            !isStack && !CollectionConverter.Handles(type)
            || property.CustomConverter is not null
            || IsPopulated(info, property)
        )
            return;
        if (
            info.Options.ReferenceHandler is not null
            || info.Options.Converters.Any(c => c is not CollectionConverter && c.CanConvert(type))
        )
            return;
        bool reverses = isStack && TurnsStack(info, property);
        JsonNumberHandling? numbers = property.NumberHandling ?? info.NumberHandling;
        if (!reverses && (numbers is null || !CollectionConverter.Handles(type)))
            return;
        property.NumberHandling = null;
        property.CustomConverter = new CollectionConverter(numbers, reverses);
    }

    /// <summary>Whether a class reverses a stack while it is read, as <c>Items = new(items)</c> does.</summary>
    private static bool TurnsStack(JsonTypeInfo info, JsonPropertyInfo property)
    {
        if (!ProgramCode.IsDynamic)
            return FieldUses.TurnsStack(info.Type, property.AttributeProvider as MemberInfo)
                ?? (
                    MayTurnStack(info, property)
                        ? throw new NotSupportedException(
                            $"{Difference.NameOf(info.Type)} may reverse the stack {property.Name} while it is read, "
                                + "which a trimmed, Native AOT or file-based app cannot tell for a type of another "
                                + "project. Use a record class, or an auto-property with a setter."
                        )
                        : false
                );
        MethodBase?[] reading =
        [
            property.AssociatedParameter is null
                ? (property.AttributeProvider as PropertyInfo)?.SetMethod
                : info.ConstructorAttributeProvider as ConstructorInfo,
            typeof(IJsonOnDeserialized).IsAssignableFrom(info.Type)
                ? info.Type.GetInterfaceMap(typeof(IJsonOnDeserialized)).TargetMethods[0]
                : null,
        ];
        MethodBase[] calls = [.. reading.SelectMany(MethodCode.Of).Select(static i => i.Member).OfType<MethodBase>()];
        return !calls.Any(static m => m.Name == "Reverse")
            && calls.Any(static m =>
                m.DeclaringType!.Name.Contains("Stack", StringComparison.Ordinal)
                && m.GetParameters() is [{ ParameterType.Name: "IEnumerable`1" }]
            );
    }

    private static bool MayTurnStack(JsonTypeInfo info, JsonPropertyInfo property) =>
        typeof(IJsonOnDeserialized).IsAssignableFrom(info.Type)
        || (
            property.AssociatedParameter is { IsMemberInitializer: false }
                ? KeptTypes.Members(info.Type).GetProperty("EqualityContract", DataField.Declared) is null
                : property.AttributeProvider is PropertyInfo { SetMethod: not null } member
                    && DataField.BackingField(member) is null
        );

    private static Action<object, object?>? PrivateSetter(JsonPropertyInfo property, DataField? field)
    {
        if (property.AttributeProvider is not PropertyInfo { SetMethod: { } setter })
            return null;
        // A setter may count its calls, or allow only some changes. The value has passed it before.
        return field?.Field.FieldType == property.PropertyType ? field.Field.SetValue : JsonMetadata.Setter(setter);
    }

    private static Action<object, object?>? FieldSetter(JsonTypeInfo info, JsonPropertyInfo property, DataField? field)
    {
        // An automatic property without a setter is refused when the node starts: see JsonTypeCheck.
        if (
            field is not { Field: { IsPublic: false } target }
            || target.Name.EndsWith("k__BackingField", StringComparison.Ordinal)
            || field.IsConstant()
            || info.Properties.Any(p => field.IsShownBy(p.AttributeProvider) && IsCarried(info, p) && !IsFurtherView(p))
            || target.IsInitOnly && field.IsComputedBy(info.ConstructorAttributeProvider as ConstructorInfo)
        )
            return null;
        if (target.FieldType == property.PropertyType)
            return target.SetValue;
        CollectionType collection = CollectionType.Of(target.FieldType);
        if (!collection.CanBuild || collection.Item != CollectionType.Of(property.PropertyType).Item)
            return null;
        return (owner, value) =>
            target.SetValue(
                owner,
                value is null || target.FieldType.IsInstanceOfType(value) ? value : collection.Build(value)
            );

        // Each view restores the field, since a state may be older than one of them. But a set loses order.
        bool IsFurtherView(JsonPropertyInfo first) =>
            first is { AssociatedParameter: null, AttributeProvider: PropertyInfo { SetMethod: null } }
            && CollectionType.Of(property.PropertyType).IsKeyed == CollectionType.Of(target.FieldType).IsKeyed
            && !MethodCode.Of((property.AttributeProvider as PropertyInfo)?.GetMethod).Exists(MakesSet);

        static bool MakesSet(Instruction i) =>
            i is { Member: MethodInfo { Name: not "AsReadOnly" } call } && CollectionType.Of(call.ReturnType).IsKeyed;
    }

    /// <summary>Gives a set or dictionary that was read the comparer of the one that it replaces.</summary>
    private static object? WithComparer(object? value, object? initial, JsonPropertyInfo property)
    {
        if (
            value is null
            || CollectionType.OrderOf(initial) is not { } order
            || order is { IsDefault: true, IsSorted: false }
            || order.IsLike(CollectionType.OrderOf(value))
            || CollectionType.Of(initial!.GetType()) is not { CanBuild: true } type
            || type.Item != CollectionType.Of(value.GetType()).Item
        )
            return value;
        object built = type.Build(value, order.Comparer);
        bool fits =
            property.PropertyType.IsInstanceOfType(built)
            || property.AttributeProvider is PropertyInfo { SetMethod: null };
        // A state that was saved without the comparer may have keys that it would merge.
        return fits && Count(built) == Count(value) ? built : value;
    }

    private static int Count(object collection) => ((IEnumerable)collection).Cast<object>().Count();

    /// <summary>Whether reading adds to the initial value of a property.</summary>
    public static bool IsPopulated(JsonTypeInfo info, JsonPropertyInfo property) =>
        property.ObjectCreationHandling is { } own
            ? own == JsonObjectCreationHandling.Populate
            : (info.PreferredPropertyObjectCreationHandling ?? info.Options.PreferredObjectCreationHandling)
                == JsonObjectCreationHandling.Populate
                && !property.PropertyType.IsValueType
                && property.PropertyType != typeof(string);

    /// <summary>Whether reading the property cannot fail where skipping it has worked.</summary>
    private static bool IsReadable(JsonPropertyInfo property)
    {
        Type type = property.PropertyType;
        if (
            property.CustomConverter is { } converter
            && converter.GetType().Assembly != typeof(JsonSerializer).Assembly
        )
            return false;
        if (CollectionConverter.Handles(type))
            return property.Options.ReferenceHandler is null;
        return type == typeof(string)
            || CollectionType.Of(type) is not { Item: { } item } collection
            || collection.CanBuild
            || KeptTypes.Members(type).GetConstructor(Type.EmptyTypes) is not null
                && Array.Exists(KeptTypes.Members(type).GetInterfaces(), i =>
                    KeptTypes.Definition(i) == typeof(ICollection<>) && i.GenericTypeArguments[0] == item
                );
    }

    private static bool IsStack(Type? type) =>
        type is not null
        && (
            KeptTypes.Definition(type) is var open && (open == typeof(Stack<>) || open == typeof(ConcurrentStack<>))
            || IsStack(type.BaseType)
        );
}
