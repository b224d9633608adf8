using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Serialization;

/// <summary>
/// Reads the collections that System.Text.Json writes, but cannot read or reads reversed. It writes the same bytes, so
/// stored states and older nodes need no change.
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

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        Type[] arguments = typeToConvert.GenericTypeArguments;
        (Type written, Type read) =
            arguments.Length == 1
                ? (typeof(IEnumerable<>), typeof(List<>))
                : (typeof(IReadOnlyDictionary<,>), typeof(Dictionary<,>));
        Type converter = typeof(Through<,,>).MakeGenericType(
            typeToConvert,
            written.MakeGenericType(arguments),
            read.MakeGenericType(arguments)
        );
        return (JsonConverter)Activator.CreateInstance(converter, options, numbers, reverses)!;
    }

    // It makes the metadata itself, because a source-generated context has only that of the items.
    private sealed class Through<T, TWritten, TRead> : JsonConverter<T>
        where T : TWritten
        where TRead : new()
    {
        private readonly CollectionType type = CollectionType.Of(typeof(T));
        private readonly JsonTypeInfo<TWritten> written;
        private readonly JsonTypeInfo<TRead> read;
        private readonly bool reverses;

        public Through(JsonSerializerOptions options, JsonNumberHandling? numbers, bool reverses)
        {
            this.reverses = reverses;
            written = JsonTypeInfo.CreateJsonTypeInfo<TWritten>(options);
            read = JsonTypeInfo.CreateJsonTypeInfo<TRead>(options);
            read.CreateObject = static () => new TRead();
            written.NumberHandling = read.NumberHandling = numbers;
        }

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
