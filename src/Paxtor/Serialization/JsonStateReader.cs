using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Serialization;

/// <summary>Reads stored states, and tells what of them it has not read. Thread-safe.</summary>
/// <param name="options">The options of the serializer.</param>
/// <param name="plain">The same without <see cref="JsonRestorer"/>, as earlier releases read states.</param>
internal sealed class JsonStateReader(JsonSerializerOptions options, JsonSerializerOptions plain)
{
    private readonly JsonSerializerOptions strict = new(options)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };
    private readonly JsonSerializerOptions collecting = DroppedProperties.Collecting(options);

    /// <param name="bytes">The state.</param>
    /// <param name="isStrict">Whether a property that the type does not have is an error.</param>
    /// <param name="dropped">Receives the name and value of everything that is stored and was not read.</param>
    public T? Read<T>(ReadOnlySpan<byte> bytes, bool isStrict, List<string> dropped)
    {
        (bool IsRead, T? Value) state = default;
        try
        {
            if (!isStrict)
                state = (true, Deserialize<T>(bytes, options));
            using DroppedProperties collected = new();
            T? read = Deserialize<T>(bytes, isStrict ? strict : collecting);
            dropped.AddRange(collected.Describe(options));
            return isStrict ? read : state.Value;
        }
        catch (Exception e) when (state.IsRead || e is not (JsonException or OutOfMemoryException))
        {
            // A state must open although a setter, getter or converter throws that plain reading does not call.
            T? read = state.IsRead ? state.Value : Deserialize<T>(bytes, plain);
            dropped.Add($"possibly some of {Encoding.UTF8.GetString(bytes)} ({e.Message})");
            return read;
        }
    }

    private static T? Deserialize<T>(ReadOnlySpan<byte> bytes, JsonSerializerOptions with)
    {
        // Only then are the metadata cached.
        with.MakeReadOnly();
        return JsonSerializer.Deserialize(bytes, (JsonTypeInfo<T>)with.GetTypeInfo(typeof(T)));
    }
}
