using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Paxtor;

/// <summary>
/// Reads a key as a value of a given type, the reverse of <see cref="KeyEncoder"/>. The recursion follows the key, so
/// <see cref="KeyEncoder.MaxDepth"/> bounds it. One instance reads one key.
/// </summary>
internal sealed class KeyDecoder
{
    /// <summary>The innermost part that did not fit. Null until a read has failed.</summary>
    public KeyMismatch? Mismatch { get; private set; }

    /// <summary>Whether every value of a type is a key, if it has no null part.</summary>
    public static bool IsKeyType(Type type)
    {
        Type plain = Nullable.GetUnderlyingType(type) ?? type;
        if (KeyScalars.Has(plain) || plain.IsDefined(typeof(PaxtorKeyAttribute), inherit: false))
            return true;
        return KeyEncoder.IsTuple(plain)
            ? plain.GenericTypeArguments.All(IsKeyType)
            : KeyLists.ItemOf(plain) is { } item && IsKeyType(item);
    }

    /// <summary>Reads a valid key. The value is null only for <c>None</c> in F#.</summary>
    public bool TryRead(LockKey key, Type type, out object? value)
    {
        Type plain = Nullable.GetUnderlyingType(type) ?? type;
        KeyKind kind = (KeyKind)key.Encoded[0];
        value = key;
        if (plain == typeof(LockKey) || (plain == typeof(object) && kind >= KeyKind.Tuple))
            return true;
        try
        {
            return kind switch
            {
                KeyKind.Tuple => TryReadTuple(key, plain, out value),
                KeyKind.List => TryReadList(key, plain, out value),
                KeyKind.Record when FSharpKeys.IsOne(key) => FSharpKeys.TryRead(this, key, plain, out value),
                KeyKind.Record => KeyRecordReader.TryRead(this, key, plain, out value),
                _ => (value = KeyScalars.Read(key, plain)) is not null || Refuse(key, plain),
            };
        }
        catch (TargetInvocationException e) when (e.InnerException is { } cause)
        {
            return Refuse(key, plain, $"creating it threw {cause.GetType().Name}: {cause.Message.TrimEnd('.')}", cause);
        }
    }

    /// <summary>Reads the parts of a key, one for each type.</summary>
    public bool TryReadAll(IReadOnlyList<LockKey> parts, IReadOnlyList<Type> types, out object?[] values)
    {
        values = new object?[types.Count];
        for (int i = 0; i < values.Length; i++)
        {
            if (!TryRead(parts[i], types[i], out values[i]))
                return false;
        }

        return true;
    }

    /// <summary>Records why a part does not fit.</summary>
    /// <returns>False.</returns>
    public bool Refuse(LockKey part, Type type, string? reason = null, Exception? cause = null)
    {
        Mismatch = new KeyMismatch(part, type, reason, cause);
        return false;
    }

    /// <summary>Records that a part has another number of parts than its type.</summary>
    /// <returns>False.</returns>
    public bool RefuseCount(LockKey part, Type type, int found, int expected) =>
        Refuse(part, type, $"it has {found} part{(found == 1 ? "" : "s")}, and the type has {expected}");

    private bool TryReadTuple(LockKey key, Type type, out object? value)
    {
        value = null;
        if (!KeyEncoder.IsTuple(type))
            return Refuse(key, type);
        // The eighth type argument is a tuple of the remaining items. A key has them all on one level.
        List<Type> types = [.. type.GenericTypeArguments];
        for (int rest = 7; types.Count == rest + 1 && KeyEncoder.IsTuple(types[rest]); rest += 7)
        {
            types.AddRange(types[rest].GenericTypeArguments);
            types.RemoveAt(rest);
        }

        IReadOnlyList<LockKey> parts = key.Parts;
        if (parts.Count != types.Count)
            return RefuseCount(key, type, parts.Count, types.Count);
        if (!TryReadAll(parts, types, out object?[] items))
            return false;
        value = MakeTuple(type, items);
        return true;
    }

    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<,,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<,,,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<,,,,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<,,,,,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Tuple<>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Tuple<,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Tuple<,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Tuple<,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Tuple<,,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Tuple<,,,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Tuple<,,,,,,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Tuple<,,,,,,,>))]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The constructors of all tuples are kept.")]
    private static object MakeTuple(Type type, object?[] items)
    {
        if (items.Length == 0)
            return default(ValueTuple);
        if (type.GenericTypeArguments is { Length: 8 } types && KeyEncoder.IsTuple(types[7]))
            items = [.. items[..7], MakeTuple(types[7], items[7..])];
        return type.GetConstructors()[0].Invoke(items);
    }

    private bool TryReadList(LockKey key, Type type, out object? value)
    {
        value = null;
        if (KeyLists.ItemOf(type) is not { } item)
            return Refuse(key, type);
        IReadOnlyList<LockKey> parts = key.Parts;
        if (!TryReadAll(parts, [.. Enumerable.Repeat(item, parts.Count)], out object?[] items))
            return false;
        value = KeyLists.Make(type, item, items);
        return value is not null || Refuse(key, type, "such a list cannot be created; use an array or a List<T>");
    }
}
