using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>A field that is part of an object's value: not ignored, and no cache, lock or event.</summary>
/// <param name="Field">The field.</param>
/// <param name="Views">The properties whose getter returns the field and computes nothing.</param>
/// <param name="Readers">The other properties whose getter reads the field.</param>
internal sealed record DataField(FieldInfo Field, PropertyInfo[] Views, PropertyInfo[] Readers)
{
    public const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The name in the source code.</summary>
    public string Name => Views.Length > 0 ? Views[0].Name : SourceName(Field);

    /// <summary>Whether other code can read it as it is.</summary>
    public bool IsVisible => Field.IsPublic || Views.Any(static v => v.GetMethod!.IsPublic);

    /// <summary>Returns the fields of a type and its base types, without the internals of .NET's collections.</summary>
    /// <param name="type">The type.</param>
    /// <param name="isJson">Whether the serializer is the default one, for which only its own attribute counts.</param>
    public static DataField[] Of(Type type, bool isJson = true)
    {
        List<DataField> all = [];
        List<PropertyInfo> properties = [];
        for (Type? t = type; t is not null && !IsLibraryCollection(t); t = t.BaseType)
        {
            properties.AddRange(KeptTypes.Members(t).GetProperties(Declared).Where(IsReadable));
            all.AddRange(
                KeptTypes
                    .Members(t)
                    .GetFields(Declared)
                    .Where(f => !IsPlumbing(f) && !IsIgnored(f, isJson))
                    .Select(f => Describe(f, properties, p => IsIgnored(p, isJson)))
                    .OfType<DataField>()
            );
        }

        return [.. all];
    }

    /// <summary>Returns the field of an automatic property; null for another property.</summary>
    public static FieldInfo? BackingField(PropertyInfo property) =>
        KeptTypes.Members(property.DeclaringType!).GetField($"<{property.Name}>k__BackingField", Declared);

    /// <summary>Whether a type belongs to .NET or to the library of F#.</summary>
    public static bool IsLibrary(Type type) =>
        type.IsArray
        || $"{type.Namespace}." is var space
            && (
                space.StartsWith("System.", StringComparison.Ordinal)
                || space.StartsWith("Microsoft.FSharp.", StringComparison.Ordinal)
            );

    /// <summary>Whether a member is the field or one of its <see cref="Views"/>.</summary>
    public bool IsShownBy(ICustomAttributeProvider? member) =>
        member is MemberInfo known
        && (known.HasSameMetadataDefinitionAs(Field) || Views.Any(known.HasSameMetadataDefinitionAs));

    /// <summary>Whether a constructor sets the field, and whether from a parameter or another field.</summary>
    public (bool IsSet, bool IsComputed) In(ConstructorInfo? constructor)
    {
        List<Instruction> code = MethodCode.Of(constructor);
        int store = code.FindLastIndex(i => i.Stores(Field));
        if (store < 0)
            return default;
        int begin = code.FindLastIndex(store - 1, static i => i.EndsStatement) + 1;
        return (true, code[begin..store].Any(static i => i.Is("ldfld") || i.LoadsParameter));
    }

    /// <summary>Whether the constructor that reading calls sets the field from a parameter or another field.</summary>
    public bool IsComputedBy(ConstructorInfo? constructor) =>
        ProgramCode.IsDynamic
            ? In(constructor).IsComputed
            : constructor?.DeclaringType == Field.DeclaringType && FieldUses.Of(Field)?.IsComputed == true;

    /// <summary>Whether the field always has a literal value, which a newer program may change.</summary>
    public bool IsConstant() =>
        !ProgramCode.IsDynamic
            ? FieldUses.Of(Field)?.IsConstant == true
            : Field.IsInitOnly
                && Field
                    .DeclaringType!.GetConstructors(Declared)
                    .Where(static c => !c.IsDefined(typeof(CompilerGeneratedAttribute)))
                    .Select(MethodCode.Of)
                    .All(code =>
                        code.FindLastIndex(i => i.Stores(Field)) is > 0 and var store
                        && (code[store - 1].Is("ldc") || code[store - 1].Is("ldstr"))
                    );

    private static DataField? Describe(FieldInfo field, List<PropertyInfo> properties, Func<PropertyInfo, bool> ignored)
    {
        PropertyInfo? owner = properties.Find(p =>
            p.DeclaringType == field.DeclaringType && field.Name == $"<{p.Name}>k__BackingField"
        );
        if (owner is not null && ignored(owner))
            return null;
        // Records and other usual types need no look at their code.
        if (
            field.IsPublic
            || owner is not null
                && (
                    ProgramCode.IsDynamic
                        ? owner.GetMethod!.IsDefined(typeof(CompilerGeneratedAttribute))
                        : FieldUses.Of(field) is null
                )
        )
            return new DataField(field, owner is null ? [] : [owner], []);
        (PropertyInfo[] readers, PropertyInfo[] views) = ReadersOf(field, properties);
        PropertyInfo[] showing = views.Length > 0 ? views : [.. readers.Where(p => StandsFor(p, field))];
        return
            showing.Length > 0 && showing.All(ignored)
            || views.Length == 0 && ProgramCode.IsDynamic && LazyCache.Is(field)
            ? null
            : new DataField(field, [.. views.Where(p => !ignored(p))], [.. readers.Except(views)]);
    }

