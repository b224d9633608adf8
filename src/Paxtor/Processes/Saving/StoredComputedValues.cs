using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Serialization;
using Rest = Paxtor.Serialization.UnreadMembers.Rest;

namespace Paxtor.State;

/// <summary>
/// Finds the stored values that a save would overwrite, because their property has become a computed one. If it only
/// forwards to its new name, as in <c>Balance => Saldo</c>, the value is kept like that of any renamed property.
/// </summary>
internal static class StoredComputedValues
{
    /// <summary>Turns such values into unknown members, or adds them to <see cref="UnreadMembers.Dropped"/>.</summary>
    public static void Check<T>(IJsonSerializer json, ReadOnlySpan<byte> state, UnreadMembers unread, bool isOldVersion)
    {
        if (unread.Rests is [])
            return;
        HashSet<JsonPropertyInfo> kept = [];
        Dictionary<JsonPropertyInfo, bool> lacksInput = [];
        foreach (Rest rest in unread.Rests)
        {
            foreach ((string name, JsonElement stored) in rest.Values)
            {
                JsonPropertyInfo? computed = rest.FindComputed(name);
                if (computed is null || !Differs(stored, computed, rest.Owner, json.States.Options))
                    continue;
                bool canOmit = json.Computed.In(typeof(T)).Contains((rest.Info.Type, computed.Name));
                if (canOmit && IsAlias(computed, rest.Info) && !KeptMembers.HasReferences(stored))
                {
                    kept.Add(computed);
                    continue;
                }

                // If all its inputs are stored, the value differs for a harmless reason, such as the time.
                if (!lacksInput.ContainsKey(computed))
                    lacksInput[computed] = LacksInput(JsonElement.Parse(state, json.States.Syntax), name, rest);
                if (isOldVersion || lacksInput[computed])
                    unread.Dropped.Add(UnreadMembers.Describe(rest.Info.Type, name, stored));
            }
        }

        // For all objects of the type, since a save either computes a property or omits it.
        for (int i = 0; kept.Count > 0 && i < unread.Rests.Count; i++)
            unread.Rests[i] = unread.Rests[i] with { Computed = [.. unread.Rests[i].Computed.Except(kept)] };
    }

    private static IEnumerable<JsonPropertyInfo> DataOf(JsonTypeInfo type) =>
        type.Properties.Where(static p => p.Get is not null && !p.IsExtensionData);

    private static MethodInfo? GetterOf(JsonPropertyInfo property) =>
        (property.AttributeProvider as PropertyInfo)?.GetMethod;

    private static bool IsAlias(JsonPropertyInfo computed, JsonTypeInfo type)
    {
        List<Instruction> inputs = MethodCode
            .Of(GetterOf(computed))
            .FindAll(static i => i.Member is not null || i.Is("ldc"));
        return inputs is [{ Member: MethodInfo only }] && DataOf(type).Any(p => GetterOf(p)?.Name == only.Name);
    }

    /// <summary>Whether a stored object has the computed property, but not all the data of its type.</summary>
    private static bool LacksInput(JsonElement value, string computed, Rest rest)
    {
        if (value.ValueKind == JsonValueKind.Array)
            return value.EnumerateArray().Any(item => LacksInput(item, computed, rest));
        if (value.ValueKind != JsonValueKind.Object)
            return false;
        HashSet<string> names = new(value.EnumerateObject().Select(static m => m.Name), rest.Names);
        if (names.Contains(computed) && !names.IsSupersetOf(DataOf(rest.Info).Select(static p => p.Name)))
            return true;
        return value.EnumerateObject().Any(member => LacksInput(member.Value, computed, rest));
    }

    private static bool Differs(JsonElement stored, JsonPropertyInfo computed, object owner, JsonSerializerOptions json)
    {
        if (computed.CustomConverter is not null)
            return false;
        try
        {
            JsonTypeInfo type = json.GetTypeInfo(computed.PropertyType);
            return !JsonElement.DeepEquals(stored, JsonSerializer.SerializeToElement(computed.Get!(owner), type));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The state must open all the same. A save reports it, if it writes the property.
            return false;
        }
    }
}
