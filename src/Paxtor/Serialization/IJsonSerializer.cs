using System.Buffers;
using System.Collections.Immutable;

namespace Paxtor.Serialization;

/// <summary>What the default serializer can tell beyond <see cref="IPayloadSerializer"/>.</summary>
internal interface IJsonSerializer : IPayloadSerializer
{
    /// <summary>Compares values, and knows which types have a converter.</summary>
    ValueComparer Comparer { get; }

    JsonStateReader States { get; }

    ComputedProperties Computed { get; }

    /// <summary>Writes a value without verifying it, and without the omitted computed properties.</summary>
    /// <returns>Whether it has a part that may not read back: see <see cref="Doubt"/>.</returns>
    bool Write<T>(IBufferWriter<byte> writer, T value, ImmutableHashSet<(Type, string)>? omitted = null);
}
