using System.Buffers;

namespace Paxtor.Serialization;

/// <summary>What the default serializer can tell beyond <see cref="IPayloadSerializer"/>.</summary>
internal interface IJsonSerializer : IPayloadSerializer
{
    /// <summary>Compares values, and knows which types have a converter.</summary>
    ValueComparer Comparer { get; }

    JsonStateReader States { get; }

    /// <summary>Writes a value without verifying it.</summary>
    /// <returns>Whether it has a part that may not read back: see <see cref="Doubt"/>.</returns>
    bool Write<T>(IBufferWriter<byte> writer, T value);
}
