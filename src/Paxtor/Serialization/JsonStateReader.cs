using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Serialization;

/// <summary>Reads stored states and jobs, and tells what of them it has not read. Thread-safe.</summary>
/// <param name="options">The options of the serializer.</param>
/// <param name="plain">The same without <see cref="JsonRestorer"/>, as earlier releases read states.</param>
internal sealed class JsonStateReader(JsonSerializerOptions options, JsonSerializerOptions plain)
{
    public JsonSerializerOptions Options => options;

    public JsonSerializerOptions Collecting { get; } = UnreadMembers.Collecting(options);

    public JsonDocumentOptions Syntax =>
        new()
        {
            MaxDepth = options.MaxDepth,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        };

    public T? Read<T>(ReadOnlySpan<byte> bytes, UnreadMembers unread)
    {
        try
        {
            return ReadStrictly<T>(bytes, unread);
        }
        catch (Exception e) when (e is not (JsonException or OutOfMemoryException))
        {
            // A state must open although a setter or converter throws that plain reading does not call.
            unread.Rests.Clear();
            unread.Dropped.Add($"possibly some of {Encoding.UTF8.GetString(bytes)} ({e.Message})");
            return Deserialize<T>(bytes, plain);
        }
    }

    /// <summary>Like <see cref="Read"/>, but throws whatever the serializer would.</summary>
    public T? ReadStrictly<T>(ReadOnlySpan<byte> bytes, UnreadMembers unread)
    {
        if (options.UnmappedMemberHandling == JsonUnmappedMemberHandling.Disallow)
            Deserialize<T>(bytes, options);
        UnreadMembers.Current = unread;
        try
        {
            return Deserialize<T>(bytes, Collecting);
        }
        finally
        {
            UnreadMembers.Current = null;
        }
    }

    private static T? Deserialize<T>(ReadOnlySpan<byte> bytes, JsonSerializerOptions with)
    {
        // Only then are the metadata cached.
        with.MakeReadOnly();
        return JsonSerializer.Deserialize(bytes, (JsonTypeInfo<T>)with.GetTypeInfo(typeof(T)));
    }
}
