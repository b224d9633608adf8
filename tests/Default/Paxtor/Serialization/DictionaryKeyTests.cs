using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.Tests.Processes.Contracts;

namespace Paxtor.Tests.Serialization;

/// <summary>Any type that can be sent can be the key of a dictionary, in messages and states.</summary>
public sealed partial class DictionaryKeyTests
{
    private static readonly Dictionary<OrderId, double> Orders = new() { [new(1)] = double.NaN };

    [Fact]
    public async Task AnyKey_ComesBack()
    {
        Assert.Equal("""{"{\"Value\":1}":2}""", await KeyAsync(new OrderId(1)));
        Assert.Equal("""{"{\"Text\":\"é\\\"\"}":2}""", await KeyAsync(new Sku("é\"")));
        await KeyAsync((1, "a", new OrderId(2)));
        await KeyAsync(new Pid("a@b", 1, 2));
        await KeyAsync((LockKey)("a", 1));
        await KeyAsync(new Code("a"));
    }

    [Fact]
    public async Task KeyThatHasAName_KeepsIt()
    {
        Assert.Equal("""{"Friday":2}""", await KeyAsync(DayOfWeek.Friday));
        Assert.Equal("""{"2026-01-02":2}""", await KeyAsync(new DateOnly(2026, 1, 2)));
        Saves saves = new(serializer: new JsonPayloadSerializer(new() { Converters = { new NamingConverter() } }));
        await saves.SaveAsync(new Dictionary<Code, int> { [new("#a")] = 2 });
        Assert.Equal("""{"#a":2}""", saves.Stored);
    }

    [Fact]
    public async Task AnyDictionary_ComesBack()
    {
        await SameAsync(Orders.AsReadOnly());
        await SameAsync<IReadOnlyDictionary<OrderId, double>>(Orders);
        await SameAsync<IImmutableDictionary<OrderId, double>>(Orders.ToImmutableDictionary());
        await SameAsync(new ConcurrentDictionary<OrderId, double>(Orders));
        await SameAsync(new Totals { [new(1)] = double.NaN });
        Assert.Single((await new Saves().SaveAsync(new Populated { All = { [new(1)] = 1 } })).All);
        Assert.Empty(
            new Saves { Stored = "{}" }
                .Start<Totals>()
                .Value!
        );

        static async Task SameAsync<T>(T value)
            where T : IReadOnlyDictionary<OrderId, double>
        {
            Saves.Json.Check(typeof(Box<T>));
            Assert.Equal(Orders, (await new Saves().SaveAsync(new Box<T>(value))).Value.ToDictionary());
            Assert.Equal(Orders, PayloadKit.Copy(value).ToDictionary());
        }
    }

    [Fact]
    public async Task SortedByAComparer_ComesBack_IfAnInitializerSetsIt()
    {
        Ranking value = new() { All = { [new(1)] = 1, [new(3)] = 3 } };
        foreach (Ranking copy in (Ranking[])[await new Saves().SaveAsync(value), PayloadKit.Copy(value)])
        {
            copy.All[new(2)] = 2;
            Assert.Equal([3, 2, 1], copy.All.Values);
        }

        ContractException lost = await Assert.ThrowsAsync<ContractException>(() => new Saves().SaveAsync(value.All));
        Assert.Contains("comparer", lost.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OtherOptions_SupportThemToo()
    {
        Dictionary<OrderId, int> value = new() { [new(1)] = 2 };
        foreach (
            JsonSerializerOptions options in (JsonSerializerOptions[])
                [KeyJson.Default.Options, new() { ReferenceHandler = ReferenceHandler.Preserve }]
        )
            Assert.Equal(value, await new Saves(serializer: new JsonPayloadSerializer(options)).SaveAsync(value));
    }

    [Fact]
    public async Task KeyThatWouldChange_IsRefused()
    {
        Assert.Throws<ContractException>(() => Saves.Json.Check(typeof(Dictionary<Box<Stream>, int>)));
        await Assert.ThrowsAsync<ContractException>(() => KeyAsync(new Hidden<int>(1).See(2)));
        Assert.Throws<JsonException>(new Saves { Stored = """{"{\"Value\":1,\"Shop\":2}":2}""" }.Start<Totals>);
    }

    private static async Task<string> KeyAsync<TKey>(TKey key)
        where TKey : notnull
    {
        Dictionary<TKey, int> value = new() { [key] = 2 };
        Saves.Json.Check(value.GetType());
        Saves saves = new();
        Assert.Equal(2, (await saves.SaveAsync(value))[key]);
        Assert.Equal(2, PayloadKit.Copy(value)[key]);
        return saves.Stored;
    }

    private sealed record Sku(string Text)
    {
        public int Length => Text.Length;
    }

    private sealed class Totals : Dictionary<OrderId, double>;

    private sealed class Ranking
    {
        public SortedDictionary<OrderId, int> All { get; set; } =
            new(Comparer<OrderId>.Create(static (a, b) => b.Value.CompareTo(a.Value)));
    }

    private sealed class Populated
    {
        [JsonNumberHandling(JsonNumberHandling.AllowReadingFromString)]
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public Dictionary<OrderId, int> All { get; } = [];
    }

    [JsonConverter(typeof(CodeConverter))]
    private record struct Code(string Text);

    private class CodeConverter : JsonConverter<Code>
    {
        public override Code Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Code value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Text);
    }

    private sealed class NamingConverter : CodeConverter
    {
        public override Code ReadAsPropertyName(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) => reader.GetString() is ['#', ..] text ? new(text) : throw new NotSupportedException("no code");

        public override void WriteAsPropertyName(Utf8JsonWriter writer, Code value, JsonSerializerOptions options) =>
            writer.WritePropertyName(value.Text);
    }

    [JsonSerializable(typeof(Dictionary<OrderId, int>))]
    private sealed partial class KeyJson : JsonSerializerContext;
}
