using System.Collections.Immutable;
using System.Numerics;

namespace Paxtor;

/// <summary>Reads keys that have no parts.</summary>
internal static class KeyScalars
{
    /// <summary>
    /// For each type, the conversion from what <see cref="KeyText.Scalar"/> returns. It gives null for another kind of
    /// value, or if the type cannot hold the value exactly.
    /// </summary>
    private static readonly Dictionary<Type, Func<object, object?>> Readers = new()
    {
        [typeof(string)] = static v => v as string,
        [typeof(bool)] = static v => v as bool?,
        [typeof(char)] = static v => v as char?,
        [typeof(decimal)] = static v => v as decimal?,
        [typeof(Guid)] = static v => v as Guid?,
        [typeof(DateOnly)] = static v => v as DateOnly?,
        [typeof(TimeOnly)] = static v => v as TimeOnly?,
        [typeof(TimeSpan)] = static v => v as TimeSpan?,
        [typeof(DateTimeOffset)] = static v => v as DateTimeOffset?,
        [typeof(DateTime)] = static v => v is DateTimeOffset instant ? instant.UtcDateTime : v as DateTime?,
        [typeof(double)] = static v => v as double?,
        [typeof(float)] = static v => v is double d && d.Equals((float)d) ? (float)d : null,
        [typeof(Half)] = static v => v is double d && d.Equals((double)(Half)d) ? (Half)d : null,
        [typeof(BigInteger)] = static v => v as BigInteger?,
        [typeof(sbyte)] = Integer<sbyte>,
        [typeof(byte)] = Integer<byte>,
        [typeof(short)] = Integer<short>,
        [typeof(ushort)] = Integer<ushort>,
        [typeof(int)] = Integer<int>,
        [typeof(uint)] = Integer<uint>,
        [typeof(long)] = Integer<long>,
        [typeof(ulong)] = Integer<ulong>,
        [typeof(nint)] = Integer<nint>,
        [typeof(nuint)] = Integer<nuint>,
        [typeof(Int128)] = Integer<Int128>,
        [typeof(UInt128)] = Integer<UInt128>,
        [typeof(byte[])] = static v => v as byte[],
        [typeof(Memory<byte>)] = static v => v is byte[] b ? (object)new Memory<byte>(b) : null,
        [typeof(ReadOnlyMemory<byte>)] = static v => v is byte[] b ? (object)new ReadOnlyMemory<byte>(b) : null,
        [typeof(ArraySegment<byte>)] = static v => v is byte[] b ? (object)new ArraySegment<byte>(b) : null,
        [typeof(ImmutableArray<byte>)] = static v => v is byte[] b ? ImmutableArray.Create(b) : null,
    };

    public static bool Has(Type type) => Readers.ContainsKey(type);

    /// <summary>Returns the value of a key without parts. Null if it is not of the type.</summary>
    public static object? Read(LockKey key, Type type)
    {
        object value = KeyText.Scalar(key.Encoded)!;
        if (Readers.TryGetValue(type, out Func<object, object?>? read))
            return read(value);
        // An enum of a library, such as DayOfWeek, cannot get the attribute, so its number stands for it.
        if (type.IsEnum && !type.IsDefined(typeof(PaxtorKeyAttribute), inherit: false))
            return ReadEnum(key, type);
        return type.IsInstanceOfType(value) ? value : null;
    }

    /// <summary>Returns the member of an enum that has the number in a key. Null if the key is no such number.</summary>
    public static object? ReadEnum(LockKey number, Type type) =>
        (KeyKind)number.Encoded[0] == KeyKind.Integer && Read(number, type.GetEnumUnderlyingType()) is { } value
            ? Enum.ToObject(type, value)
            : null;

    private static object? Integer<T>(object value)
        where T : struct, IBinaryInteger<T>, IMinMaxValue<T> =>
        value is BigInteger v && v >= BigInteger.CreateChecked(T.MinValue) && v <= BigInteger.CreateChecked(T.MaxValue)
            ? T.CreateChecked(v)
            : null;
}
