using System.Globalization;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>A field of an exception, or an entry of its <see cref="Exception.Data"/>, as it is sent.</summary>
/// <param name="Name">The field with its class, or the key.</param>
/// <param name="Type">The name of the value's type. It is compared, and never resolved.</param>
/// <param name="Payload">The value in field 1. Empty for null.</param>
internal sealed record ExceptionValue(string Name, string Type, byte[] Payload)
{
    /// <summary>Larger values are left out.</summary>
    public const int MaxBytes = 64 * 1024;

    /// <summary>The types that an <c>object</c> may hold. They need no code that is made at run time.</summary>
    private static readonly Dictionary<string, ArgumentCodec> Simple = new([
        Entry<string>(),
        Entry<bool>(),
        Entry<char>(),
        Entry<byte>(),
        Entry<sbyte>(),
        Entry<short>(),
        Entry<ushort>(),
        Entry<int>(),
        Entry<uint>(),
        Entry<long>(),
        Entry<ulong>(),
        Entry<float>(),
        Entry<double>(),
        Entry<decimal>(),
        Entry<Guid>(),
        Entry<DateTime>(),
        Entry<DateTimeOffset>(),
        Entry<DateOnly>(),
        Entry<TimeOnly>(),
        Entry<TimeSpan>(),
        Entry<Pid>(),
        Entry<FaultInfo>(),
        Entry<ExitReason>(),
    ]);

    /// <summary>Serializes a value. Throws if it cannot be sent.</summary>
    public static ExceptionValue Of(string name, Type declared, object? value, IPayloadSerializer serializer)
    {
        if (value is null)
            return new(name, "", []);
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type == typeof(object))
        {
            if (!Simple.ContainsKey(value.GetType().ToString()))
                value = (value as IFormattable)?.ToString(null, CultureInfo.InvariantCulture)
                    ?? throw Unsupported(type);
            type = value.GetType();
        }

        ProtoWriter writer = new(64) { LimitBytes = MaxBytes };
        PayloadWriter payload = new(writer, serializer);
        if (type.IsEnum)
            payload.Write(1, Convert.ToInt64(value, CultureInfo.InvariantCulture));
        else
            CodecOf(type, serializer).Write(ref payload, 1, value);
        writer.ThrowIfOverLimit();
        return new(name, type.ToString(), writer.Written.ToArray());
    }

    /// <summary>Deserializes the value as the type that this program declares for it. Throws if it is none.</summary>
    public object? As(Type declared, IPayloadSerializer serializer)
    {
        PayloadReader reader = new(Payload, serializer);
        if (!reader.Next(out _))
            return null;
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type == typeof(object))
            return (Simple.GetValueOrDefault(Type) ?? throw Unsupported(type)).Read(ref reader);
        if (Type != type.ToString())
            throw new ContractException($"The value is a {Type} on the other node, and a {type} on this one.");
        return type.IsEnum ? Enum.ToObject(type, reader.Read<long>()) : CodecOf(type, serializer).Read(ref reader);
    }

    public void Write(ProtoWriter writer, int field) => new ThrownValueProto(Name, Type, Payload).Write(writer, field);

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ExceptionValue Read(ReadOnlySpan<byte> bytes)
    {
        ThrownValueProto read = ThrownValueProto.Read(bytes);
        return new(read.Name, read.Type, read.Payload.ToArray());
    }

    private static ArgumentCodec CodecOf(Type type, IPayloadSerializer serializer)
    {
        if (Simple.TryGetValue(type.ToString(), out ArgumentCodec? simple))
            return simple;
        if (!PayloadTypes.IsNative(type))
            serializer.Check(type);
        return ArgumentCodec.For(type);
    }

    private static ContractException Unsupported(Type type) =>
        new($"This {type} cannot be sent in an exception. Use a string, a number, a Guid or a time.");

    private static KeyValuePair<string, ArgumentCodec> Entry<T>() => new(typeof(T).ToString(), new ArgumentCodec<T>());
}
