using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Writes a proxy as its <see cref="ProxyAddress"/>, and reads that as a proxy of the declared contract that calls
/// through the <see cref="SerializingNode"/>, since nodes can share a serializer. As a resolver, it spares JSON
/// contexts from listing contracts.
/// </summary>
/// <param name="serializer">The serializer that has this converter.</param>
internal sealed class ProxyJsonConverter(IPayloadSerializer serializer) : JsonConverterFactory, IJsonTypeInfoResolver
{
    public static bool IsContract(Type type) =>
        type.IsInterface && type.IsDefined(typeof(ProcessContractAttribute), inherit: false);

    /// <summary>Whether a converter was made by this class, and not by the application.</summary>
    public static bool Made(JsonConverter converter) => converter.GetType().DeclaringType == typeof(ProxyJsonConverter);

    // A converter in the options would override these attributes.
    public override bool CanConvert(Type typeToConvert) =>
        IsContract(typeToConvert)
        && !typeToConvert.IsDefined(typeof(JsonConverterAttribute), inherit: false)
        && !typeToConvert.IsDefined(typeof(JsonDerivedTypeAttribute), inherit: false);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        ContractCatalog.Get(typeToConvert).CreateJson(this, options).Converter;

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options) =>
        CanConvert(type) && options.Converters.FirstOrDefault(c => c.CanConvert(type)) == this
            ? ContractCatalog.Get(type).CreateJson(this, options)
            : null;

    public JsonTypeInfo Create<TContract>(JsonSerializerOptions options)
        where TContract : class =>
        JsonMetadataServices.CreateValueInfo<TContract>(options, new Of<TContract>(serializer));

    private sealed class Of<T>(IPayloadSerializer serializer) : JsonConverter<T>
        where T : class
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType is not (JsonTokenType.String or JsonTokenType.PropertyName))
                throw Malformed(JsonElement.ParseValue(ref reader).GetRawText(), null);
            (string text, ProcessRuntime? node) = (reader.GetString()!, SerializingNode.Current);
            ProcessRef process;
            try
            {
                process = ProxyAddress.Parse(text, node?.Declarations);
            }
            catch (Exception e) when (e is FormatException or WireFormatException or ArgumentException)
            {
                throw Malformed(text, e);
            }

            return node?.Processes.Get<T>(process) ?? DeferredEndpoint.CreateProxy<T>(null, process, null);
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue(Format(value));

        public override T ReadAsPropertyName(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) => Read(ref reader, typeToConvert, options);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WritePropertyName(Format(value));

        private static JsonException Malformed(string text, Exception? cause) =>
            new(
                $"'{(text.Length > 80 ? text[..80] + "…" : text)}' is not a reference to {WireTypeNames.Of(typeof(T))}"
                    + """. Write the actor's class and key as one JSON string, such as "(\"cart.v1\", \"ada\")".""",
                cause
            );

        private string Format(T value)
        {
            ProcessRuntime? node = SerializingNode.Current;
            ProxyAddress address = ProxyAddress.Of(value)
                ?? throw new ContractException(ProxyAddress.NotAProxy(value, WireTypeNames.Of(typeof(T))));
            if (node is not null && !address.SharesCluster(new ProxyAddress(node)))
                throw new ContractException(
                    $"The reference to {address} belongs to another cluster ('{address.Cluster}'), so {node.Node} can "
                        + "neither send nor save it. Pass its key, and get the proxy from a node of that cluster."
                );
            return address.Format(node?.Serializer ?? serializer);
        }
    }
}
