using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor.Tests.Serialization;

/// <summary>The number types of .NET. The stored text is a format, and must not change.</summary>
public sealed class NumberTests
{
    [Fact]
    public async Task Numbers_AreStoredExactly()
    {
        await StoredAsync(-BigInteger.Pow(10, 40) - 1, "-10000000000000000000000000000000000000001");
        await StoredAsync<BigInteger?>(null, "null");
        await StoredAsync(new Complex(0.1, double.NaN), """[0.1,"NaN"]""");
        await StoredAsync(new Complex<Half>((Half)1.5, Half.NegativeInfinity), """[1.5,"-Infinity"]""");
        await StoredAsync(new NFloat(0.1), "0.1");
        await StoredAsync(Int128.MinValue, "-170141183460469231731687303715884105728");
        await StoredAsync(Decimal128.Parse("1.2300", null), "1.2300");
        await StoredAsync((BFloat16)1.5f, "1.5");
        await StoredAsync(new Vector3(1, 2, 3), """{"X":1,"Y":2,"Z":3}""");
        await StoredAsync(new Dictionary<BigInteger, Complex> { [BigInteger.MinusOne] = 2 }, """{"-1":[2,0]}""");
    }

    [Theory]
    [InlineData("9007199254740993")]
    [InlineData("\"9007199254740993\"")]
    public void BigInteger_ReadsWhatALongHasStored(string stored) =>
        Assert.Equal(
            9007199254740993,
            new Saves { Stored = stored }
                .Start<BigInteger>()
                .Value
        );

    [Theory]
    [InlineData("""{"Item1":1.5}""")]
    [InlineData("""{"Item1":true}""")]
    [InlineData("""{"Item2":[1]}""")]
    [InlineData("""{"Item2":[1,2,3]}""")]
    [InlineData("""{"Item2":1}""")]
    public void OtherJson_IsAnError(string stored) =>
        Assert.Throws<JsonException>(() =>
            Saves.Json.Deserialize<(BigInteger, Complex)>(System.Text.Encoding.UTF8.GetBytes(stored))
        );

    [Fact]
    public async Task ConverterOfTheApplication_StillWritesItsStates()
    {
        Saves saves = new(serializer: new JsonPayloadSerializer(new() { Converters = { new Hex() } }));
        Assert.Equal(26, await saves.SaveAsync(new BigInteger(26)));
        Assert.Equal("\"1a\"", saves.Stored);
    }

    private static async Task StoredAsync<T>(T value, string json)
    {
        Saves saves = new(verifies: true);
        Saves.Json.Check(typeof(Box<T>));
        Assert.Equal(value, (await saves.SaveAsync(new Box<T>(value))).Value);
        Assert.Equal($$"""{"Value":{{json}}}""", saves.Stored);
    }

    private sealed class Hex : JsonConverter<BigInteger>
    {
        public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            BigInteger.Parse(reader.GetString()!, System.Globalization.NumberStyles.HexNumber, null);

        public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString("x", null));
    }
}
