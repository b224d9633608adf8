using System.Buffers;
using System.Collections.Immutable;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;
using Paxtor.Serialization;

namespace Paxtor;

/// <summary>The default serializer for messages and states, based on System.Text.Json.</summary>
/// <remarks>
/// <para>By default it includes public fields, so tuples work, leaves property names unchanged, and writes NaN and
/// infinities as strings. It also restores private setters, read-only views of private fields, read-only collections,
/// the order of stacks, and comparers set in an initializer. Types and values that it cannot restore are rejected. An
/// unpaired surrogate may arrive as U+FFFD in a message, and is rejected in a save.</para>
/// <para>A <c>closed</c> class and a union are written with the name of their case.</para>
/// <para>A trimmed, Native AOT or file-based app takes type metadata from its <see cref="JsonSerializerContext"/>
/// classes, whose options are ignored. There, members with <c>[JsonInclude]</c> or <c>[JsonConstructor]</c> must be
/// public or internal, cache fields and fields of private types need <c>[JsonIgnore]</c>, and subclasses of collections
/// must be listed in a context.</para>
/// <para>Such an app also rejects a read-only view of a private field, or a class that receives a stack in its
/// constructor, unless its project references Paxtor and uses the type in a state, a contract or a context. Contexts
/// must be public or internal, and in the application or a library that declares actors.</para>
/// <para>Events, locks, <c>Lazy&lt;T&gt;</c>, caches and computed properties are not part of a value; a state stores a
/// computed property only with <c>[JsonInclude]</c>. Records and tuples can be dictionary keys if their properties
/// never change.</para>
/// <para>A deserialized proxy calls through the node that read it, which needs no <c>AddProcessClient</c>; its
/// <see cref="CallOptions"/> are not sent. A proxy of a custom registry or another cluster is rejected. With PostgreSQL
/// and etcd, only their names tell clusters apart.</para>
/// </remarks>
public sealed class JsonPayloadSerializer : IPayloadSerializer, IJsonSerializer
{
    private readonly JsonSerializerOptions options;
    private readonly JsonWriterOptions writerOptions;
    private readonly Lazy<JsonStateReader> states;
    private readonly ValueComparer comparer;
    private readonly ComputedProperties computed;

    /// <summary>Creates a serializer with the default settings.</summary>
    public JsonPayloadSerializer()
        : this(
            new JsonSerializerOptions
            {
                IncludeFields = true,
                NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
                Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            }
        ) { }

    /// <summary>
    /// Creates a serializer with the application's settings, such as converters, a naming policy, or a source-generated
    /// context (<c>new JsonPayloadSerializer(MyContext.Default.Options)</c>). The context must contain every type that
    /// is sent. Use the same settings on all nodes.
    /// </summary>
    /// <remarks>
    /// The options replace the default settings, so set <c>IncludeFields</c> to send tuples and public fields. If you
    /// use a context in an app that has reflection, put defaults on constructor parameters, since generated metadata
    /// ignores those of <c>init</c> properties.
    /// </remarks>
    /// <param name="options">
    /// The settings. The serializer copies them and adds converters for pids, actor references, exit reasons, unions
    /// and number types such as <c>BigInteger</c>. It also infers the derived types of <c>closed</c> classes.
    /// </param>
    public JsonPayloadSerializer(JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        this.options = new JsonSerializerOptions(options);
        // A generated context would throw for a closed type, unless its own attribute has this option.
        this.options.InferClosedTypePolymorphism |=
            JsonSerializer.IsReflectionEnabledByDefault
            && options.TypeInfoResolver is null or DefaultJsonTypeInfoResolver;
        ProxyJsonConverter proxies = new(this);
        foreach (
            JsonConverter converter in (JsonConverter[])
                [
                    new ExitReasonJsonConverter(),
                    new ProcessRefJsonConverter(this),
                    proxies,
                    new NumberConverter(),
                    .. SegmentedValues.Converters,
                ]
        )
            this.options.Converters.Add(converter);
        IJsonTypeInfoResolver resolver = JsonMetadata.For(options, proxies).WithAddedModifier(LeaveToConverter);
        JsonSerializerOptions plain = new(this.options) { TypeInfoResolver = resolver };
        computed = new ComputedProperties(this.options);
        DictionaryKeys keys = new(this.options, plain, computed);
        this.options.Converters.Add(keys);
        UnionConverter unions = new(plain);
        this.options.Converters.Add(unions);
        // A converter starts a serialization of its own, which would number references anew.
        if (options.ReferenceHandler is null)
            this.options.Converters.Add(new CollectionConverter());
        this.options.TypeInfoResolver = resolver
            .WithAddedModifier(keys.Modify)
            .WithAddedModifier(JsonRestorer.Modify)
            .WithAddedModifier(computed.Modify);
        this.options.MakeReadOnly();
        comparer = new ValueComparer(type =>
            type.IsDefined(typeof(JsonConverterAttribute), inherit: false)
            || this.options.Converters.Any(c => c is not (DictionaryKeys or UnionConverter) && c.CanConvert(type))
        );
        states = new(() =>
            new JsonStateReader(this.options, new JsonSerializerOptions(plain) { Converters = { unions } })
        );
        // The JSON is only read by this class, as UTF-8. It is never part of a page.
        writerOptions = new JsonWriterOptions
        {
            Encoder = this.options.Encoder,
            SkipValidation = true,
            MaxDepth = this.options.MaxDepth,
        };
    }

