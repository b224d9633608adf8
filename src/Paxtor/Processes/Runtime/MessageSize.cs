using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using Paxtor.Foundation;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Estimates the memory that a message within the node keeps alive. Its arguments are passed by reference, so there are
/// no serialized bytes to count. The estimate reads fields only, and allocates nothing after the first use of a type.
/// </summary>
/// <remarks>
/// Strings and arrays of plain values count exactly. The time is bounded: long arrays are sampled, and at most
/// <see cref="MaxObjects"/> objects are visited.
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
    private const int RecentShapes = 509;

    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Weak, so that assemblies can be unloaded.</summary>
    private static readonly WeakCache<Type, Shape> Shapes = new();

    /// <summary>A cache before <see cref="Shapes"/>, whose lookup takes longer than the visit of an object.</summary>
    private static readonly Shape?[] Recent = new Shape?[RecentShapes];

    /// <summary>Types whose objects lead to the whole program, not to data of the message.</summary>
    private static readonly Type[] Opaque =
    [
        typeof(Delegate),
        typeof(MemberInfo),
        typeof(Task),
        typeof(IServiceProvider),
        typeof(IProcessRegistry),
        typeof(ProcessEndpoint),
        typeof(JsonSerializerOptions),
    ];

    private double bytes;
    private int visited;
    private int depth;
    private int cuts;
    private Ancestors ancestors;

    /// <summary>The items of a list often share one large object, which must not count for each of them.</summary>
    private object? lastLarge;

    private delegate void Visit<T>(ref T value, ref MessageSize size);

    /// <summary>Returns the bytes of a message with these arguments.</summary>
    public static int Of<T>(in T arguments) =>
        Overhead
        + Unsafe.SizeOf<T>()
        + (RuntimeHelpers.IsReferenceOrContainsReferences<T>() ? Referenced(ref Unsafe.AsRef(in arguments)) : 0);

    /// <summary>Returns the bytes of a message from another node. It visits nothing: it runs on the loop.</summary>
    /// <param name="unread">The bytes of its arguments, if they are not read yet. Short ones are read at once.</param>
    public static int OfReceived<T>(int? unread) =>
        Overhead
        + Unsafe.SizeOf<T>()
        + (unread ?? (RuntimeHelpers.IsReferenceOrContainsReferences<T>() ? LoopDecodableTypes.MostBytes : 0));

    /// <summary>Whether objects of a type lead to the whole program.</summary>
    public static bool IsOpaque(Type type) => Array.Exists(Opaque, type.IsAssignableTo);

    private static int Referenced<T>(ref T value)
    {
        MessageSize size = default;
        if (ProgramCode.IsDynamic)
            AddValue(ref value, ref size);
        else
            size.bytes = ReflectedSize.Of(value);
        return (int)Math.Min(size.bytes, Array.MaxLength / 2);
    }

    private static void AddValue<T>(ref T value, ref MessageSize size)
    {
        if (typeof(T).IsValueType)
            Struct<T>.Fields?.Invoke(ref value, ref size);
        else
            AddObject(value, ref size);
    }

    private static void AddObject(object? value, ref MessageSize size)
    {
        if (value is null || ReferenceEquals(value, size.lastLarge))
            return;
        double before = size.bytes;
        if (value is string text)
            size.bytes += HeaderBytes + (2.0 * text.Length);
        else if (value.GetType() == typeof(byte[]))
            size.bytes += HeaderBytes + (double)Unsafe.As<byte[]>(value).Length;
        else
            size.Enter(value);
        if (size.bytes - before >= LargeBytes)
            size.lastLarge = value;
    }

    private void Enter(object value)
    {
        for (int i = 0; i < depth; i++)
        {
            if (ReferenceEquals(ancestors[i], value))
                return;
        }

        if (depth == MaxDepth || visited == MaxObjects)
        {
            cuts++;
            return;
        }

        Shape shape = Find(value.GetType());
        (double bytesBefore, int visitedBefore, int cutsBefore) = (bytes, visited, cuts);
        visited++;
        bytes += shape.Bytes;
        ancestors[depth++] = value;
        shape.Fields?.Invoke(ref value, ref this);
        depth--;
        // A tree or a linked list cannot be sampled. Its other nodes are assumed to be like those that were visited.
        if (cuts > cutsBefore && shape.IsCollection)
            bytes = bytesBefore + ((bytes - bytesBefore) * Math.Max(1, Share(value, visited - visitedBefore)));
    }

    private static Shape Find(Type type)
    {
        ref Shape? recent = ref Recent[(uint)((ulong)type.TypeHandle.Value >> 3) % RecentShapes];
        if (recent is { } known && ReferenceEquals(known.Type, type))
            return known;
        Shape shape = Shapes.GetOrAdd(type, ShapeOf);
        if (!type.IsCollectible)
            recent = shape;
        return shape;
    }

    private static double Share(object collection, int seen) => ((ICollection)collection).Count / (double)seen;

    private static void AddArray<T>(ref object value, ref MessageSize size)
    {
        Array array = (Array)value;
        size.AddItems(
            MemoryMarshal.CreateReadOnlySpan(
                ref Unsafe.As<byte, T>(ref MemoryMarshal.GetArrayDataReference(array)),
                array.Length
            )
        );
    }

    // Slices count with their own length, because many messages may refer to parts of one large buffer.

    private static void AddMemory<T>(ref Memory<T> value, ref MessageSize size) =>
        size.bytes += (double)value.Length * Unsafe.SizeOf<T>();

    private static void AddReadOnlyMemory<T>(ref ReadOnlyMemory<T> value, ref MessageSize size) =>
        size.bytes += (double)value.Length * Unsafe.SizeOf<T>();

    private static void AddSegment<T>(ref ArraySegment<T> value, ref MessageSize size) => size.AddItems<T>(value);

    private static void AddJson(ref JsonElement value, ref MessageSize size)
    {
        try
        {
            if (value.ValueKind != JsonValueKind.Undefined)
                size.bytes += JsonMarshal.GetRawUtf8Value(value).Length;
        }
        catch (ObjectDisposedException)
        {
            // Its document has returned its memory. The handler gets this exception if it reads the element.
        }
    }

    private void AddItems<T>(ReadOnlySpan<T> items)
    {
        bytes += (double)items.Length * Unsafe.SizeOf<T>();
        if (!RuntimeHelpers.IsReferenceOrContainsReferences<T>() || items.IsEmpty)
            return;
        (double bytesBefore, int cutsBefore) = (bytes, cuts);
        int samples = Math.Min(items.Length, MaxSamples);
        int taken = 0;
        do
        {
            AddValue(ref Unsafe.AsRef(in items[(int)((long)taken * items.Length / samples)]), ref this);
        } while (++taken < samples && visited < MaxObjects);

        bytes = bytesBefore + ((bytes - bytesBefore) * items.Length / taken);
        cuts = cutsBefore;
    }

    private static Shape ShapeOf(Type type)
    {
        if (type.IsArray)
        {
            Type item = type.GetElementType()!;
            return new Shape(
                type,
                HeaderBytes,
                Bind<object>(nameof(AddArray), item.IsValueType ? item : Reference(item))
            );
        }

        if (IsOpaque(type))
            return new Shape(type, HeaderBytes, null);
        return new Shape(
            type,
            HeaderBytes + FieldsOf(type).Sum(static f => RuntimeHelpers.SizeOf(f.FieldType.TypeHandle)),
            Compile<object>(type),
            // The Count of other collections would be code of the application.
            type is { IsValueType: false, Namespace: "System.Collections.Generic" or "System.Collections.Immutable" }
                && type.IsAssignableTo(typeof(ICollection))
        );

        static Type Reference(Type item) => IsAddress(item) ? typeof(nint) : typeof(object);
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : KeptTypes.Members(type).GetFields(OwnFields).Concat(FieldsOf(type.BaseType));

    private static bool IsAddress(Type type) => type.IsPointer || type.IsFunctionPointer;

    private static bool HasReferences(Type type) =>
        type.IsValueType
            ? !type.IsPrimitive && FieldsOf(type).Any(static f => HasReferences(f.FieldType))
            : !IsAddress(type);

    [RequiresUnreferencedCode("Finds a method by its name.")]
    [RequiresDynamicCode("Makes a generic method.")]
    private static MethodInfo Method(string name, params Type[] arguments)
    {
        MethodInfo method = typeof(MessageSize).GetMethod(name, BindingFlags.Static | BindingFlags.NonPublic)!;
        return arguments.Length == 0 ? method : method.MakeGenericMethod(arguments);
    }

    private static Visit<T>? Bind<T>(string name, params Type[] arguments) =>
        ProgramCode.IsDynamic ? Method(name, arguments).CreateDelegate<Visit<T>>() : null;

    /// <summary>Makes the code that visits the fields of a type. Reflection would box the structs among them.</summary>
    private static Visit<T>? Compile<T>(Type type)
    {
        if (!ProgramCode.IsDynamic || (type.IsValueType && !HasReferences(type)))
            return null;
        Type[] parameters = [typeof(object), typeof(T).MakeByRefType(), typeof(MessageSize).MakeByRefType()];
        DynamicMethod method = new("Fields", null, parameters, restrictedSkipVisibility: true);
        ILGenerator code = method.GetILGenerator();
        // Null stands for the struct in a box.
        FieldInfo?[] fields =
            type.IsValueType && !typeof(T).IsValueType
                ? [null]
                : [.. FieldsOf(type).Where(static f => HasReferences(f.FieldType))];
        foreach (FieldInfo? field in fields)
        {
            code.Emit(OpCodes.Ldarg_1);
            if (!typeof(T).IsValueType)
                code.Emit(OpCodes.Ldind_Ref);
            Type held = field?.FieldType ?? type;
            if (field is null)
                code.Emit(OpCodes.Unbox, type);
            else
                code.Emit(held.IsValueType ? OpCodes.Ldflda : OpCodes.Ldfld, field);
            code.Emit(OpCodes.Ldarg_2);
            code.Emit(OpCodes.Call, held.IsValueType ? Method(nameof(AddValue), held) : Method(nameof(AddObject)));
        }

        code.Emit(OpCodes.Ret);
        // A delegate with a target is called without a stub that shifts the arguments.
        return method.CreateDelegate<Visit<T>>(null);
    }

    private sealed record Shape(Type Type, int Bytes, Visit<object>? Fields, bool IsCollection = false);

    private static class Struct<T>
    {
        public static readonly Visit<T>? Fields = (
            typeof(T).IsGenericType ? typeof(T).GetGenericTypeDefinition() : typeof(T)
        ) switch
        {
            var t when t == typeof(Memory<>) => Bind<T>(nameof(AddMemory), typeof(T).GenericTypeArguments),
            var t when t == typeof(ReadOnlyMemory<>) => Bind<T>(
                nameof(AddReadOnlyMemory),
                typeof(T).GenericTypeArguments
            ),
            var t when t == typeof(ArraySegment<>) => Bind<T>(nameof(AddSegment), typeof(T).GenericTypeArguments),
            var t when t == typeof(JsonElement) => Bind<T>(nameof(AddJson)),
            var t when t == typeof(CancellationToken) => null,
            _ => Compile<T>(typeof(T)),
        };
    }

    /// <summary>The objects through which the present one was reached. A reference to one of them is a cycle.</summary>
    [InlineArray(MaxDepth)]
    private struct Ancestors
    {
        private object? first;
    }
}
