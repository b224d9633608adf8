using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using Paxtor.Foundation;
using Paxtor.Serialization;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Estimates the memory that a message within the node keeps alive. Its arguments are passed by reference, so there are
/// no serialized bytes to count.
/// </summary>
/// <remarks>
/// Strings and arrays of plain values count exactly. The time is bounded: long collections are sampled, and at most
/// <see cref="MaxObjects"/> objects are visited. Objects, structs, byte slices and lists are read without allocating.
/// Other collections need an enumerator, and items that are structs with references are boxed.
/// </remarks>
internal struct MessageSize
{
    /// <summary>The bytes of a message without its arguments.</summary>
    private const int Overhead = 64;

    private const int HeaderBytes = 24;
    private const int MaxObjects = 1024;
    private const int MaxSamples = 64;
    private const int MaxDepth = 16;
    private const int LargeBytes = 4096;

    /// <summary>Weak, so that assemblies can be unloaded.</summary>
    private static readonly WeakCache<Type, Shape> Shapes = new();

    /// <summary>Types whose objects lead to the whole program, not to data of the message.</summary>
    private static readonly Type[] Opaque =
    [
        typeof(Delegate),
        typeof(MemberInfo),
        typeof(Task),
        typeof(CancellationToken),
        typeof(IServiceProvider),
        typeof(IProcessRegistry),
        typeof(IActorReference),
        typeof(JsonSerializerOptions),
    ];

    private int visited;
    private int depth;

    /// <summary>The first <see cref="depth"/> are being visited. A reference to one of them is a cycle.</summary>
    private InlineArray16<object?> ancestors;

    /// <summary>The items of a list often share one large object, which must not count for each of them.</summary>
    private object? lastLarge;

    /// <summary>Returns the bytes of a message with these arguments.</summary>
    public static int Of<T>(in T arguments)
        where T : struct =>
        Overhead
        + Unsafe.SizeOf<T>()
        + (RuntimeHelpers.IsReferenceOrContainsReferences<T>() ? Box<T>.Measure(arguments) : 0);

    /// <summary>Returns the bytes of an item of a stream.</summary>
    [DynamicDependency("Item1", typeof(ValueTuple<>))]
    public static int OfItem<T>(in T item) => Of(new ValueTuple<T>(item));

    /// <summary>Returns the bytes of a message from another node. It visits nothing: it runs on the loop.</summary>
    /// <param name="unread">The bytes of its arguments, if they are not read yet. Short ones are read at once.</param>
    public static int OfReceived<T>(int? unread) =>
        Overhead
        + Unsafe.SizeOf<T>()
        + (unread ?? (RuntimeHelpers.IsReferenceOrContainsReferences<T>() ? LoopDecodableTypes.MostBytes : 0));

    /// <param name="value">The object.</param>
    /// <param name="isInline">Whether it is the boxed copy of a struct whose own bytes its holder has counted.</param>
    private double OfObject(object? value, bool isInline)
    {
        if (value is null || ReferenceEquals(value, lastLarge))
            return 0;
        double bytes = value switch
        {
            string text => HeaderBytes + (2.0 * text.Length),
            byte[] array => HeaderBytes + (double)array.Length,
            JsonElement json => OfJson(json),
            _ => depth < MaxDepth && visited < MaxObjects ? Visit(value, isInline) : 0,
        };
        if (bytes >= LargeBytes)
            lastLarge = value;
        return bytes;
    }

    private double Visit(object value, bool isInline)
    {
        for (int i = 0; i < depth; i++)
        {
            if (ReferenceEquals(ancestors[i], value))
                return 0;
        }

        Shape shape = Shapes.GetOrAdd(value.GetType(), ShapeOf);
        visited++;
        ancestors[depth++] = value;
        double parts = shape.Items is { } items ? OfItems(value, items) : OfFields(value, shape.Parts);
        depth--;
        return isInline ? parts : parts + shape.Bytes;
    }

    private double OfFields(object owner, Part[] parts)
    {
        double bytes = 0;
        foreach (Part part in parts)
            bytes += part.Direct is { } field
                ? OfObject(field.GetValue(owner), isInline: false)
                : OfNested(owner, part);
        return bytes;
    }

    /// <summary>Takes several times as long as <c>GetValue</c>, which would box each struct on the path.</summary>
    private double OfNested(object owner, Part part)
    {
        TypedReference field = TypedReference.MakeTypedReference(owner, part.Path);
        return part.Type == typeof(ReadOnlyMemory<byte>) ? __refvalue(field, ReadOnlyMemory<byte>).Length
            : part.Type == typeof(Memory<byte>) ? __refvalue(field, Memory<byte>).Length
            : part.Type == typeof(ArraySegment<byte>) ? __refvalue(field, ArraySegment<byte>).Count
            : part.Type == typeof(JsonElement) ? OfJson(__refvalue(field, JsonElement))
            : OfObject(TypedReference.ToObject(field), part.Type.IsValueType);
    }

