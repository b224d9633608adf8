using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Serialization;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Converts dictionaries whose keys System.Text.Json cannot write as names, such as records and tuples. The name is
/// the key's JSON, so an empty dictionary is still <c>{}</c>. Thread-safe.
/// </summary>
/// <param name="options">The options of the serializer, which has this converter.</param>
/// <param name="plain">The same without it.</param>
/// <param name="computed">The computed properties, which are no part of a key.</param>
internal sealed class DictionaryKeys(
    JsonSerializerOptions options,
    JsonSerializerOptions plain,
    ComputedProperties computed
) : JsonConverterFactory
{
    // Skipping a property that another version has added to a key would merge entries.
    private readonly Lazy<JsonSerializerOptions> strict = new(() =>
    {
        JsonSerializerOptions copy = new(options)
        {
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
            WriteIndented = false,
        };
        copy.MakeReadOnly();
        return copy;
    });

    /// <summary>Whether a converter was made by this class.</summary>
    public static bool Made(JsonConverter converter) =>
        converter.GetType().DeclaringType is { } outer && KeptTypes.Definition(outer) == typeof(Of<,>);

    public override bool CanConvert(Type typeToConvert)
    {
        if (
            !typeof(System.Collections.IEnumerable).IsAssignableFrom(typeToConvert)
            || CollectionType.Of(typeToConvert)
                is not { IsKeyed: true, Item: { Name: "KeyValuePair`2", GenericTypeArguments: [var key, _] } } type
            || key == typeof(string)
            || !type.CanBuild && typeToConvert.IsAbstract
            || plain.TypeInfoResolver!.GetTypeInfo(typeToConvert, plain)?.Kind != JsonTypeInfoKind.Dictionary
            || plain.TypeInfoResolver.GetTypeInfo(key, plain) is not { } info
        )
            return false;
        return info.Converter.GetType().Assembly == typeof(JsonSerializer).Assembly
            ? info.Kind != JsonTypeInfoKind.None || key.IsGenericType && !key.IsEnum
            : !For(typeToConvert).ReadsNames(info);
    }

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        For(typeToConvert).Converter(typeToConvert, strict.Value, computed);

    /// <summary>Takes the attributes from such a property that System.Text.Json refuses beside a converter.</summary>
    public void Modify(JsonTypeInfo info)
    {
        foreach (JsonPropertyInfo property in info.Properties)
        {
            bool isPopulated = JsonRestorer.IsPopulated(info, property);
            if (!isPopulated && property.NumberHandling is null || !CanConvert(property.PropertyType))
                continue;
            (property.NumberHandling, property.ObjectCreationHandling) = (null, JsonObjectCreationHandling.Replace);
            if (
                isPopulated
                && property is { Get: not null, AttributeProvider: PropertyInfo member }
                && DataField.BackingField(member) is { } field
            )
                property.Set ??= field.SetValue;
        }
    }

    private static IPairs For(Type dictionary) =>
        Instances.Of<IPairs>(typeof(Of<,>), CollectionType.Of(dictionary).Item!.GenericTypeArguments);

    private interface IPairs
    {
        /// <summary>Whether the application's converter of the key handles names itself.</summary>
        bool ReadsNames(JsonTypeInfo key);

        JsonConverter Converter(Type dictionary, JsonSerializerOptions keys, ComputedProperties computed);
    }

    /// <summary>The code that depends on the types of the keys and values.</summary>
    internal sealed class Of<TKey, TValue> : IPairs
        where TKey : notnull
    {
        private static readonly bool HasOrder =
            typeof(IComparable<TKey>).IsAssignableFrom(typeof(TKey))
            || typeof(IComparable).IsAssignableFrom(typeof(TKey));

        // By trying, since a native program cannot see which methods a class overrides.
        public bool ReadsNames(JsonTypeInfo key)
        {
            Utf8JsonReader reader = new("""{"0":0}"""u8);
            reader.Read();
            reader.Read();
            try
            {
                (key.Converter as JsonConverter<TKey>)?.ReadAsPropertyName(ref reader, key.Type, key.Options);
                return true;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // The base class names the converter. Any other error only says that "0" is no valid key.
                return e is not NotSupportedException
                    || !e.Message.Contains(key.Converter.GetType().Name, StringComparison.Ordinal);
            }
        }

        public JsonConverter Converter(Type dictionary, JsonSerializerOptions keys, ComputedProperties computed) =>
            new Pairs(dictionary, keys, computed);

        /// <summary>Sorts a dictionary until the object that has it gives it its own comparer.</summary>
        private sealed class WrittenOrder(List<KeyValuePair<TKey, TValue>> pairs) : IComparer<TKey>
        {
            private Dictionary<TKey, int>? places;

            public int Compare(TKey? x, TKey? y)
            {
                places ??= pairs.Index().ToDictionary(static p => p.Item.Key, static p => p.Index);
                return places.TryGetValue(x!, out int first) && places.TryGetValue(y!, out int second)
                    ? first.CompareTo(second)
                    : Comparer<TKey>.Default.Compare(x, y);
            }
        }

        private sealed class Pairs(Type type, JsonSerializerOptions keys, ComputedProperties computed)
            : JsonConverter<IEnumerable<KeyValuePair<TKey, TValue>>>
        {
            public override bool CanConvert(Type typeToConvert) => typeToConvert == type;

            public override IEnumerable<KeyValuePair<TKey, TValue>> Read(
                ref Utf8JsonReader reader,
                Type typeToConvert,
                JsonSerializerOptions options
            )
            {
                if (reader.TokenType != JsonTokenType.StartObject)
                    throw new JsonException();
                List<KeyValuePair<TKey, TValue>> pairs = [];
                while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
                {
                    string name = reader.GetString()!;
                    reader.Read();
                    // With a ReferenceHandler, earlier releases have stored an empty dictionary with one of these.
                    if (name is "$id" or "$ref")
                        continue;
                    TKey key = JsonSerializer.Deserialize(name, Info<TKey>(keys)) ?? throw new JsonException();
                    pairs.Add(new(key, JsonSerializer.Deserialize(ref reader, Info<TValue>(options))!));
                }

                return (IEnumerable<KeyValuePair<TKey, TValue>>)Build(pairs);
            }

            public override void Write(
                Utf8JsonWriter writer,
                IEnumerable<KeyValuePair<TKey, TValue>> value,
                JsonSerializerOptions options
            )
            {
                Doubt.CheckComparer(value, type);
                Doubt.IsRaised |= !DataField.IsLibrary(value.GetType());
                writer.WriteStartObject();
                foreach ((TKey key, TValue item) in value)
                {
                    writer.WritePropertyName(NameOf(key));
                    JsonSerializer.Serialize(writer, item, Info<TValue>(options));
                }

                writer.WriteEndObject();
            }

            private static JsonTypeInfo<T> Info<T>(JsonSerializerOptions options) =>
                (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T));

            private byte[] NameOf(TKey key)
            {
                var outer = ComputedProperties.Omitted;
                ComputedProperties.Omitted = computed.In(typeof(TKey));
                try
                {
                    return JsonSerializer.SerializeToUtf8Bytes(key, Info<TKey>(keys));
                }
                finally
                {
                    ComputedProperties.Omitted = outer;
                }
            }

            private object Build(List<KeyValuePair<TKey, TValue>> pairs)
            {
                if (CollectionType.Of(type) is { CanBuild: true } known)
                    return known.Build(pairs, HasOrder || pairs.Count < 2 ? null : new WrittenOrder(pairs));
                if (type.Name == "FSharpMap`2")
                    return Activator.CreateInstance(
                        KeptTypes.Members(type),
                        pairs.Select(static p => Tuple.Create(p.Key, p.Value))
                    )!;
                var own = (IDictionary<TKey, TValue>)Activator.CreateInstance(KeptTypes.Members(type))!;
                pairs.ForEach(p => own[p.Key] = p.Value);
                return own;
            }
        }
    }
}
