using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Serialization;

namespace Paxtor.State;

/// <summary>An object in a state, with what lets the next state's version of it be recognized.</summary>
/// <param name="info">Its type.</param>
/// <param name="value">The object, or a boxed struct.</param>
internal sealed class StateObject(JsonTypeInfo info, object value)
{
    /// <summary>Random, so that no key of a dictionary can imitate it. It is never stored.</summary>
    private static readonly string Tag = RandomNumberGenerator.GetHexString(16);

    public JsonTypeInfo Info => info;

    public object Value => value;

    /// <summary>Its id, or else the member that is most like one. Empty for the state itself.</summary>
    public string Label { get; private init; } = "";

    /// <summary>Whether the label identifies it: an id, or that of no other item in its list.</summary>
    public bool IsIdentified { get; private init; }

    public bool IsItem { get; private init; }

    /// <summary>The way to it through names, keys and the labels of items, which survives sorting a list.</summary>
    public string Path { get; private init; } = "";

    /// <summary>The path, with the index of each item whose label is not unique.</summary>
    public string Place { get; private init; } = "";

    /// <summary>The object at its position in the JSON that was passed to <see cref="In"/>.</summary>
    public JsonObject? Json { get; set; }

    /// <summary>Its stored members that its type lacks. Null until it is matched.</summary>
    public KeyValuePair<string, JsonElement>[]? Kept { get; set; }

    /// <summary>Lists the objects of a state by writing it, so that converters hide none.</summary>
    public static List<StateObject> In<T>(T state, JsonNode? stored, JsonStateReader json)
    {
        UnreadMembers written = new() { Tag = Tag };
        List<StateObject> all = [];
        UnreadMembers.CollectIn(written);
        try
        {
            byte[] tagged = JsonSerializer.SerializeToUtf8Bytes(state, json.Collecting.GetTypeInfo(typeof(T)));
            Walk(JsonElement.Parse(tagged, json.Syntax), stored, "", "", isUnique: null);
            return all;
        }
        finally
        {
            UnreadMembers.CollectIn(null);
        }

        // isUnique is null for what is no item of a list.
        void Walk(JsonElement node, JsonNode? twin, string path, string place, bool? isUnique)
        {
            if (node.ValueKind == JsonValueKind.Array)
            {
                JsonElement[] items = [.. node.EnumerateArray()];
                if (!items.Any(HasParts))
                    return;
                string[] labels = [.. items.Select(static i => LabelOf(i).Text)];
                Dictionary<string, int> counts = new(labels.CountBy(static l => l));
                for (int i = 0; i < items.Length; i++)
                {
                    (string step, bool isOnly) = ($"[{labels[i]}]", counts[labels[i]] == 1 && labels[i].Length > 0);
                    JsonNode? item = (twin as JsonArray)?.ElementAtOrDefault(i);
                    Walk(items[i], item, path + step, isOnly ? place + step : $"{place}{step}{i}", isOnly);
                }
            }

            if (node.ValueKind != JsonValueKind.Object)
                return;
            if (node.TryGetProperty(Tag, out JsonElement index))
            {
                (string label, bool isId) = path.Length == 0 ? ("", false) : LabelOf(node);
                if (isId && isUnique is null)
                    (path, place) = ($"{path}[{label}]", $"{place}[{label}]");
                UnreadMembers.Rest rest = written.Rests[index.GetInt32()];
                all.Add(
                    new StateObject(rest.Info, rest.Owner)
                    {
                        Label = label,
                        IsIdentified = isUnique ?? isId,
                        IsItem = isUnique is not null,
                        Path = path,
                        Place = place,
                        Json = twin as JsonObject,
                    }
                );
            }

            foreach (JsonProperty member in node.EnumerateObject().Where(static m => HasParts(m.Value)))
            {
                string step = $"/{member.Name.Length}:{member.Name}";
                Walk(member.Value, (twin as JsonObject)?[member.Name], path + step, place + step, isUnique: null);
            }
        }
    }

    private static bool HasParts(JsonElement value) => value.ValueKind is JsonValueKind.Object or JsonValueKind.Array;

    /// <summary>Takes <c>Id</c>, or else the first member that is text or named like a key, or else the first.</summary>
    private static (string Text, bool IsId) LabelOf(JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Object)
            return (HasParts(value) ? "" : value.GetRawText(), false);
        JsonProperty[] members =
        [
            .. value.EnumerateObject().Where(static m => m.Name is not ['$', ..] && m.Name != Tag),
        ];
        int id = Array.FindIndex(members, static m => m.Name.Equals("Id", StringComparison.OrdinalIgnoreCase));
        int best = id >= 0 ? id : Array.FindIndex(members, IsLikeKey);
        return members is [] ? ("", false) : (LabelOf(members[Math.Max(best, 0)].Value).Text, id >= 0);

        static bool IsLikeKey(JsonProperty member) =>
            member.Value.ValueKind == JsonValueKind.String
            || member.Name.EndsWith("Id", StringComparison.Ordinal)
            || member.Name.ToUpperInvariant() is "KEY" or "NUMBER" or [.., '_', 'I', 'D'];
    }
}
