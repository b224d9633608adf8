using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Paxtor.Foundation.Wire;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Reads what a <see cref="PayloadWriter"/> wrote. Malformed bytes always cause a <see cref="WireFormatException"/>.
/// For generated code only.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct PayloadReader
{
    private ProtoReader reader;
    private readonly IPayloadSerializer serializer;
    private ulong seen;

    internal PayloadReader(ReadOnlySpan<byte> bytes, IPayloadSerializer serializer)
    {
        reader = new ProtoReader(bytes);
        this.serializer = serializer;
    }

    /// <summary>
    /// Moves to the next value. Returns false at the end. Read the value or skip it before the next call.
    /// </summary>
    /// <param name="field">The position of the parameter, from 1.</param>
    public bool Next(out int field)
    {
        if (!reader.Next(out field))
            return false;
        if (field < 64)
            seen |= 1UL << field;
        return true;
    }

    /// <summary>Skips the value.</summary>
    public void Skip() => reader.Skip();

    /// <summary>Checks at the end that every argument was sent whose parameter has no default value.</summary>
    /// <param name="fields">
    /// The required positions as bits: position 1 is 2, position 2 is 4. Only the first 63 are checked.
    /// </param>
    /// <exception cref="ContractException">
    /// An argument is missing: the caller has another version of the contract.
    /// </exception>
    public readonly void Require(ulong fields)
    {
        if ((fields & ~seen) is not 0 and ulong missing)
            throw new ContractException(
                $"The argument for parameter {System.Numerics.BitOperations.TrailingZeroCount(missing)} is missing, "
                    + "and the parameter has no default value: the caller and the actor have different "
                    + "versions of the contract."
            );
    }

    /// <summary>Reads the value.</summary>
    /// <typeparam name="T">The declared type.</typeparam>
    /// <exception cref="WireFormatException">The bytes are not a value of this type.</exception>
    public T Read<T>()
    {
        if (!typeof(T).IsValueType)
            return ReadReference<T>();
        if (typeof(T) == typeof(bool))
            return From<bool, T>(reader.Bool());
        if (typeof(T) == typeof(int))
            return From<int, T>((int)Signed(int.MinValue, int.MaxValue));
        if (typeof(T) == typeof(long))
            return From<long, T>(Signed(long.MinValue, long.MaxValue));
        if (typeof(T) == typeof(short))
            return From<short, T>((short)Signed(short.MinValue, short.MaxValue));
        if (typeof(T) == typeof(sbyte))
            return From<sbyte, T>((sbyte)Signed(sbyte.MinValue, sbyte.MaxValue));
        if (typeof(T) == typeof(uint))
            return From<uint, T>((uint)Unsigned(uint.MaxValue));
        if (typeof(T) == typeof(ulong))
            return From<ulong, T>(Unsigned(ulong.MaxValue));
        if (typeof(T) == typeof(ushort))
            return From<ushort, T>((ushort)Unsigned(ushort.MaxValue));
        if (typeof(T) == typeof(byte))
            return From<byte, T>((byte)Unsigned(byte.MaxValue));
        if (typeof(T) == typeof(char))
            return From<char, T>((char)Unsigned(char.MaxValue));
        if (typeof(T) == typeof(double))
            return From<double, T>(BitConverter.UInt64BitsToDouble(reader.Fixed64()));
        if (typeof(T) == typeof(float))
            return From<float, T>((float)BitConverter.UInt64BitsToDouble(reader.Fixed64()));
        if (typeof(T) == typeof(decimal))
            return From<decimal, T>(ReadDecimal());
        if (typeof(T) == typeof(Guid))
            return From<Guid, T>(new Guid(Exactly(16), bigEndian: true));
        if (typeof(T) == typeof(Pid))
            return From<Pid, T>(PidCodec.Read(reader.Bytes()));
        if (typeof(T) == typeof(ReadOnlyMemory<byte>))
            return From<ReadOnlyMemory<byte>, T>(reader.Bytes().ToArray());
        if (typeof(T) == typeof(DateTime))
            return From<DateTime, T>(DateCodec.FromBits(reader.Fixed64()));
        if (typeof(T) == typeof(DateTimeOffset))
            return From<DateTimeOffset, T>(DateCodec.Read(Exactly(DateCodec.OffsetBytes)));
        if (typeof(T) == typeof(TimeSpan))
            return From<TimeSpan, T>(new TimeSpan(Signed(long.MinValue, long.MaxValue)));
        if (typeof(T) == typeof(DateOnly))
            return From<DateOnly, T>(DateOnly.FromDayNumber((int)Unsigned((ulong)DateOnly.MaxValue.DayNumber)));
        if (typeof(T) == typeof(TimeOnly))
            return From<TimeOnly, T>(new TimeOnly((long)Unsigned((ulong)TimeOnly.MaxValue.Ticks)));
        if (typeof(T) == typeof(Nothing))
        {
            Skip();
            return default!;
        }

        if (typeof(T).IsEnum)
            return ReadEnum<T>();
        return default(T) is null ? NullableCodec<T>.Instance.Read(ref this) : Deserialize<T>();
    }

    /// <summary>Reads the value of a field, wherever it is. Returns <paramref name="missing"/> without one.</summary>
    internal readonly T Find<T>(int field, T missing = default!)
    {
        T value = missing;
        for (PayloadReader rest = this; rest.SkipTo(field); )
            value = rest.Read<T>();
        return value;
    }

    /// <summary>Reads the values of a repeated field, of which none may be null.</summary>
    internal readonly List<T> FindAll<T>(int field)
    {
        List<T> all = [];
        for (PayloadReader rest = this; rest.SkipTo(field); )
            all.Add(rest.Read<T>() ?? throw new WireFormatException("an item of a list is null"));
        return all;
    }

    private bool SkipTo(int wanted)
    {
        int field;
        while (reader.Next(out field) && field != wanted)
            reader.Skip();
        return field == wanted;
    }

    internal readonly bool IsNull(bool hasLength) => reader.WireType == (hasLength ? 0 : 2);

    internal void ReadNull(bool hasLength)
    {
        if (hasLength ? reader.UInt64() != 0 : reader.Bytes().Length != 0)
            throw new WireFormatException("a value has an unexpected wire type");
    }

    private static T From<TValue, T>(TValue value) => Unsafe.As<TValue, T>(ref value);

    private T ReadReference<T>()
    {
        if (IsNull(hasLength: true))
        {
            ReadNull(hasLength: true);
            return default!;
        }

        if (typeof(T) == typeof(string))
            return From<string, T>(reader.String());
        if (typeof(T) == typeof(byte[]))
            return From<byte[], T>(reader.Bytes().ToArray());
        if (typeof(T) == typeof(ExitReason))
            return From<ExitReason, T>(ExitReasonCodec.Read(reader.Bytes()));
        if (typeof(T) == typeof(FaultInfo))
            return From<FaultInfo, T>(FaultCodec.Read(reader.Bytes()));
        if (typeof(T) == typeof(ProcessRef))
            return From<ProcessRef, T>(ProcessRefCodec.Read(reader.Bytes()));
        if (typeof(T) == typeof(ProcessSpec))
            return From<ProcessSpec, T>(ProcessSpecCodec.Read(reader.Bytes(), serializer));
        return BuiltInPayloadCodec<T>.Read is { } read
            ? read(new PayloadReader(reader.Bytes(), serializer))
            : Deserialize<T>();
    }

    private long Signed(long min, long max)
    {
        long value = reader.SInt64();
        return value >= min && value <= max ? value : throw new WireFormatException("a number does not fit its type");
    }

    private ulong Unsigned(ulong max)
    {
        ulong value = reader.UInt64();
        return value <= max ? value : throw new WireFormatException("a number does not fit its type");
    }

    private ReadOnlySpan<byte> Exactly(int length)
    {
        ReadOnlySpan<byte> bytes = reader.Bytes();
        return bytes.Length == length
            ? bytes
            : throw new WireFormatException("a value has the wrong length for its type");
    }

    private T ReadEnum<T>()
    {
        bool signed = EnumShape<T>.IsSigned;
        if (Unsafe.SizeOf<T>() == 4)
            return signed
                ? From<int, T>((int)Signed(int.MinValue, int.MaxValue))
                : From<uint, T>((uint)Unsigned(uint.MaxValue));
        if (Unsafe.SizeOf<T>() == 8)
            return signed
                ? From<long, T>(Signed(long.MinValue, long.MaxValue))
                : From<ulong, T>(Unsigned(ulong.MaxValue));
        if (Unsafe.SizeOf<T>() == 2)
            return signed
                ? From<short, T>((short)Signed(short.MinValue, short.MaxValue))
                : From<ushort, T>((ushort)Unsigned(ushort.MaxValue));
        return signed
            ? From<sbyte, T>((sbyte)Signed(sbyte.MinValue, sbyte.MaxValue))
            : From<byte, T>((byte)Unsigned(byte.MaxValue));
    }

    private decimal ReadDecimal()
    {
        ReadOnlySpan<byte> bytes = Exactly(16);
        int flags = BinaryPrimitives.ReadInt32LittleEndian(bytes[12..]);
        // The flags contain the sign and a scale of at most 28. All other bits must be zero.
        if ((flags & 0x7F00FFFF) != 0 || (flags >> 16 & 0xFF) > 28)
            throw new WireFormatException("a decimal is malformed");
        return new decimal(
            BinaryPrimitives.ReadInt32LittleEndian(bytes),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]),
            flags < 0,
            (byte)(flags >> 16 & 0xFF)
        );
    }

    private T Deserialize<T>()
    {
        ReadOnlySpan<byte> bytes = reader.Bytes();
        try
        {
            return serializer.Deserialize<T>(bytes)!;
        }
        catch (Exception e) when (e is not (WireFormatException or ContractException or OutOfMemoryException))
        {
            throw new WireFormatException(
                $"a value could not be read as {WireTypeNames.Of(typeof(T))}: {e.Message}",
                e
            );
        }
    }
}

