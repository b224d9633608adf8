using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Paxtor.Serialization;

/// <summary>
/// Writes a C# union as an object whose one property names the case: <c>{"Cat":{"Lives":9}}</c>. A union without a
/// value is <c>{}</c>.
/// </summary>
/// <remarks>
/// System.Text.Json writes only the value, and infers the case from its shape. It cannot read two cases of the same
/// shape, so a case that a later version adds would make stored states ambiguous.
/// </remarks>
/// <param name="plain">The options without this converter, whose metadata can take a union apart and make one.</param>
internal sealed class UnionConverter(JsonSerializerOptions plain) : JsonConverterFactory
{
    /// <summary>Returns the types of the cases if this class converts a type. Otherwise null.</summary>
    public static IEnumerable<Type>? CasesOf(Type type, JsonSerializerOptions options) =>
        options
            .Converters.OfType<UnionConverter>()
            .FirstOrDefault()
            ?.Find(type)
            ?.UnionCases.Select(static c => c.CaseType);

    // Also its Nullable, for which generated metadata would need a converter of exactly the union's type.
    public override bool CanConvert(Type typeToConvert) => Find(Plain(typeToConvert)) is not null;

    /// <exception cref="NotSupportedException">Two cases have the same name.</exception>
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        new Cases(Find(Plain(typeToConvert))!);

    private static Type Plain(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    // With a converter of the application, the metadata is of another kind.
    private JsonTypeInfo? Find(Type type) =>
        type.IsDefined(typeof(UnionAttribute), inherit: false)
        && plain.TypeInfoResolver!.GetTypeInfo(type, plain) is { Kind: JsonTypeInfoKind.Union } info
            ? info
            : null;

    /// <summary>The stored name of a case. It has no namespace, so that the type can be moved.</summary>
    private static string NameOf(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } value)
            return NameOf(value);
        if (type.IsArray)
            return $"{NameOf(type.GetElementType()!)}[]";
        return type.IsGenericType
            ? $"{Difference.NameOf(type)}<{string.Join(',', type.GenericTypeArguments.Select(NameOf))}>"
            : type.Name;
    }

    // Not generic, so that a native program needs no code for each union.
    private sealed class Cases : JsonConverter<object>
    {
        private readonly JsonTypeInfo union;
        private readonly Dictionary<string, Type> types = new(StringComparer.Ordinal);
        private readonly Dictionary<Type, string> names = [];

        /// <summary>Whether it is written by hand, and may have data beside its value.</summary>
        private readonly bool hasMoreFields;

        public Cases(JsonTypeInfo union)
        {
            this.union = union;
            hasMoreFields = DataField.Of(union.Type).Length != 1;
            foreach (Type type in union.UnionCases.Select(static c => c.CaseType))
            {
                names[type] = NameOf(type);
                if (!types.TryAdd(names[type], type))
                    throw new NotSupportedException(
                        $"two cases of the union have the name {names[type]}, by which a case is stored. Rename one."
                    );
            }
        }

        public override bool CanConvert(Type typeToConvert) => Plain(typeToConvert) == union.Type;

        public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType != JsonTokenType.StartObject || !reader.Read())
                throw Malformed();
            if (reader.TokenType == JsonTokenType.EndObject)
                return Empty();
            if (!types.TryGetValue(reader.GetString()!, out Type? type) || !reader.Read())
                throw Malformed();
            object? value = JsonSerializer.Deserialize(ref reader, options.GetTypeInfo(type));
            return reader.Read() && reader.TokenType == JsonTokenType.EndObject
                ? union.UnionConstructor!(type, value)
                : throw Malformed();
        }

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            Doubt.IsRaised |= hasMoreFields;
            writer.WriteStartObject();
            if (union.UnionDeconstructor!(value) is ({ } type, { } held))
            {
                writer.WritePropertyName(names[type]);
                JsonSerializer.Serialize(writer, held, options.GetTypeInfo(type));
            }

            writer.WriteEndObject();
        }

        private object? Empty()
        {
            if (union.Type.IsValueType)
                return ValueComparer.DefaultOf(union.Type);
            JsonUnionCaseInfo nullable = union.UnionCases.FirstOrDefault(static c => c.IsNullable) ?? throw Malformed();
            return union.UnionConstructor!(nullable.CaseType, null);
        }

        private JsonException Malformed() =>
            new(
                $"The union {Difference.NameOf(union.Type)} must be an object with one property, which names one of "
                    + $"its cases: {string.Join(", ", types.Keys)}."
            );
    }
}
