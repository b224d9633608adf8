using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Serialization;

namespace Paxtor.State;

/// <summary>An object in a state, with the hashes by which its version in the next state is recognized.</summary>
/// <param name="info">Its type.</param>
/// <param name="value">The object, or a boxed struct.</param>
internal sealed class StateObject(JsonTypeInfo info, object value)
{
    /// <summary>Random, so that no key of a dictionary can imitate it. It is never stored.</summary>
    private static readonly byte[] Tag = RandomNumberGenerator.GetItems("abcdefghijklmnop"u8, 16);

    public JsonTypeInfo Info => info;

    public object Value => value;

    public Location At { get; private init; }

    /// <summary>Whether it has an id of its own, or is the state itself.</summary>
    public bool HasId { get; private init; }

    /// <summary>Of the members that its type knows.</summary>
    public ulong Content { get; set; }

    /// <summary>The object at its position in the JSON that was passed to <see cref="In"/>.</summary>
    public JsonObject? Json { get; set; }

    /// <summary>Its stored members that its type lacks. Null until it is matched.</summary>
    public KeyValuePair<string, JsonElement>[]? Kept { get; set; }

    /// <summary>
    /// Lists the objects in a value that are akin to a sample, outer ones first. It writes the value for that, so that
    /// converters hide none.
    /// </summary>
    public static List<StateObject> In(
        object? state,
        Type type,
        JsonNode? stored,
        List<StateObject> samples,
        JsonStateReader json
    )
    {
        UnreadMembers written = new() { Tag = System.Text.Encoding.ASCII.GetString(Tag) };
        Predicate<Type> isWanted = AkinTo(samples);
        List<StateObject> all = [];
        int count;
        UnreadMembers.Current = written;
        try
        {
            JsonElement root = JsonSerializer.SerializeToElement(state, json.Collecting.GetTypeInfo(type));
            count = written.Rests.Count(r => isWanted(r.Info.Type));
            Walk(root, stored, default);
            return all;
        }
        finally
        {
            UnreadMembers.Current = null;
        }

        void Walk(JsonElement node, JsonNode? twin, Location at)
        {
            if (all.Count == count)
                return;
            if (node.ValueKind == JsonValueKind.Array && node.EnumerateArray().Any(HasParts))
            {
                (JsonElement Node, ulong Label)[] items =
                [
                    .. node.EnumerateArray().Select(i => (i, IdOf(i, RestOf(i)?.Info.Type) ?? LabelOf(i))),
                ];
                Dictionary<ulong, int> counts = new(items.CountBy(static i => i.Label));
                foreach ((int i, (JsonElement item, ulong label)) in items.Index())
                {
                    Location next = at.Then(label, isKey: true);
                    if (counts[label] > 1 || label == 0)
                        next = next with { Place = Mix(Mix(next.Place, (ulong)i), (ulong)items.Length) };
                    Walk(item, (twin as JsonArray)?.ElementAtOrDefault(i), next with { IsItem = true });
                }
            }

            if (node.ValueKind != JsonValueKind.Object)
                return;
            UnreadMembers.Rest? rest = RestOf(node);
            if (rest is not null)
            {
                ulong? id = IdOf(node, rest.Info.Type);
                bool isRoot = at == default;
                if (!isRoot && !at.IsItem && (id ?? HashOf(MembersOf(node).Take(1).Where(IsKey))) is > 0 and var key)
                    at = at.Then(key, isKey: true);
                if (isWanted(rest.Info.Type))
                    all.Add(
                        new StateObject(rest.Info, rest.Owner)
                        {
                            At = at,
                            HasId = isRoot || id is not null,
                            Content = HashOf(node),
                            Json = twin as JsonObject,
                        }
                    );
            }

            foreach (JsonProperty member in node.EnumerateObject().Where(static m => HasParts(m.Value)))
            {
                bool isKey = rest is null && IdOf(member.Value, RestOf(member.Value)?.Info.Type) is null;
                Walk(member.Value, (twin as JsonObject)?[member.Name], at.Then(NameOf(member), isKey));
            }
        }

        // Hashes the keys and the first text of an item, or else its first member. 0 if it has none.
        ulong LabelOf(JsonElement item)
        {
            // Neither a type discriminator nor a status tells items apart.
            IList<JsonPropertyInfo>? known = RestOf(item)?.Info.Properties;
            JsonProperty[] members = [.. MembersOf(item).Where(m => known?.Any(p => m.NameEquals(p.Name)) != false)];
            int text = Array.FindIndex(members, m =>
                m.Value.ValueKind == JsonValueKind.String
                && known?.Any(p => m.NameEquals(p.Name) && IsEnum(p.PropertyType)) != true
            );
            return HashOf(members.Where((m, i) => i == text || IsKey(m))) is > 0 and var label ? label
                : members is not [{ Value: var first }, ..] ? 0
                : HasParts(first) ? LabelOf(first)
                : HashOf(first);
        }

        UnreadMembers.Rest? RestOf(JsonElement node) =>
            node.ValueKind == JsonValueKind.Object && node.TryGetProperty(Tag, out JsonElement index)
                ? written.Rests[index.GetInt32()]
                : null;
    }

