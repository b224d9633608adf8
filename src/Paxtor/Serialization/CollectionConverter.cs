using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Serialization;

/// <summary>
/// Reads the collections that System.Text.Json writes, but cannot read or reads reversed. It writes the same bytes, so
/// stored states need no change.
/// </summary>
/// <param name="numbers">How the property or its class writes numbers; null as the options say.</param>
/// <param name="reverses">Whether to read a stack reversed, for a class that turns it around itself.</param>
internal sealed class CollectionConverter(JsonNumberHandling? numbers = null, bool reverses = false)
    : JsonConverterFactory
{
    private static readonly Type[] Types =
    [
        typeof(IReadOnlySet<>),
        typeof(ReadOnlySet<>),
        typeof(ReadOnlyCollection<>),
        typeof(ReadOnlyDictionary<,>),
        typeof(ImmutableStack<>),
        typeof(IImmutableStack<>),
        typeof(ConcurrentBag<>),
    ];

    public static bool Handles(Type type) =>
        type.IsGenericType && Array.IndexOf(Types, type.GetGenericTypeDefinition()) >= 0;

    /// <summary>Whether a converter was made by this class, and not by the application.</summary>
    public static bool Made(JsonConverter converter) =>
        converter.GetType().DeclaringType == typeof(CollectionConverter);

    public override bool CanConvert(Type typeToConvert) => reverses || Handles(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        CollectionBuilder
            .For(typeToConvert.GenericTypeArguments)
            .Converter(typeToConvert.GetGenericTypeDefinition(), this, options);

    /// <summary>Makes a converter that writes a collection as one type, and reads it as another.</summary>
    /// <remarks>The caller makes the metadata, because a source-generated context has only that of the items.</remarks>
    public JsonConverter Make<T, TWritten, TRead>(JsonTypeInfo<TWritten> written, JsonTypeInfo<TRead> read)
        where T : TWritten
    {
        written.NumberHandling = read.NumberHandling = numbers;
        return new Through<T, TWritten, TRead>(written, read, reverses);
    }

    private sealed class Through<T, TWritten, TRead>(
        JsonTypeInfo<TWritten> written,
        JsonTypeInfo<TRead> read,
        bool reverses
    ) : JsonConverter<T>
        where T : TWritten
    {
        private readonly CollectionType type = CollectionType.Of(typeof(T));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            T value = (T)type.Build(JsonSerializer.Deserialize(ref reader, read)!);
            return reverses ? (T)type.Reverse(value) : value;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            if (type.IsKeyed)
                Doubt.CheckComparer(value!, typeof(T));
            JsonSerializer.Serialize(writer, value, written);
        }
    }
}