    /// <summary>Returns the properties that read a field, and those of them that return it.</summary>
    private static (PropertyInfo[] Readers, PropertyInfo[] Views) ReadersOf(
        FieldInfo field,
        List<PropertyInfo> properties
    )
    {
        if (!ProgramCode.IsDynamic)
        {
            FieldUses uses = FieldUses.Of(field) ?? new FieldUses(IsConstant: false, IsComputed: false, [], []);
            return (Named([.. uses.Views, .. uses.Readers]), Named(uses.Views));
        }

        PropertyInfo[] readers = [.. properties.Where(p => MethodCode.Of(p.GetMethod).Exists(i => i.Loads(field)))];
        return (readers, [.. readers.Where(p => MethodCode.Of(p.GetMethod).TrueForAll(i => Returns(i, field)))]);

        PropertyInfo[] Named(string[] names) => [.. properties.Where(p => Array.IndexOf(names, p.Name) >= 0)];
    }

    /// <summary>Whether a property that reads a field is its public side, and not a figure such as a count.</summary>
    public static bool StandsFor(PropertyInfo property, FieldInfo field) =>
        property.PropertyType == field.FieldType
        || CollectionType.Of(field.FieldType).Item is { } item && item == CollectionType.Of(property.PropertyType).Item
        || MethodCode.Of(property.SetMethod).Exists(i => i.Uses(field));

    /// <summary>
    /// Whether an instruction fits <c>return field;</c> or <c>return field.AsReadOnly();</c>, also in a debug build and
    /// with the counters that a coverage tool inserts.
    /// </summary>
    private static bool Returns(Instruction instruction, FieldInfo field) =>
        instruction.Member switch
        {
            MethodInfo method when instruction.Is("call") => method.IsStatic && method.ReturnType == typeof(void)
                || IsLibrary(method.DeclaringType!)
                    && (
                        method.Name is "AsReadOnly" or "AsEnumerable" or "ToArray" or "ToList"
                        || method.Name.StartsWith("ToImmutable", StringComparison.Ordinal)
                    ),
            ConstructorInfo wrapper => wrapper.DeclaringType!.Namespace == "System.Collections.ObjectModel",
            null => instruction.Code.Name is "nop" or "ldarg.0" or "box" or "castclass" or "br" or "br.s" or "ret"
                || instruction.Is("ldc.i4")
                || instruction.Is("ldloc")
                || instruction.Is("stloc"),
            _ => instruction.Loads(field),
        };

    private static bool IsReadable(PropertyInfo property) =>
        property.GetMethod is not null && property.GetIndexParameters().Length == 0;

    private static bool IsIgnored(MemberInfo member, bool isJson) =>
        member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
            is JsonIgnoreCondition.Always
                or JsonIgnoreCondition.WhenWriting
                or JsonIgnoreCondition.WhenReading
        || member.IsDefined(typeof(NonSerializedAttribute))
        || !isJson
            && member.CustomAttributes.Any(static a =>
                a.AttributeType.Name is "IgnoreDataMemberAttribute" or "IgnoreMemberAttribute"
                || a.AttributeType != typeof(JsonIgnoreAttribute)
                    && a.AttributeType.Name.EndsWith("IgnoreAttribute", StringComparison.Ordinal)
            );

    private static bool IsPlumbing(FieldInfo field)
    {
        Type type = field.FieldType;
        return type.IsPointer
            || type.IsFunctionPointer
            || type == typeof(object)
                && field is { IsInitOnly: true, IsPrivate: true }
                && !field.DeclaringType!.IsGenericType
                && !field.Name.StartsWith('<')
            || typeof(Delegate).IsAssignableFrom(type)
            || typeof(Microsoft.Extensions.Logging.ILogger).IsAssignableFrom(type)
            || type.Namespace?.StartsWith("System.Threading", StringComparison.Ordinal) == true
            || type.Namespace == "System" && type.Name is "Lazy`1" or "WeakReference" or "WeakReference`1";
    }

    private static bool IsLibraryCollection(Type type) => IsLibrary(type) && typeof(IEnumerable).IsAssignableFrom(type);

    // The compilers name fields "<Total>k__BackingField", "<total>P" and "Total@".
    private static string SourceName(FieldInfo field) => field.Name.TrimStart('<').Split('>', '@')[0];
}
