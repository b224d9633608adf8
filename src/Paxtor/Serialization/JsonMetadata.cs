using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>
/// Finds the metadata of types where System.Text.Json may not use reflection: in the application's contexts, and for
/// primitives, enums and their collections in Paxtor. It reads and writes what reflection would, so the options of a
/// context, which are meant for HTTP, do not apply. Thread-safe.
/// </summary>
/// <param name="own">The resolver that the application has set; null for the contexts that the generator found.</param>
/// <param name="contracts">Resolves the contracts that no context has.</param>
internal sealed class JsonMetadata(IJsonTypeInfoResolver? own, IJsonTypeInfoResolver contracts) : IJsonTypeInfoResolver
{
    private static readonly ConcurrentQueue<Lazy<IJsonTypeInfoResolver>> Contexts = [];
    private static readonly ConcurrentDictionary<Type, Func<JsonSerializerOptions, JsonTypeInfo?>> Plain = new();

    public static void AddContext(Func<IJsonTypeInfoResolver> context) => Contexts.Enqueue(new(context));

    /// <summary>Adds an enum, a nullable value, a collection of .NET, or a type with a converter.</summary>
    public static void AddPlain(Type type, Func<JsonSerializerOptions, JsonTypeInfo?> make) => Plain[type] = make;

    /// <summary>Returns the resolver for the options of a serializer.</summary>
    public static IJsonTypeInfoResolver For(JsonSerializerOptions options, IJsonTypeInfoResolver contracts) =>
        JsonSerializer.IsReflectionEnabledByDefault
            ? (
                options.TypeInfoResolver is { } own ? JsonTypeInfoResolver.Combine(own, contracts) : Reflection()
            ).WithAddedModifier(AccessorEviction.Request)
            : new JsonMetadata(options.TypeInfoResolver, contracts);

    /// <summary>Returns the metadata of a type.</summary>
    /// <exception cref="NotSupportedException">There is none. The message says what to add.</exception>
    public static JsonTypeInfo Of(JsonSerializerOptions options, Type type, Func<Type, string> nameOf) =>
        JsonSerializer.IsReflectionEnabledByDefault ? options.GetTypeInfo(type)
        : options.TryGetTypeInfo(type, out JsonTypeInfo? info) ? info
        : throw new NotSupportedException(
            "no JsonSerializerContext has this type, and a trimmed, Native AOT or file-based app cannot serialize by "
                + "reflection. Add the attribute to your public or internal context (the TypeInfoResolver, if you have "
                + $"set one), or declare one: [JsonSerializable(typeof({nameOf(type)}))] "
                + "internal partial class AppJson : JsonSerializerContext;"
        );

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        KeptTypes.Load(type);
        // A context with UseStringEnumConverter would write names.
        if (own is null && type.IsEnum && FindPlain(type, options) is { } number)
            return number;
        IEnumerable<IJsonTypeInfoResolver> resolvers = own is null ? Contexts.Select(static c => c.Value) : [own];
        return
            resolvers
                .Append(PrimitiveJson.Default)
                .Append(contracts)
                .Select(r => r.GetTypeInfo(type, options))
                .FirstOrDefault(static i => i is not null)
                is { } found
            ? InitialValues.Keep(Align(found))
            : FindPlain(type, options);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The application has turned reflection on.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The application has turned reflection on.")]
    public static IJsonTypeInfoResolver Reflection() => JsonSerializerOptions.Default.TypeInfoResolver!;

    /// <summary>Wraps an accessor for <see cref="JsonPropertyInfo.Set"/>.</summary>
    public static Action<object, object?> Setter(MethodInfo accessor)
    {
        MethodInvoker invoker = MethodInvoker.Create(accessor);
        return (owner, value) => invoker.Invoke(owner, value);
    }

    /// <summary>Corrects the properties that generated metadata treats otherwise than reflection.</summary>
    private static JsonTypeInfo Align(JsonTypeInfo info)
    {
        bool isLongTuple = KeptTypes.Definition(info.Type) == typeof(ValueTuple<,,,,,,,>);
        foreach (JsonPropertyInfo property in info.Properties.ToList())
        {
            // It would write what is in Rest once more, as Item8 and so on.
            if (isLongTuple && property.AttributeProvider is null)
                info.Properties.Remove(property);
            // For a private setter with [JsonInclude], it has one that throws.
            if (
                property is { Set: not null, AttributeProvider: PropertyInfo { SetMethod: { IsPublic: false } setter } }
            )
                property.Set = Setter(setter);
        }

        return info;
    }

    private JsonTypeInfo? FindPlain(Type type, JsonSerializerOptions options)
    {
        Type[] parts =
            type.IsArray ? [type.GetElementType()!]
            : type.IsEnum ? []
            : type.GenericTypeArguments;
        return
            Plain.TryGetValue(type, out var make) && Array.TrueForAll(parts, p => GetTypeInfo(p, options) is not null)
            ? make(options)
            : null;
    }
}

/// <summary>The types that need no context of the application.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(byte))]
[JsonSerializable(typeof(sbyte))]
[JsonSerializable(typeof(short))]
[JsonSerializable(typeof(ushort))]
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(uint))]
[JsonSerializable(typeof(long))]
[JsonSerializable(typeof(ulong))]
[JsonSerializable(typeof(Int128))]
[JsonSerializable(typeof(UInt128))]
[JsonSerializable(typeof(Half))]
[JsonSerializable(typeof(float))]
[JsonSerializable(typeof(double))]
[JsonSerializable(typeof(decimal))]
[JsonSerializable(typeof(BFloat16))]
[JsonSerializable(typeof(Decimal32))]
[JsonSerializable(typeof(Decimal64))]
[JsonSerializable(typeof(Decimal128))]
[JsonSerializable(typeof(char))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(byte[]))]
[JsonSerializable(typeof(ReadOnlyMemory<byte>))]
[JsonSerializable(typeof(Guid))]
[JsonSerializable(typeof(DateTime))]
[JsonSerializable(typeof(DateTimeOffset))]
[JsonSerializable(typeof(DateOnly))]
[JsonSerializable(typeof(TimeOnly))]
[JsonSerializable(typeof(TimeSpan))]
[JsonSerializable(typeof(Uri))]
[JsonSerializable(typeof(Version))]
[JsonSerializable(typeof(LockKey))]
[JsonSerializable(typeof(Pid))]
[JsonSerializable(typeof(Dictionary<string, JsonElement>))]
internal sealed partial class PrimitiveJson : JsonSerializerContext;
