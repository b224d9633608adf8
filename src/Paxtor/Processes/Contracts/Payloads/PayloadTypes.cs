using System.Buffers;
using Paxtor.Foundation.Wire;
using Paxtor.Serialization;

namespace Paxtor.Processes;

/// <summary>The types that Paxtor writes without the application's serializer.</summary>
internal static class PayloadTypes
{
    private static readonly HashSet<Type> WithoutLength =
    [
        typeof(bool),
        typeof(sbyte),
        typeof(byte),
        typeof(short),
        typeof(ushort),
        typeof(int),
        typeof(uint),
        typeof(long),
        typeof(ulong),
        typeof(char),
        typeof(float),
        typeof(double),
        typeof(DateTime),
        typeof(DateOnly),
        typeof(TimeOnly),
        typeof(TimeSpan),
    ];

    private static readonly HashSet<Type> WithLength =
    [
        typeof(decimal),
        typeof(Guid),
        typeof(DateTimeOffset),
        typeof(ReadOnlyMemory<byte>),
        typeof(Pid),
        typeof(string),
        typeof(byte[]),
        typeof(ExitReason),
        typeof(FaultInfo),
        typeof(ProcessRef),
        typeof(ProcessSpec),
        typeof(Nothing),
    ];

    /// <summary>Returns whether values of a type that is not nullable are written with their length.</summary>
    public static bool HasLength(Type type) => !type.IsEnum && !WithoutLength.Contains(type);

    /// <summary>
    /// Returns whether Paxtor writes a type without the serializer. The serializer is not asked about such types.
    /// </summary>
    public static bool IsNative(Type type)
    {
        Type plain = Nullable.GetUnderlyingType(type) ?? type;
        // F#'s unit, the result of its Task<unit>, is always null.
        return plain.IsEnum
            || WithoutLength.Contains(plain)
            || WithLength.Contains(plain)
            || plain.FullName == "Microsoft.FSharp.Core.Unit"
            || typeof(IBuiltInPayload).IsAssignableFrom(plain);
    }
}

/// <summary>A type of Paxtor that writes itself, so that the application's serializer need not know it.</summary>
internal interface IBuiltInPayload
{
    /// <summary>Writes the fields.</summary>
    void Write(PayloadWriter writer);
}

/// <inheritdoc/>
/// <typeparam name="TSelf">The type.</typeparam>
internal interface IBuiltInPayload<TSelf> : IBuiltInPayload
    where TSelf : class, IBuiltInPayload<TSelf>
{
    /// <summary>Reads what <see cref="IBuiltInPayload.Write"/> wrote.</summary>
    /// <exception cref="Foundation.Wire.WireFormatException">The bytes are malformed.</exception>
    static abstract TSelf Read(PayloadReader reader);
}

/// <summary>
/// The application's serializer together with the node's declarations. So code that reads and writes payloads knows
/// both.
/// </summary>
internal sealed class DeclaringSerializer(
    IPayloadSerializer serializer,
    bool? verifies,
    ProcessDeclarations declarations
) : IPayloadSerializer
{
    private readonly IJsonSerializer? json = serializer as IJsonSerializer;

    public string Name => serializer.Name;

    public ProcessDeclarations Declarations { get; } = declarations;

    /// <summary>See <see cref="RoundTrip"/>.</summary>
    public bool IsExact { get; init; }

    public void Check(Type type)
    {
        if (!PayloadTypes.IsNative(type))
            serializer.Check(Nullable.GetUnderlyingType(type) ?? type);
    }

    public void Serialize<T>(IBufferWriter<byte> writer, T value)
    {
        using SerializingNode node = new(Declarations.Runtime);
        if (json is null || writer is not ProtoWriter bytes)
            serializer.Serialize(writer, value);
        else if (verifies == false)
            json.Write(bytes, value);
        else
            new RoundTrip(json, Declarations.Warn, IsExact).WriteMessage(json, bytes, value, always: verifies == true);
    }

    public T? Deserialize<T>(ReadOnlySpan<byte> bytes)
    {
        using SerializingNode node = new(Declarations.Runtime);
        return serializer.Deserialize<T>(bytes);
    }
}