    private double OfItems(object collection, ItemShape item)
    {
        (int count, int taken, double sampled) = (0, 0, 0);
        try
        {
            count = (collection as ICollection)?.Count ?? (int)item.Count!.GetValue(collection)!;
            int samples = item.HasReferences && collection is IEnumerable ? Math.Min(count, MaxSamples) : 0;
            IList? list = collection is Array { Rank: > 1 } ? null : collection as IList;
            IEnumerator? rest = list is null && samples > 0 ? ((IEnumerable)collection).GetEnumerator() : null;
            using IDisposable? pooled = rest as IDisposable;
            for (; taken < samples && (taken == 0 || visited < MaxObjects) && rest?.MoveNext() != false; taken++)
            {
                object? sample = list is null ? rest!.Current : list[(int)((long)taken * count / samples)];
                sampled += OfObject(sample, item.IsStruct);
            }
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A default ImmutableArray, or a collection that another thread changes, which can throw anything. The
            // handler meets the same if it reads the collection, so the estimate makes do with the samples so far.
        }

        return count * (item.Bytes + (sampled / Math.Max(1, taken)));
    }

    private static double OfJson(JsonElement json)
    {
        try
        {
            return json.ValueKind == JsonValueKind.Undefined ? 0 : JsonMarshal.GetRawUtf8Value(json).Length;
        }
        catch (ObjectDisposedException)
        {
            // Its document has returned its memory. The handler gets this exception if it reads the element.
            return 0;
        }
    }

    [DynamicDependency("Length", typeof(Memory<>))]
    [DynamicDependency("Length", typeof(ReadOnlyMemory<>))]
    [DynamicDependency("Count", typeof(ArraySegment<>))]
    [DynamicDependency("Count", typeof(HashSet<>))]
    private static Shape ShapeOf(Type type)
    {
        int bytes = HeaderBytes + FieldsOf(type).Sum(static f => RuntimeHelpers.SizeOf(f.FieldType.TypeHandle));
        if (ItemOf(type) is not { } item)
            return new Shape(bytes, [.. FieldsOf(type).SelectMany(static f => PartsOf(f.FieldType, [f]))], null);
        bool hasNodes = !type.IsArray && !type.IsValueType && type.Name is not ("List`1" or "Queue`1" or "Stack`1");
        ItemShape items = new(
            RuntimeHelpers.SizeOf(item.TypeHandle) + (hasNodes ? HeaderBytes : 0),
            item.IsValueType,
            PartsOf(item, []).Any(),
            Array.Find(KeptTypes.Members(type).GetProperties(), static p => p.Name is "Count" or "Length")
        );
        return new Shape(bytes, [], items);
    }

    /// <summary>Returns the type of the items, if these are sampled instead of the fields being read.</summary>
    private static Type? ItemOf(Type type)
    {
        if (IsSlice(type) || KeptTypes.Definition(type) == typeof(HashSet<>))
            return type.GenericTypeArguments[0];
        // Other collections may take locks or wrap code of the application, but trimming leaves no other way in.
        bool isSampled = ProgramCode.IsUntrimmed
            ? type.Namespace is "System.Collections.Generic" or "System.Collections.Immutable"
            : DataField.IsLibrary(type);
        return type.GetElementType()
            ?? (isSampled && type.IsAssignableTo(typeof(ICollection)) ? CollectionType.Of(type).Item : null);
    }

    /// <summary>Slices count with their own length, because many messages may share one large buffer.</summary>
    private static bool IsSlice(Type type) =>
        type is { Namespace: "System", Name: "Memory`1" or "ReadOnlyMemory`1" or "ArraySegment`1" };

    /// <summary>Extends the path to a field through its nested structs, to each part that may refer to more.</summary>
    private static IEnumerable<Part> PartsOf(Type type, FieldInfo[] path)
    {
        if (type.IsPrimitive || type.IsEnum || type.IsPointer || type.IsFunctionPointer)
            return [];
        return !type.IsValueType || IsSlice(type) || type == typeof(JsonElement) || !KeptTypes.Has(type)
            ? [new Part(type, path)]
            : FieldsOf(type).SelectMany(f => PartsOf(f.FieldType, [.. path, f]));
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null || Array.Exists(Opaque, type.IsAssignableTo)
            ? []
            : KeptTypes.Members(type).GetFields(DataField.Declared).Concat(FieldsOf(type.BaseType));

    private sealed record Shape(int Bytes, Part[] Parts, ItemShape? Items);

    private sealed record Part(Type Type, FieldInfo[] Path)
    {
        /// <summary>The field, if it is a reference in the object itself.</summary>
        public FieldInfo? Direct { get; } = Path is [var only] && !Type.IsValueType ? only : null;
    }

    private sealed record ItemShape(int Bytes, bool IsStruct, bool HasReferences, PropertyInfo? Count);

    /// <summary>Holds the arguments while they are measured, since reflection reads only objects on the heap.</summary>
    private static class Box<T>
        where T : struct
    {
        private static readonly Part[] Parts = ShapeOf(typeof(T)).Parts;

        /// <summary>No other code sees this box, so it may be overwritten. Empty between estimates.</summary>
        [ThreadStatic]
        private static object? current;

        public static int Measure(in T arguments)
        {
            object box = current ??= default(T);
            Unsafe.Unbox<T>(box) = arguments;
            double bytes = default(MessageSize).OfFields(box, Parts);
            Unsafe.Unbox<T>(box) = default;
            return (int)Math.Min(bytes, Array.MaxLength / 2);
        }
    }
}
