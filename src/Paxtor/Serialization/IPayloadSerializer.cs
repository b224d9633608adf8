using System.Buffers;

namespace Paxtor;

/// <summary>
/// Serializes actor messages and states. The default implementation is <see cref="JsonPayloadSerializer"/>.
/// </summary>
/// <remarks>
/// Numbers, strings, bytes, dates, GUIDs, pids and enums are sent without it. All nodes of a cluster must use the same
/// serializer, and implementations must be thread-safe.
/// </remarks>
public interface IPayloadSerializer
{
    /// <summary>
    /// The serializer's name. Nodes compare it when they connect, and reject each other's actor calls if it differs.
    /// </summary>
    string Name { get; }

    /// <summary>
    /// Verifies that a type can be serialized. Called for each type in a registered contract and for each start
    /// argument.
    /// </summary>
    /// <param name="type">The type.</param>
    /// <exception cref="ContractException">The type cannot be sent. The message says why, and what to do.</exception>
    void Check(Type type);

    /// <summary>Serializes a value.</summary>
    /// <typeparam name="T">The declared type.</typeparam>
    /// <param name="writer">Receives the bytes.</param>
    /// <param name="value">The value, never null.</param>
    void Serialize<T>(IBufferWriter<byte> writer, T value);

    /// <summary>Deserializes a value.</summary>
    /// <typeparam name="T">The declared type.</typeparam>
    /// <param name="bytes">The bytes that <see cref="Serialize"/> wrote. Valid only during the call.</param>
    T? Deserialize<T>(ReadOnlySpan<byte> bytes);
}
