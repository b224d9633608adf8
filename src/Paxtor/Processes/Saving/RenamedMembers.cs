using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Serialization;
using Rest = Paxtor.Serialization.UnreadMembers.Rest;

namespace Paxtor.State;

/// <summary>
/// Tells a renamed property from one that another version has added. Both leave a stored member unread, but only a
/// renaming also leaves a property of the same object without its value.
/// </summary>
internal static class RenamedMembers
{
    /// <summary>Checks a state that has been read, and adds to <see cref="UnreadMembers.Dropped"/>.</summary>
    /// <param name="json">Its reader.</param>
    /// <param name="state">The state as it is stored.</param>
    /// <param name="unread">What has not been read.</param>
    /// <param name="mayDrop">Whether the type has a higher version than the state.</param>
    /// <exception cref="JsonException">A property seems to be renamed, and may not be dropped.</exception>
    public static void Check(JsonStateReader json, ReadOnlySpan<byte> state, UnreadMembers unread, bool mayDrop)
    {
        Dictionary<(string, string), Siblings>? siblings = null;
        foreach (Rest rest in unread.Rests)
        {
            foreach ((string name, JsonElement stored) in rest.Values.OrderBy(v => rest.FindComputed(v.Key) is null))
            {
                JsonPropertyInfo? computed = rest.FindComputed(name);
                JsonElement? now = computed is null ? null : ValueOf(computed, rest.Owner, json.Options);
                if (computed is null ? mayDrop : now is not { } value || JsonElement.DeepEquals(stored, value))
                    continue;
                if (siblings is null)
                {
                    HashSet<string> names = new(unread.Rests.SelectMany(static r => r.Values.Keys), rest.Names);
                    HashSet<string> known = new(
                        unread.Rests.SelectMany(static r => r.Info.Properties).Select(static p => p.Name),
                        rest.Names
                    );
                    FindSiblings(JsonElement.Parse(state, json.Syntax), names, known, siblings = []);
                }

                JsonPropertyInfo[] heirs = siblings.TryGetValue((name, stored.GetRawText()), out Siblings? beside)
                    ? [.. Missing(rest.Info, beside).Where(p => MayReplace(stored, p, rest.Owner, json.Options))]
                    : [];
                JsonPropertyInfo? heir = Array.Find(heirs, p => !mayDrop && (computed is null || IsAlias(computed, p)));
                // Another change is no error, since a computed property may also depend on the time.
                if (
                    heir is null
                    && now is { } changed
                    && (heirs is not [] || mayDrop && IsEmpty(changed) && !IsEmpty(stored))
                )
                    unread.Dropped.Add(UnreadMembers.Describe(rest.Info.Type, name, stored));
                else if (heir is not null)
                    throw new JsonException(
                        $"{Difference.NameOf(rest.Info.Type)} does not read '{name}', and the state has no "
                            + $"'{heir.Name}', so it may have been renamed. If so, put [JsonPropertyName(\"{name}\")] "
                            + $"on {heir.Name}. If not, declare {name} with [JsonIgnore], which drops its value."
                    );
            }
        }
    }

    /// <remarks>
    /// A save puts the members that it keeps first. Such a leftover, as of a deleted property, must not make each later
    /// addition look like its new name.
    /// </remarks>
    private static IEnumerable<JsonPropertyInfo> Missing(JsonTypeInfo info, Siblings stored)
    {
        int end = info.Properties.Any(p => stored.Before.Contains(p.Name))
            ? info.Properties.Count
            : info.Properties.TakeWhile(p => !stored.All.Contains(p.Name)).Count();
        return info.Properties.Where((p, i) => !stored.All.Contains(p.Name) && (i < end || LacksDefault(p)));
    }

    /// <summary>Whether a getter only returns another property, as in <c>Balance => Saldo</c>.</summary>
    private static bool IsAlias(JsonPropertyInfo computed, JsonPropertyInfo of) =>
        MethodCode
            .Of((computed.AttributeProvider as PropertyInfo)?.GetMethod)
            .FindAll(static i => i.Member is not null || i.Is("ldc"))
            is [{ Member: { } only }]
        && only.Name == (of.AttributeProvider as PropertyInfo)?.GetMethod?.Name;

    private static bool LacksDefault(JsonPropertyInfo property) =>
        property.AssociatedParameter is { HasDefaultValue: false, IsMemberInitializer: false };

    /// <summary>For each name and value of the given members, finds the known names stored beside it.</summary>
    private static void FindSiblings(
        JsonElement value,
        HashSet<string> names,
        HashSet<string> known,
        Dictionary<(string, string), Siblings> found
    )
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            foreach (JsonElement item in value.EnumerateArray())
                FindSiblings(item, names, known, found);
        }
        else if (value.ValueKind == JsonValueKind.Object)
        {
            (int Index, string Item)[] all =
            [
                .. value.EnumerateObject().Select(static m => m.Name).Index().Where(m => known.Contains(m.Item)),
            ];
            foreach ((int at, JsonProperty member) in value.EnumerateObject().Index())
            {
                FindSiblings(member.Value, names, known, found);
                if (!names.Contains(member.Name))
                    continue;
                (string, string) key = (member.Name, member.Value.GetRawText());
                if (!found.TryGetValue(key, out Siblings? beside))
                    found[key] = beside = new(new(names.Comparer), new(names.Comparer));
                beside.All.UnionWith(all.Select(static m => m.Item));
                beside.Before.UnionWith(all.Where(m => m.Index < at).Select(static m => m.Item));
            }
        }
    }

    /// <summary>Whether a property that the state lacks has no default, or could take the stored value.</summary>
    private static bool MayReplace(JsonElement stored, JsonPropertyInfo added, object owner, JsonSerializerOptions json)
    {
        if (added.Get is null || added.IsExtensionData)
            return false;
        try
        {
            object? now = added.Get(owner);
            // Every version leaves such a value out, so its absence means nothing.
            if (
                !(
                    added.ShouldSerialize?.Invoke(owner, now)
                    ?? !ComputedProperties.IsLeftOut(json, now, added.PropertyType)
                )
            )
                return false;
            if (LacksDefault(added))
                return true;
            if (stored.ValueKind == JsonValueKind.Null)
                return false;
            if (ValueOf(added, owner, json) is not { } written)
                return !StateObject.IsEnum(added.PropertyType)
                    || stored.ValueKind is JsonValueKind.String or JsonValueKind.Number;
            // An unset flag that stays unset.
            if (stored.ValueKind == written.ValueKind)
                return stored.ValueKind != JsonValueKind.False;
            stored.Deserialize(json.GetTypeInfo(added.PropertyType));
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The stored value is of another kind, or else the property has no usable default.
            return e is not JsonException;
        }
    }

    /// <summary>Returns a property as JSON. Null if it has its own converter, or cannot be written.</summary>
    private static JsonElement? ValueOf(JsonPropertyInfo property, object owner, JsonSerializerOptions json)
    {
        try
        {
            return property.CustomConverter is null
                ? JsonSerializer.SerializeToElement(property.Get!(owner), json.GetTypeInfo(property.PropertyType))
                : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The state must open all the same. A save reports it, if it writes the property.
            return null;
        }
    }

    private static bool IsEmpty(JsonElement value) =>
        value.GetRawText() is "null" or "\"\"" or "[]" or "{}" or "0" or "false";

    private sealed record Siblings(HashSet<string> All, HashSet<string> Before);
}
