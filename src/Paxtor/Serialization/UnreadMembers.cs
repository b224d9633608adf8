using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Serialization;

/// <summary>
/// Collects what a stored state or job has and its type does not read, at any depth. Each type gets extension data for
/// it, so names, derived types and converters count exactly as they do for the serializer.
/// </summary>
internal sealed class UnreadMembers
{
    /// <summary>What collects on this thread.</summary>
    [field: ThreadStatic]
    public static UnreadMembers? Current { get; set; }

    /// <summary>The objects whose extension data the serializer has asked for, in that order.</summary>
    public List<Rest> Rests { get; } = [];

    /// <summary>What cannot be written back, each as <c>Type.Name = value</c>.</summary>
    public List<string> Dropped { get; } = [];

    /// <summary>The members that converters have skipped, each as <c>Type.Name</c>.</summary>
    public List<string> SkippedNames { get; } = [];

    /// <summary>All members that were not read, each as <c>Type.Name</c>.</summary>
    public IEnumerable<string> Names =>
        Rests.SelectMany(static rest => rest.Unknown.Select(m => NameOf(rest.Info.Type, m.Key))).Concat(SkippedNames);

    /// <summary>For writing: the name under which each object gets its index in <see cref="Rests"/>.</summary>
    public string? Tag { get; init; }

    /// <summary>Returns the options with which the serializer collects. They know no computed properties.</summary>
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
        if (Current is null)
        {
            reader.Skip();
            return;
        }

        Current.SkippedNames.Add(NameOf(type, name));
        Current.Dropped.Add(Describe(type, name, JsonElement.ParseValue(ref reader)));
    }

    public static string Describe(Type type, string name, JsonElement value) =>
        $"{NameOf(type, name)} = {value.GetRawText()}";

    private static string NameOf(Type type, string name) => $"{Difference.NameOf(type)}.{name}";

    private static void AddRest(JsonTypeInfo info)
    {
        if (info.Kind != JsonTypeInfoKind.Object)
            return;
        if (info.UnmappedMemberHandling is not null || info.Properties.Any(static p => p.IsExtensionData))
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
                // A converter may keep these options, and use them for other values.
                Getter = owner => Current?.Add(info, owner, computed) ?? [],
                Setter = static (_, _) => { },
            }
        );
        info.Properties.Add(rest);
    }

    private Dictionary<string, JsonElement> Add(JsonTypeInfo info, object owner, JsonPropertyInfo[] computed)
    {
        if (Tag is not null || Rests is [] || Rests[^1].Owner != owner)
            Rests.Add(new Rest(info, owner, computed, new(StringComparer.Ordinal)));
        if (Tag is not null)
            Rests[^1].Values[Tag] = JsonSerializer.SerializeToElement(Rests.Count - 1, PrimitiveJson.Default.Int32);
        return Rests[^1].Values;
    }

    /// <summary>Stored members of an object that it has not read. An object can have several of these.</summary>
    public sealed record Rest(
        JsonTypeInfo Info,
        object Owner,
        JsonPropertyInfo[] Computed,
        Dictionary<string, JsonElement> Values
    )
    {
        public IEnumerable<KeyValuePair<string, JsonElement>> Unknown => Values.Where(v => FindComputed(v.Key) is null);

        public StringComparer Names =>
            Info.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

        public JsonPropertyInfo? FindComputed(string name) => Array.Find(Computed, p => Names.Equals(p.Name, name));
    }
}
