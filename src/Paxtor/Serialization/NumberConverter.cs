using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>
/// Converts the number types of .NET that System.Text.Json lacks. A <c>BigInteger</c> is a JSON number, so it reads
/// what a smaller integer has stored. A complex number is the array of its real and imaginary parts.
/// </summary>
internal sealed class NumberConverter : JsonConverterFactory
{
    // By name, so that a program without these types does not load their assembly.
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert == typeof(NFloat)
        || typeToConvert is { Name: "BigInteger" or "Complex" or "Complex`1", Namespace: "System.Numerics" };

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        if (typeToConvert == typeof(NFloat))
            return new NativeFloat();
        if (typeToConvert == typeof(BigInteger))
            return new Integer();
        return typeToConvert == typeof(Complex)
            ? new DoubleComplex()
            : Instances.Of<JsonConverter>(typeof(GenericComplex<>), typeToConvert.GenericTypeArguments);
    }

    // Through the serializer, because the converter of a part would not apply NumberHandling to NaN and infinities.
    private static JsonTypeInfo<T> Info<T>(JsonSerializerOptions options) =>
        (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T));

    private sealed class Integer : JsonConverter<BigInteger>
    {
        public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            ReadOnlySpan<byte> digits = reader.HasValueSequence ? reader.ValueSequence.ToArray() : reader.ValueSpan;
            return
                reader.TokenType is JsonTokenType.Number or JsonTokenType.String
                && BigInteger.TryParse(
                    digits,
                    NumberStyles.AllowLeadingSign,
                    CultureInfo.InvariantCulture,
                    out BigInteger value
                )
                ? value
                : throw new JsonException();
        }

        public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
            writer.WriteRawValue(value.ToString(CultureInfo.InvariantCulture), skipInputValidation: true);
    }

    private sealed class NativeFloat : JsonConverter<NFloat>
    {
        public override NFloat Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonSerializer.Deserialize(ref reader, Info<double>(options)));

        public override void Write(Utf8JsonWriter writer, NFloat value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value.Value, Info<double>(options));
    }

    private abstract class Pair<T, TPart> : JsonConverter<T>
        where TPart : notnull
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType != JsonTokenType.StartArray)
                throw new JsonException();
            JsonTypeInfo<TPart> part = Info<TPart>(options);
            T value = Join(ReadPart(ref reader, part), ReadPart(ref reader, part));
            return reader.Read() && reader.TokenType == JsonTokenType.EndArray ? value : throw new JsonException();
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            JsonTypeInfo<TPart> part = Info<TPart>(options);
            (TPart real, TPart imaginary) = Split(value);
            writer.WriteStartArray();
            JsonSerializer.Serialize(writer, real, part);
            JsonSerializer.Serialize(writer, imaginary, part);
            writer.WriteEndArray();
        }

        protected abstract (TPart Real, TPart Imaginary) Split(T value);

        protected abstract T Join(TPart real, TPart imaginary);

        private static TPart ReadPart(ref Utf8JsonReader reader, JsonTypeInfo<TPart> part) =>
            reader.Read() && reader.TokenType != JsonTokenType.EndArray
                ? JsonSerializer.Deserialize(ref reader, part)!
                : throw new JsonException();
    }

    private sealed class DoubleComplex : Pair<Complex, double>
    {
        protected override (double Real, double Imaginary) Split(Complex value) => (value.Real, value.Imaginary);

        protected override Complex Join(double real, double imaginary) => new(real, imaginary);
    }

    private sealed class GenericComplex<T> : Pair<Complex<T>, T>
        where T : IFloatingPointIeee754<T>, IMinMaxValue<T>
    {
        protected override (T Real, T Imaginary) Split(Complex<T> value) => (value.Real, value.Imaginary);

        protected override Complex<T> Join(T real, T imaginary) => new(real, imaginary);
    }
}