    /// <inheritdoc/>
    public string Name => "json";

    /// <inheritdoc/>
    public void Check(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        new JsonTypeCheck(options, computed).Run(type);
    }

    /// <inheritdoc/>
    /// <exception cref="ContractException">The value has a part that would not be read back.</exception>
    public void Serialize<T>(IBufferWriter<byte> writer, T value)
    {
        ProtoWriter bytes = writer as ProtoWriter ?? new ProtoWriter(256);
        new RoundTrip(this, warn: null).WriteMessage(this, bytes, value, always: false);
        if (bytes != writer)
            writer.Write(bytes.Written);
    }

    /// <inheritdoc/>
    public T? Deserialize<T>(ReadOnlySpan<byte> bytes) => JsonSerializer.Deserialize(bytes, TypeInfo<T>());

    ValueComparer IJsonSerializer.Comparer => comparer;

    JsonStateReader IJsonSerializer.States => states.Value;

    ComputedProperties IJsonSerializer.Computed => computed;

    bool IJsonSerializer.Write<T>(IBufferWriter<byte> writer, T value, ImmutableHashSet<(Type, string)>? omitted)
    {
        bool outer = Doubt.IsRaised;
        Doubt.IsRaised = false;
        // Not disposed, which would only flush it, and could hide an exception behind another.
        Utf8JsonWriter json = new(writer, writerOptions);
        (omitted, ComputedProperties.Omitted) = (ComputedProperties.Omitted, omitted);
        try
        {
            JsonSerializer.Serialize(json, value, TypeInfo<T>());
        }
        finally
        {
            ComputedProperties.Omitted = omitted;
        }

        json.Flush();
        bool isRaised = Doubt.IsRaised;
        Doubt.IsRaised = outer;
        return isRaised;
    }

    /// <summary>System.Text.Json also infers derived types beside a converter, and then refuses both.</summary>
    private static void LeaveToConverter(JsonTypeInfo info)
    {
        if (info is { Kind: JsonTypeInfoKind.None, PolymorphismOptions: not null })
            info.PolymorphismOptions = null;
    }

    private JsonTypeInfo<T> TypeInfo<T>() => (JsonTypeInfo<T>)JsonMetadata.Of(options, typeof(T), WireTypeNames.Of);
}

/// <summary>Reads a protobuf field that is embedded in JSON as base64.</summary>
internal static class JsonEmbeddedField
{
    public delegate T Reader<T>(ReadOnlySpan<byte> bytes);

    public static T Read<T>(ref Utf8JsonReader json, Reader<T> read)
    {
        if (json.TokenType != JsonTokenType.String || !json.TryGetBytesFromBase64(out byte[]? bytes))
            throw new JsonException("expected base64-encoded bytes");
        ProtoReader reader = new(bytes);
        return reader.Next(out int field) && field == 1
            ? read(reader.Bytes())
            : throw new JsonException("the bytes are malformed");
    }
}

/// <summary>Writes an exit reason inside other values, as base64 of the bytes that it has on its own.</summary>
internal sealed class ExitReasonJsonConverter : JsonConverter<ExitReason>
{
    public override ExitReason Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonEmbeddedField.Read(ref reader, static bytes => ExitReasonCodec.Read(bytes));

    public override void Write(Utf8JsonWriter writer, ExitReason value, JsonSerializerOptions options)
    {
        ProtoWriter bytes = new(64) { LimitBytes = MessageLimits.FrameBytes };
        ExitReasonCodec.Write(bytes, 1, value);
        writer.WriteBase64StringValue(bytes.Written);
    }
}

/// <summary>
/// Writes a reference to a process inside other values, as base64 of the bytes that it has on its own.
/// </summary>
/// <param name="serializer">Writes the start arguments of a name.</param>
internal sealed class ProcessRefJsonConverter(IPayloadSerializer serializer) : JsonConverter<ProcessRef>
{
    public override ProcessRef Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonEmbeddedField.Read(ref reader, static bytes => ProcessRefCodec.Read(bytes));

    public override void Write(Utf8JsonWriter writer, ProcessRef value, JsonSerializerOptions options)
    {
        ProtoWriter bytes = new(64) { LimitBytes = MessageLimits.FrameBytes };
        ProcessRefCodec.Write(bytes, 1, value, serializer);
        writer.WriteBase64StringValue(bytes.Written);
    }
}