/// <summary>Reads an <see cref="IBuiltInPayload{TSelf}"/> where the type parameter has no such constraint.</summary>
/// <typeparam name="T">The type.</typeparam>
internal static class BuiltInPayloadCodec<T>
{
    /// <summary>Reads a value. Null when the type is no <see cref="IBuiltInPayload"/>.</summary>
    public static readonly Reader? Read = typeof(IBuiltInPayload).IsAssignableFrom(typeof(T))
        ? BuiltInReaders.Of<T>().Read
        : null;

    public delegate T Reader(PayloadReader reader);
}

/// <summary>Makes the readers of built-in payloads.</summary>
internal static class BuiltInReaders
{
    // Those of the pool are not needed in a native program.
    static BuiltInReaders()
    {
        Instances.Add<BuiltInReader<ChildInfo>>();
        Instances.Add<BuiltInReader<ChildSpec>>();
        Instances.Add<BuiltInReader<StartAnswer>>();
        Instances.Add<BuiltInReader<SupervisedChildren>>();
        Instances.Add<BuiltInReader<SupervisorSpec>>();
    }

    public static IBuiltInReader<T> Of<T>() => Instances.Of<IBuiltInReader<T>>(typeof(BuiltInReader<>), [typeof(T)]);
}

/// <summary>Reads a built-in payload.</summary>
/// <typeparam name="T">Its type.</typeparam>
internal interface IBuiltInReader<T>
{
    T Read(PayloadReader reader);
}

/// <inheritdoc/>
/// <typeparam name="T">Its type.</typeparam>
internal sealed class BuiltInReader<T> : IBuiltInReader<T>
    where T : class, IBuiltInPayload<T>
{
    public T Read(PayloadReader reader) => T.Read(reader);
}
