using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using Paxtor.Foundation;
using Paxtor.Serialization;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Estimates the memory of a value where <see cref="MessageSize"/> cannot emit code. It boxes structs, and samples the
/// first items of .NET's collections, whose fields may be trimmed.
/// </summary>
internal struct ReflectedSize
{
    private const int HeaderBytes = 24;
    private const int MaxObjects = 1024;
    private const int MaxSamples = 16;
    private const int MaxDepth = 16;
    private const int LargeBytes = 4096;

    private static readonly WeakCache<Type, Shape> Shapes = new();

    private int visited;

    /// <summary>The items of a list often share one large object, which must not count for each of them.</summary>
    private object? lastLarge;

    /// <summary>Returns the bytes that a value refers to.</summary>
    public static double Of(object? value) => default(ReflectedSize).Referenced(value, 0);

    private static Shape ShapeOf(Type type)
    {
        Type? item =
            typeof(ICollection).IsAssignableFrom(type) || type.Name == "HashSet`1"
                ? CollectionType.Of(type).Item
                : null;
        FieldInfo[] fields = [.. FieldsOf(type)];
        return new Shape(
            type.IsValueType ? 0 : HeaderBytes + fields.Sum(static f => RuntimeHelpers.SizeOf(f.FieldType.TypeHandle)),
            [.. fields.Where(static f => !IsPlain(f.FieldType))],
            DataField.IsLibrary(type) ? item : null
        );
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null
        || MessageSize.IsOpaque(type)
        || DataField.IsLibrary(type) && type.IsAssignableTo(typeof(IEnumerable))
            ? []
            : KeptTypes.Members(type).GetFields(DataField.Declared).Concat(FieldsOf(type.BaseType));

    private static bool IsPlain(Type type) =>
        type.IsPrimitive
        || type.IsEnum
        || type.IsPointer
        || type.IsFunctionPointer
        || type == typeof(CancellationToken);

    private double Referenced(object? value, int depth)
    {
        if (value is null || ReferenceEquals(value, lastLarge))
            return 0;
        double bytes = value switch
        {
            string text => HeaderBytes + (2.0 * text.Length),
            ReadOnlyMemory<byte> memory => memory.Length,
            Memory<byte> memory => memory.Length,
            _ => depth < MaxDepth && visited++ < MaxObjects ? Parts(value, depth + 1) : 0,
        };
        if (bytes >= LargeBytes)
            lastLarge = value;
        return bytes;
    }

    private double Parts(object value, int depth)
    {
        Shape shape = Shapes.GetOrAdd(value.GetType(), ShapeOf);
        double bytes = shape.Bytes;
        foreach (FieldInfo field in shape.Fields)
            bytes += Referenced(field.GetValue(value), depth);
        try
        {
            if (value is JsonElement { ValueKind: not JsonValueKind.Undefined } json)
                bytes += JsonMarshal.GetRawUtf8Value(json).Length;
            else if (shape.Item is { } item)
                bytes += Items((IEnumerable)value, item, depth);
        }
        catch (InvalidOperationException)
        {
            // A disposed document, a default ImmutableArray, or a collection that changes. The handler meets the same.
        }

        return bytes;
    }

    private double Items(IEnumerable items, Type item, int depth)
    {
        int count = (items as ICollection)?.Count ?? items.Cast<object?>().Count();
        double sampled = 0;
        int taken = 0;
        foreach (object? one in IsPlain(item) ? Array.Empty<object>() : items)
        {
            sampled += Referenced(one, depth);
            if (++taken == MaxSamples || visited >= MaxObjects)
                break;
        }

        return count * (RuntimeHelpers.SizeOf(item.TypeHandle) + (sampled / Math.Max(1, taken)));
    }

    /// <param name="Bytes">The size of the object itself; 0 for a struct, which its holder counts.</param>
    /// <param name="Fields">The fields that may refer to more.</param>
    /// <param name="Item">The items, if it is a collection of .NET.</param>
    private sealed record Shape(int Bytes, FieldInfo[] Fields, Type? Item);
}
