using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Paxtor.Serialization;
using Member = System.Collections.Generic.KeyValuePair<string, System.Text.Json.JsonElement>;

namespace Paxtor.State;

/// <summary>
/// The stored members that a state's type lacks, such as a property that a newer version has added. Each save writes
/// them back into the objects that they belong to, so that a rolling update or a rollback loses nothing. Immutable.
/// </summary>
/// <param name="json">The reader of states.</param>
/// <param name="objects">The objects of the last state, of those types that have such members.</param>
internal sealed class KeptMembers(JsonStateReader json, List<StateObject> objects)
{
    /// <summary>Finds the place of the unread members in a state. Returns null if it has none.</summary>
    /// <exception cref="JsonException">A save could not write one back.</exception>
    public static KeptMembers? Of<T>(T state, ReadOnlySpan<byte> stored, UnreadMembers unread, JsonStateReader json)
    {
        List<StateObject> read =
        [
            .. unread
                .Rests.Where(static r => r.Unknown.Any())
                .GroupBy(static r => r.Owner, ReferenceEqualityComparer.Instance)
                .Select(static g => new StateObject(g.First().Info, g.Key!)
                {
                    Kept = [.. g.SelectMany(static r => r.Unknown)],
                }),
        ];
        if (read is [])
            return null;
        List<StateObject> found = StateObject.In(
            state,
            typeof(T),
            JsonNode.Parse(stored, null, json.Syntax),
            read,
            json
        );
        HashSet<(Type, string)> names = [.. read.SelectMany(static o => o.Kept!.Select(m => (o.Info.Type, m.Key)))];
        HashSet<StateObject> left = [.. read];
        Match(left, found, static o => new Reference(o.Value));
        // Structs, and the copies of a constructor. What is stored at their positions tells equal ones apart.
        foreach (StateObject copied in left)
            copied.Content = StateObject.In(copied.Value, copied.Info.Type, null, [copied], json)[0].Content;
        Match(left, found, o => (o.Content, Stored(o)));
        Match(left, found, static o => o.Content);
        // Each save numbers its references anew.
        if (json.Options.ReferenceHandler is { } references && references != ReferenceHandler.IgnoreCycles)
            left.UnionWith(read.Where(static o => o.Kept!.Any(static m => HasReferences(m.Value))));
        if (left.FirstOrDefault() is { } lost)
            throw new JsonException(
                $"{Difference.NameOf(lost.Info.Type)} has no property '{lost.Kept![0].Key}', and a save could not "
                    + "write it back: a set merges its object with another, code changes or removes it while it is "
                    + "read, or a ReferenceHandler numbers it."
            );
        return Keep(json, found);

        string Stored(StateObject o) =>
            string.Concat(
                o.Kept?.Select(m => m.Key + Parse(m.Value, json)?.ToJsonString())
                    ?? (o.Json ?? [])
                        .Where(m => names.Contains((o.Info.Type, m.Key)))
                        .Select(static m => m.Key + m.Value?.ToJsonString())
            );
    }

