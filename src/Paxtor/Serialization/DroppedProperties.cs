using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Serialization;

/// <summary>
/// Collects what a stored state has and its type does not read, at any depth. Each type gets extension data for it, so
/// names, derived types and converters count exactly as they do for the serializer.
/// </summary>
internal sealed class DroppedProperties : IDisposable
{
    [ThreadStatic]
    private static DroppedProperties? current;

    private readonly List<Rest> rests = [];

    /// <summary>Collects on this thread until it is disposed.</summary>
    public DroppedProperties() => current = this;

    /// <summary>Returns the options with which reading collects.</summary>
    public static JsonSerializerOptions Collecting(JsonSerializerOptions options) =>
        new(options)
        {
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
            // A source-generated context lacks the type of the extension data.
            TypeInfoResolver = JsonTypeInfoResolver
                .Combine(options.TypeInfoResolver, PrimitiveJson.Default)
                .WithAddedModifier(AddRest),
        };

    /// <summary>Skips a value that a converter has no place for.</summary>
    public static void Skip(ref Utf8JsonReader reader, Type type, string name)
    {
        if (current is null)
            reader.Skip();
        else
            current.Add(type, null, []).Add(name, JsonElement.ParseValue(ref reader));
    }

    /// <summary>Returns each as <c>Type.Name = value</c>.</summary>
    /// <param name="options">The options that write states.</param>
    public IEnumerable<string> Describe(JsonSerializerOptions options) =>
        from rest in rests
        from stored in rest.Values
        where
            Array.Find(rest.Computed, p => p.Name == stored.Key) is not { } computed
            || IsLost(stored.Value, computed, rest.Owner!, options)
        select $"{Difference.NameOf(rest.Type)}.{stored.Key} = {stored.Value.GetRawText()}";

    public void Dispose() => current = null;

    private static void AddRest(JsonTypeInfo info)
    {
        if (
            info.Kind != JsonTypeInfoKind.Object
            || info.UnmappedMemberHandling is not null
            || info.Properties.Any(static p => p.IsExtensionData)
        )
            return;
        JsonPropertyInfo[] computed =
        [
            .. info.Properties.Where(p => p.Get is not null && !JsonRestorer.IsCarried(info, p)),
        ];
        foreach (JsonPropertyInfo property in computed)
            info.Properties.Remove(property);
        JsonPropertyInfo rest = JsonMetadataServices.CreatePropertyInfo(
            info.Options,
            new JsonPropertyInfoValues<Dictionary<string, JsonElement>>
            {
                IsProperty = true,
                IsPublic = true,
                IsExtensionData = true,
                DeclaringType = info.Type,
                PropertyName = "<rest>",
                JsonPropertyName = "<rest>",
                Getter = owner => current!.Add(info.Type, owner, computed),
                Setter = static (_, _) => { },
            }
        );
        info.Properties.Add(rest);
    }

    /// <summary>
    /// Whether a computed property has lost its value, as <c>Balance => Saldo</c> after a renaming. Other changes are
    /// what computed properties are for.
    /// </summary>
    private static bool IsLost(
        JsonElement stored,
        JsonPropertyInfo computed,
        object owner,
        JsonSerializerOptions options
    )
    {
        if (IsEmpty(stored))
            return false;
        if (computed.Get!(owner) is not { } now)
            return true;
        if (computed.CustomConverter is not null)
            return false;
        JsonElement written = JsonSerializer.SerializeToElement(now, options.GetTypeInfo(computed.PropertyType));
        bool isDefault = now is ValueType && now.Equals(ValueComparer.DefaultOf(now.GetType()));
        return (isDefault || IsEmpty(written)) && !JsonElement.DeepEquals(stored, written);
    }

    private static bool IsEmpty(JsonElement value) => value.GetRawText() is "null" or "\"\"" or "[]" or "{}";

    private Dictionary<string, JsonElement> Add(Type type, object? owner, JsonPropertyInfo[] computed)
    {
        rests.Add(new Rest(type, owner, computed, new(StringComparer.Ordinal)));
        return rests[^1].Values;
    }

    private sealed record Rest(
        Type Type,
        object? Owner,
        JsonPropertyInfo[] Computed,
        Dictionary<string, JsonElement> Values
    );
}