    /// <summary>Returns whether a type is that of a sample, or has the same polymorphic base.</summary>
    public static Predicate<Type> AkinTo(List<StateObject> samples)
    {
        Type[] bases = [.. samples.Select(static o => o.Info.Type).Distinct().Select(static t => BaseOf(t) ?? t)];
        return type => Array.Exists(bases, type.IsAssignableTo);

        static Type? BaseOf(Type? type) =>
            type is null
            || type.IsDefined(typeof(JsonDerivedTypeAttribute), inherit: false)
            || type.IsDefined(typeof(IsClosedTypeAttribute), inherit: false)
                ? type
                : BaseOf(type.BaseType);
    }

    private static bool IsEnum(Type type) => (Nullable.GetUnderlyingType(type) ?? type).IsEnum;

    /// <summary>Hashes <c>Id</c>, or the <c>OrderId</c> of an <c>Order</c>. Null if there is neither.</summary>
    private static ulong? IdOf(JsonElement value, Type? type)
    {
        string own = $"{type?.Name}Id";
        return MembersOf(value)
            .Where(m =>
                m.Name.Replace("_", "", StringComparison.Ordinal) is var name
                && (name is "Id" or "id" or "ID" || name.Equals(own, StringComparison.OrdinalIgnoreCase))
            )
            .Select(static m => (ulong?)HashOf(m.Value))
            .FirstOrDefault();
    }

    private static bool IsKey(JsonProperty member) =>
        member.Name is [.., 'I', 'd' or 'D'] or [.., '_', 'i', 'd'] or "Key" or "key";

    private static bool HasParts(JsonElement value) => value.ValueKind is JsonValueKind.Object or JsonValueKind.Array;

    private static IEnumerable<JsonProperty> MembersOf(JsonElement value) =>
        value.ValueKind != JsonValueKind.Object
            ? []
            : value
                .EnumerateObject()
                .Where(static m => !m.NameEquals(Tag) && !m.NameEquals("$id"u8) && !m.NameEquals("$type"u8));

    private static ulong HashOf(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Object => HashOf(MembersOf(value)),
            JsonValueKind.Array => value.EnumerateArray().Aggregate(1UL, static (hash, i) => Mix(hash, HashOf(i))),
            _ => HashOf(JsonMarshal.GetRawUtf8Value(value)),
        };

    private static ulong HashOf(IEnumerable<JsonProperty> members) =>
        members.Aggregate(0UL, static (hash, m) => Mix(Mix(hash, NameOf(m)), HashOf(m.Value)));

    private static ulong NameOf(JsonProperty member) => HashOf(JsonMarshal.GetRawUtf8PropertyName(member));

    private static ulong HashOf(ReadOnlySpan<byte> text)
    {
        ulong hash = 2;
        foreach (byte next in text)
            hash = Mix(hash, next);
        return hash;
    }

    // HashCode has 32 bits, which would collide among the items of a large state.
    private static ulong Mix(ulong hash, ulong next) =>
        Math.BigMul(hash ^ 0x9E3779B97F4A7C15, next ^ 0xD1B54A32D192ED03, out ulong low) ^ low;

    /// <summary>Hashes of the way to an object.</summary>
    /// <param name="Keys">Of dictionary keys, ids and the labels of items. It survives a move to another list.</param>
    /// <param name="Path">Also of the properties. It survives sorting a list.</param>
    /// <param name="Place">Also of index and count, for each item whose label is not unique.</param>
    /// <param name="IsItem">Whether the last step is into a list.</param>
    public readonly record struct Location(ulong Keys, ulong Path, ulong Place, bool IsItem)
    {
        public Location Then(ulong step, bool isKey) =>
            new(isKey ? Mix(Keys, step) : Keys, Mix(Path, step), Mix(Place, step), IsItem: false);
    }
}
