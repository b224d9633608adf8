using System.Buffers;

namespace Paxtor;

/// <summary>
/// Writes and reads values that Paxtor does not write itself. Paxtor writes numbers, text, bytes, dates, GUIDs, pids
/// and enumerations. The default uses System.Text.Json. All nodes of a cluster must use the same serializer.
/// Implementations must be thread-safe.
/// </summary>
public interface IPayloadSerializer
{
    /// <summary>
    /// The name of the serializer. Nodes compare it when they connect, and refuse each other with a clear error when it
    /// differs.
    /// </summary>
    string Name { get; }

    /// <summary>Checks a type. Called for every type of a declared contract and every start argument.</summary>
    /// <param name="type">The type.</param>
    /// <exception cref="ContractException">The type cannot be sent. The message says why, and what to do.</exception>
    void Check(Type type);

    /// <summary>Writes a value.</summary>
    /// <typeparam name="T">The declared type.</typeparam>
    /// <param name="writer">Receives the bytes.</param>
    /// <param name="value">The value, never null.</param>
    void Serialize<T>(IBufferWriter<byte> writer, T value);

    /// <summary>Reads a value.</summary>
    /// <typeparam name="T">The declared type.</typeparam>
    /// <param name="bytes">The bytes that <see cref="Serialize"/> wrote. Valid only during the call.</param>
    T? Deserialize<T>(ReadOnlySpan<byte> bytes);
}
