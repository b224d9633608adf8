using System.Collections;
using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Surface.Tests.Discovery;

/// <summary>
/// Makes the product's serializer write the fields of a value instead of the value, as an array of lines such as
/// <c>$.voters[].term number</c>. The fields come from the serializer's contract, so those that are null in this run
/// are listed too. Only a member declared as <see cref="object"/> needs an instance; without one it is <c>any</c>.
/// </summary>
internal sealed class JsonShape(JsonSerializerOptions original) : JsonConverterFactory
{
    /// <summary>The fields of everything that the product has deserialized.</summary>
    public ConcurrentBag<string> FieldsRead { get; } = [];

    private JsonSerializerOptions Format => original;

    /// <summary>Takes over options that have not been used yet, for the rest of the process.</summary>
    public static JsonShape Install(JsonSerializerOptions format)
    {
        JsonShape shape = new(Original(format));
        format.Converters.Insert(0, shape);
        return shape;
    }

    /// <summary>Returns a copy of options that writes values.</summary>
    public static JsonSerializerOptions Original(JsonSerializerOptions format)
    {
        JsonSerializerOptions copy = new(
            format.Converters.OfType<JsonShape>().Select(s => s.Format).FirstOrDefault(format)
        );
        copy.MakeReadOnly(populateMissingResolver: true);
        return copy;
    }

    /// <summary>Turns what the product has written into items of the surface.</summary>
    public static IEnumerable<string> Items(string source, string written) =>
        JsonSerializer.Deserialize<string[]>(written)!.Select(field => $"json {source} {field}");

    public override bool CanConvert(Type typeToConvert) => true;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Converter<>).MakeGenericType(typeToConvert), this)!;

    public IEnumerable<string> Fields(string path, Type declared, object? value)
    {
        Type type = (declared == typeof(object) ? value?.GetType() : Nullable.GetUnderlyingType(declared)) ?? declared;
        JsonTypeInfo info = original.GetTypeInfo(type);
        return info.Kind switch
        {
            JsonTypeInfoKind.Object => info
                .Properties.Where(p => p.Get is not null)
                .SelectMany(p => Fields($"{path}.{p.Name}", p.PropertyType, value is null ? null : p.Get!(value))),
            JsonTypeInfoKind.Enumerable => ((IEnumerable?)value ?? Array.Empty<object>())
                .Cast<object?>()
                .DefaultIfEmpty()
                .SelectMany(element => Fields($"{path}[]", info.ElementType!, element)),
            JsonTypeInfoKind.Dictionary => Fields($"{path}.*", info.ElementType!, null),
            _ when type.IsEnum => Enum.GetValues(type)
                .Cast<object>()
                .Select(member => $"{path} = {JsonSerializer.Serialize(member, info)}"),
            _ => [$"{path} {KindOf(info)}"],
        };
    }

    private static string KindOf(JsonTypeInfo info)
    {
        if (
            info.Type == typeof(object)
            || info.Type == typeof(JsonElement)
            || info.Type == typeof(Cli.Commands.StateJson)
        )
            return "any";
        object sample =
            info.Type == typeof(string) ? ""
            : info.Type == typeof(byte[]) ? Array.Empty<byte>()
            : info.Type == typeof(LockKey) ? LockKey.From("key")
            : info.Type == typeof(Pid) ? new Pid("node@host", 1, 1)
            : Activator.CreateInstance(info.Type)!;
        JsonValueKind kind = JsonSerializer.SerializeToElement(sample, info).ValueKind;
        return kind == JsonValueKind.False ? "boolean" : kind.ToString().ToLowerInvariant();
    }

    private sealed class Converter<T>(JsonShape shape) : JsonConverter<T>
    {
        public override bool HandleNull => true;

        public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            foreach (string field in shape.Fields("$", typeof(T), null))
                shape.FieldsRead.Add(field);
            return JsonSerializer.Deserialize<T>(ref reader, shape.Format);
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            // One row may lack an instance that another row has. Which rows exist depends on timing.
            string[] fields = [.. shape.Fields("$", typeof(T), value).Distinct()];
            JsonSerializer.Serialize(writer, fields.Where(field => !IsDescribedBelow(field)));

            bool IsDescribedBelow(string field) =>
                field.Split(' ') is [var path, "any"]
                && fields.Any(f => f.StartsWith($"{path}.", StringComparison.Ordinal));
        }
    }
}
