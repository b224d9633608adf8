using System.Buffers;

namespace Paxtor.Serialization;

/// <summary>What the default serializer can tell beyond <see cref="IPayloadSerializer"/>.</summary>
internal interface IJsonSerializer : IPayloadSerializer
{
    /// <summary>Compares values, and knows which types have a converter.</summary>
    ValueComparer Comparer { get; }

    /// <summary>Writes a value without verifying it.</summary>
    /// <returns>Whether it has a part that may not read back: see <see cref="Doubt"/>.</returns>
    bool Write<T>(IBufferWriter<byte> writer, T value);

    /// <summary>Reads a stored state.</summary>
    /// <param name="bytes">The state.</param>
    /// <param name="isStrict">Whether a property that the type does not have is an error.</param>
    /// <param name="dropped">Receives the name and value of everything that is stored and was not read.</param>
    T? ReadState<T>(ReadOnlySpan<byte> bytes, bool isStrict, List<string> dropped);
}
