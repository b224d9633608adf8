using System.Numerics;
using System.Reflection;
using Paxtor.Foundation;
using Paxtor.Trimming;

namespace Paxtor;

/// <summary>Writes values of a type with <see cref="PaxtorKeyAttribute"/>.</summary>
internal sealed class KeyRecordType
{
    /// <summary>Why reflection on such a type is safe in a trimmed program.</summary>
    public const string IsKept = "The source generator keeps the members of types with [PaxtorKey].";

    /// <summary>
    /// The instances by type; null for a type without the attribute. Never enumerated, so its order does not matter.
    /// </summary>
    private static readonly WeakCache<Type, KeyRecordType?> Known = new();

    private readonly string name;
    private readonly PropertyInfo[] properties = [];
    private readonly bool isEnum;

    private KeyRecordType(Type type, string name)
    {
        if (string.IsNullOrEmpty(name))
            throw new ArgumentException($"The name in [PaxtorKey] on {type} is empty.");
        this.name = name;
        isEnum = type.IsEnum;
        if (isEnum)
            return;
        // Without some of its properties, it would be another key than on other nodes.
        if (!KeptTypes.Has(type))
            throw new ArgumentException(
                $"The type {type} with [PaxtorKey(\"{name}\")] may have lost properties by trimming. Make it public or "
                    + "internal, in a C# project that references the package Paxtor."
            );
        properties = PropertiesOf(type);
        if (
            properties.Length == 0
            && KeptTypes.Members(type).GetFields(BindingFlags.NonPublic | BindingFlags.Instance).Length > 0
        )
            throw new ArgumentException(
                $"The type {type} with [PaxtorKey(\"{name}\")] has no public property, so all its values would be the "
                    + "same key. Make the distinguishing properties public (in F#, the record itself)."
            );
        if (KeptTypes.Members(type).GetFields(BindingFlags.Public | BindingFlags.Instance) is [var field, ..])
            throw new ArgumentException(
                $"The type {type} with [PaxtorKey(\"{name}\")] has the public field {field.Name}, which is not part of the key. Two values that differ only in it would be the same key. Make it a property."
            );
    }

    /// <summary>The properties, in the order of the key's parts.</summary>
    public IReadOnlyList<PropertyInfo> Properties => properties;

    public static KeyRecordType? Find(Type type) =>
        Known.GetOrAdd(type, static t =>
            t.GetCustomAttribute<PaxtorKeyAttribute>(inherit: false) is { } attribute
                ? new KeyRecordType(t, attribute.Name)
                : null
        );

    public void Write(ref KeyWriter writer, object value, int depth)
    {
        writer.Kind(KeyKind.Record);
        writer.Text(name);
        if (isEnum)
        {
            writer.Count(1);
            writer.Kind(KeyKind.Integer);
            writer.Integer(
                value.GetType().GetEnumUnderlyingType() == typeof(ulong)
                    ? (ulong)value
                    : new BigInteger(Convert.ToInt64(value))
            );
            return;
        }

        writer.Count(properties.Length);
        foreach (PropertyInfo property in properties)
        {
            object? part = property.GetValue(value);
            if (part is null)
                throw new ArgumentException(
                    $"The property {property.Name} of the key {name} is null. A key or a part of a key cannot be null."
                );
            KeyEncoder.Write(ref writer, part, depth + 1);
        }
    }

    /// <summary>
    /// Returns the properties in the order of declaration. Metadata has that order, but reflection does not promise it.
    /// So they are sorted by metadata token. Native AOT has no tokens, and keeps the order.
    /// </summary>
    private static PropertyInfo[] PropertiesOf(Type type)
    {
        List<PropertyInfo> found = [];
        Stack<Type> line = new();
        for (Type? t = type; t is not null && t != typeof(object) && t != typeof(ValueType); t = t.BaseType)
            line.Push(t);
        foreach (Type t in line)
        {
            found.AddRange(
                KeptTypes
                    .Members(t)
                    .GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
                    .Where(static p =>
                        p.GetMethod is { IsPublic: true } get
                        && p.GetIndexParameters().Length == 0
                        && get.GetBaseDefinition() == get
                    )
                    .OrderBy(static p => p.HasMetadataToken() ? p.MetadataToken : 0)
            );
        }

        return [.. found];
    }
}
