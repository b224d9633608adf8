using System.Buffers.Binary;
using Paxtor.Foundation.Wire;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>Writes and reads a nullable value type: null, or the value as its type is written.</summary>
/// <typeparam name="T">The type, a <see cref="Nullable{T}"/>.</typeparam>
internal abstract class NullableCodec<T>
{
    // Read-only and always of the same class, so that the JIT compiler calls it directly.
    // The first two are in Paxtor's own payloads, which no generated code adds to a native program.
    public static readonly NullableCodec<T> Instance =
        typeof(T) == typeof(Pid?) ? (NullableCodec<T>)(object)new NullableValueCodec<Pid>()
        : typeof(T) == typeof(TimeSpan?) ? (NullableCodec<T>)(object)new NullableValueCodec<TimeSpan>()
        : Instances.Of<NullableCodec<T>>(typeof(NullableValueCodec<>), [Nullable.GetUnderlyingType(typeof(T))!]);

    public abstract void Write(PayloadWriter writer, int field, T value);

    public abstract T Read(ref PayloadReader reader);
}

/// <inheritdoc/>
/// <typeparam name="TValue">The type of the value.</typeparam>
internal sealed class NullableValueCodec<TValue> : NullableCodec<TValue?>
    where TValue : struct
{
    private static readonly bool HasLength = PayloadTypes.HasLength(typeof(TValue));

    public override void Write(PayloadWriter writer, int field, TValue? value)
    {
        if (value is { } some)
            writer.Write(field, some);
        else
            writer.WriteNull(field, HasLength);
    }

    public override TValue? Read(ref PayloadReader reader)
    {
        if (!reader.IsNull(HasLength))
            return reader.Read<TValue>();
        reader.ReadNull(HasLength);
        return null;
    }
}

/// <summary>
/// Converts points in time to bits. A local time is sent as an instant, and becomes the local time of the node that
/// reads it.
/// </summary>
internal static class DateCodec
{
    public const int OffsetBytes = 10;
    private const int KindShift = 62;

    public static ulong ToBits(DateTime value)
    {
        long ticks = value.Kind == DateTimeKind.Local ? value.ToUniversalTime().Ticks : value.Ticks;
        return (ulong)ticks | (ulong)value.Kind << KindShift;
    }

    public static DateTime FromBits(ulong bits)
    {
        ulong ticks = bits & (1UL << KindShift) - 1;
        ulong kind = bits >> KindShift;
        if (ticks > (ulong)DateTime.MaxValue.Ticks || kind > (ulong)DateTimeKind.Local)
            throw new WireFormatException("a date is out of range");
        return kind == (ulong)DateTimeKind.Local
            ? new DateTime((long)ticks, DateTimeKind.Utc).ToLocalTime()
            : new DateTime((long)ticks, (DateTimeKind)kind);
    }

    public static void Write(Span<byte> target, DateTimeOffset value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(target, value.Ticks);
        BinaryPrimitives.WriteInt16LittleEndian(target[8..], (short)value.TotalOffsetMinutes);
    }

    public static DateTimeOffset Read(ReadOnlySpan<byte> bytes)
    {
        long ticks = BinaryPrimitives.ReadInt64LittleEndian(bytes);
        int minutes = BinaryPrimitives.ReadInt16LittleEndian(bytes[8..]);
        long utc = unchecked(ticks - minutes * TimeSpan.TicksPerMinute);
        if (
            ticks < 0
            || ticks > DateTime.MaxValue.Ticks
            || minutes is < -840 or > 840
            || utc < 0
            || utc > DateTime.MaxValue.Ticks
        )
            throw new WireFormatException("a date with an offset is out of range");
        return new DateTimeOffset(ticks, TimeSpan.FromMinutes(minutes));
    }
}

/// <summary>Whether the values of an enumeration are signed. A constant for the JIT compiler.</summary>
/// <typeparam name="T">The enumeration.</typeparam>
internal static class EnumShape<T>
{
    public static readonly bool IsSigned =
        Type.GetTypeCode(typeof(T)) is TypeCode.SByte or TypeCode.Int16 or TypeCode.Int32 or TypeCode.Int64;
}