    /// <summary>Writes the next state with the members.</summary>
    /// <param name="state">The next state.</param>
    /// <param name="bytes">What the serializer has written for it.</param>
    /// <param name="target">Receives the bytes to store.</param>
    /// <param name="dropped">Receives the members of objects that were replaced, or changed beyond recognition.</param>
    /// <returns>What to keep once that state is saved.</returns>
    public KeptMembers? Write<T>(T state, ReadOnlySpan<byte> bytes, IBufferWriter<byte> target, List<string> dropped)
    {
        JsonNode root = JsonNode.Parse(bytes, null, json.Syntax)!;
        List<StateObject> next = StateObject.In(state, typeof(T), root, objects, json);
        next.RemoveAll(static o => o.Json is null);
        HashSet<StateObject> left = [.. objects];
        // Unchanged objects, and those that are changed in place, wherever they are.
        Match(left, next, static o => (new Reference(o.Value), o.At.Place));
        Match(left, next, static o => new Reference(o.Value), copied: objects);
        // Equal copies, then changed ones. A wrong value is worse than a lost one, so only an id proves a move.
        Match(left, next, static o => (o.Content, o.At.Place));
        // Among namesakes that are being edited, one may come to equal what its neighbour was.
        HashSet<ulong> before = [.. left.Select(static o => o.Content)];
        HashSet<ulong> edited =
        [
            .. next.Where(o => o is { Kept: null, Value: not ValueType } && !before.Contains(o.Content))
                .Select(static o => o.At.Path),
        ];
        Match(left, next, o => edited.Contains(o.At.Path) ? o.At.Place : null);
        Match(left, next, static o => (o.Content, o.At.Path));
        Match(left, next, static o => o.At.Place);
        Match(left, next, static o => o.HasId ? o.At.Keys : null);
        Match(left, next, static o => o.Value is ValueType ? (o.Content, o.At.Keys) : null);
        // The original has moved on, as to a history.
        Match(left, next, static o => o.HasId && !o.At.IsItem ? o.At.Place : null, copied: objects);

        // Without a new object of its type, one that is left has just been removed.
        List<StateObject> added = next.FindAll(static o => o.Kept is null);
        Predicate<Type> isAdded = StateObject.AkinTo(added);
        HashSet<ulong> refilled = [.. added.Where(static o => !o.At.IsItem).Select(static o => o.At.Place)];
        foreach (
            StateObject gone in objects.Where(o =>
                left.Contains(o) && isAdded(o.Info.Type) || refilled.Contains(o.At.Place)
            )
        )
            dropped.AddRange(gone.Kept!.Select(m => UnreadMembers.Describe(gone.Info.Type, m.Key, m.Value)));
        foreach (StateObject one in next)
        {
            // After a type discriminator, and before the properties: if a kept member is a second view of the same
            // field, the present value must be read last.
            int at = one.Json!.TakeWhile(m => !one.Info.Properties.Any(p => p.Name == m.Key)).Count();
            foreach (Member member in (one.Kept ?? []).Where(m => !one.Json!.ContainsKey(m.Key)))
                one.Json!.Insert(at++, member.Key, Parse(member.Value, json));
        }

        int depth = json.Options.MaxDepth == 0 ? 64 : json.Options.MaxDepth;
        using (Utf8JsonWriter writer = new(target, new() { Encoder = json.Options.Encoder, MaxDepth = depth }))
            root.WriteTo(writer);
        return Keep(json, next);
    }

    /// <summary>Gives each unmatched object the members of an earlier one of the same type and key.</summary>
    /// <param name="left">The earlier objects that are unmatched.</param>
    /// <param name="next">The present objects.</param>
    /// <param name="key">Returns null for an object that takes no part.</param>
    /// <param name="copied">The earlier objects, if each may match any number of times.</param>
    private static void Match(
        HashSet<StateObject> left,
        List<StateObject> next,
        Func<StateObject, object?> key,
        List<StateObject>? copied = null
    )
    {
        Dictionary<(Type, object?), Queue<StateObject>>? earlier = null;
        foreach (StateObject one in next.Where(static o => o.Kept is null))
        {
            earlier ??= (copied ?? left.AsEnumerable())
                .GroupBy(o => (o.Info.Type, key(o)))
                .ToDictionary(static g => g.Key, static g => new Queue<StateObject>(g));
            if (key(one) is not { } own || earlier.GetValueOrDefault((one.Info.Type, own)) is not { Count: > 0 } same)
                continue;
            StateObject match = copied is null ? same.Dequeue() : same.Peek();
            one.Kept = match.Kept;
            left.Remove(match);
        }
    }

    private static KeptMembers? Keep(JsonStateReader json, List<StateObject> objects)
    {
        foreach (StateObject one in objects)
            (one.Kept, one.Json) = (one.Kept ?? [], null);
        return objects.Exists(static o => o.Kept is not []) ? new KeptMembers(json, objects) : null;
    }

    private static JsonNode? Parse(JsonElement value, JsonStateReader json) =>
        JsonNode.Parse(value.GetRawText(), null, json.Syntax);

    public static bool HasReferences(JsonElement value) =>
        value.GetRawText().Contains("{\"$", StringComparison.Ordinal);

    /// <summary>Compares by reference, so a boxed struct equals no other.</summary>
    private readonly record struct Reference(object Value)
    {
        public bool Equals(Reference other) => Value == other.Value;

        public override int GetHashCode() => RuntimeHelpers.GetHashCode(Value);
    }
}
