using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor.Tests.Serialization;

/// <summary>Unions and closed hierarchies. The stored text is a format, and must not change.</summary>
public sealed partial class UnionTests
{
    [Fact]
    public async Task Union_IsStoredWithTheNameOfItsCase()
    {
        await StoredAsync<Any>(5, "{'Int32':5}");
        await StoredAsync<Any>(5L, "{'Int64':5}");
        await StoredAsync<Any>("NaN", "{'String':'NaN'}");
        await StoredAsync<Any>(double.NaN, "{'Double':'NaN'}");
        await StoredAsync<Any>(new byte[] { 1 }, "{'Byte[]':'AQ=='}");
        await StoredAsync<Any>(new List<Pet> { new Cat("a") }, "{'List<Pet>':[{'Cat':{'Name':'a'}}]}");
        await StoredAsync<Any>(new Square(2), "{'Shape':{'$type':'Square','Side':2}}");
        await StoredAsync<Any>(default, "{}");
        await StoredAsync<Pet>(new Hound("a"), "{'Hound':{'Name':'a'}}");
        await StoredAsync<Pet?[]>([null, default(Pet), new Cat("a")], "[null,{},{'Cat':{'Name':'a'}}]");
        await StoredAsync<Result<int>>(1, "{'Int32':1}");
        await StoredAsync<Classified>("a", "{'String':'a'}");
        await StoredAsync<Converted>(1, "'one'");
    }

    [Fact]
    public async Task ClosedHierarchy_IsStoredWithTheNameOfItsType_UnlessAnAttributeGivesAnother()
    {
        await StoredAsync<Shape>(new Circle(1), "{'$type':'Circle','Radius':1}");
        await StoredAsync<Shape>(new Square(2), "{'$type':'Square','Side':2}");
        await StoredAsync<Option<int>>(new Some<int>(3), "{'$type':'Some','Value':3}");
        await StoredAsync<Named>(new Renamed(), "{'$type':'first'}");
        await StoredAsync<Flag>(new On(), "true");
        await StoredAsync(new Drawing(new Circle(1)), "{'Shape':1}");
        Saves own = new(serializer: new JsonPayloadSerializer(JsonSerializerOptions.Web));
        Assert.Equal(new Circle(1), await own.SaveAsync<Shape>(new Circle(1)));
    }

    [Fact]
    public async Task Union_CanBeAKey()
    {
        Dictionary<Pet, int> ages = new() { [new Cat("a")] = 1, [new Hound("a")] = 2 };
        Assert.Equal(ages, await new Saves(verifies: true).SaveAsync(ages));
    }

    [Fact]
    public async Task Case_KeepsThePropertiesOfANewerVersion()
    {
        Saves saves = new() { Stored = """{"Cat":{"Name":"a","Lives":9}}""" };
        await saves.Start<Pet>().SaveAsync(new Cat("b"));
        Assert.Equal("""{"Cat":{"Lives":9,"Name":"b"}}""", saves.Stored);
    }

    [Fact]
    public void CaseWhoseConstructorThrows_IsNotReadAsAnEmptyOne() =>
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            new Saves { Stored = """{"Checked":{"Count":-1}}""" }.Start<Result<Checked>>()
        );

    [Theory]
    [InlineData("""{"Fish":{}}""")]
    [InlineData("""{"Cat":{"Name":"a"},"Hound":{"Name":"a"}}""")]
    [InlineData("""["Cat"]""")]
    public void OtherJson_IsAnErrorThatListsTheCases(string stored) =>
        Assert.Contains(
            "Cat, Hound",
            Assert.Throws<JsonException>(() => new Saves { Stored = stored }.Start<Pet>()).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(typeof(Result<Action>), "case System.Action: code cannot be sent")]
    [InlineData(typeof(Option<Stream>), "a stream is local")]
    [InlineData(typeof(Open), "with [JsonDerivedType]")]
    [InlineData(typeof(Namesakes), "two cases of the union have the name Cat")]
    public void CaseThatCannotBeRead_RefusesTheType(Type type, string message) =>
        Assert.Contains(
            message,
            Assert.Throws<ContractException>(() => Saves.Json.Check(type)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void ValueThatWouldLoseData_IsRefusedInAMessage()
    {
        Refused<Result<Animal>>(new Dog("rex", 4), "is a Dog");
        Refused<Result<HashSet<string>>>(new HashSet<string>(["a"], StringComparer.OrdinalIgnoreCase), "comparer");
        Refused(new Noted(1) { Note = "lost" }, "Noted.Note");

        static void Refused<T>(T value, string message) =>
            Assert.Contains(
                message,
                Assert
                    .Throws<ContractException>(() => Saves.Json.Serialize(new ArrayBufferWriter<byte>(), value))
                    .Message,
                StringComparison.Ordinal
            );
    }

    [Fact]
    public async Task Context_NeedsTheAttributeOnAClosedType()
    {
        JsonPayloadSerializer generated = new(Context.Default.Options);
        Assert.Contains(
            "[JsonPolymorphic(InferClosedTypePolymorphism = true)]",
            Assert.Throws<ContractException>(() => generated.Check(typeof(Shape))).Message,
            StringComparison.Ordinal
        );
        Result<Marked> value = new Mark(1);
        generated.Check(value.GetType());
        Assert.Equal(value, await new Saves(verifies: true, generated).SaveAsync(value));
    }

    private static async Task StoredAsync<T>(T value, string json)
    {
        Saves.Json.Check(typeof(T));
        Saves saves = new(verifies: true);
        T copy = await saves.SaveAsync(value);
        Assert.Equal(json, saves.Stored.Replace('"', '\''));
        await saves.SaveAsync(copy);
        Assert.Equal(json, saves.Stored.Replace('"', '\''));
        Assert.Empty(saves.Log.Lines);
    }

    internal sealed record Cat(string Name)
    {
        public int Length => Name.Length;
    }

    internal sealed record Hound(string Name);

    internal union Pet(Cat, Hound);

    internal union Any(int, long, double, string, byte[], List<Pet>, Shape);

    internal union Result<T>(T, string);

    internal union Namesakes(Cat, Other.Cat);

    [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]
    internal union Classified(Cat, string);

    [JsonConverter(typeof(OneConverter))]
    internal union Converted(int, string);

    [Union]
    internal sealed class Noted(int value) : IUnion
    {
        public object? Value { get; } = value;

        public string? Note { get; init; }
    }

    internal closed record Shape;

    internal sealed record Circle(double Radius) : Shape;

    internal closed record Polygon : Shape;

    internal sealed record Square(double Side) : Polygon;

    internal closed record Open;

    internal abstract record Middle : Open;

    internal closed record Option<T>;

    internal sealed record Some<T>(T Value) : Option<T>;

    [JsonDerivedType(typeof(Renamed), "first")]
    internal closed record Named;

    internal sealed record Renamed : Named;

    [JsonConverter(typeof(FlagConverter))]
    internal closed record Flag;

    internal sealed record On : Flag;

    [JsonPolymorphic(InferClosedTypePolymorphism = true)]
    internal closed record Marked;

    internal sealed record Mark(int Count) : Marked;

    internal static class Other
    {
        internal sealed record Cat;
    }

    [JsonSerializable(typeof(Shape))]
    [JsonSerializable(typeof(Result<Marked>))]
    internal sealed partial class Context : JsonSerializerContext;

    internal sealed class OneConverter : JsonConverter<Converted>
    {
        public override Converted Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            1;

        public override void Write(Utf8JsonWriter writer, Converted value, JsonSerializerOptions options) =>
            writer.WriteStringValue("one");
    }

    internal sealed record Drawing([property: JsonConverter(typeof(RadiusConverter))] Shape Shape);

    internal sealed class RadiusConverter : JsonConverter<Shape>
    {
        public override Shape Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new Circle(reader.GetDouble());

        public override void Write(Utf8JsonWriter writer, Shape value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(((Circle)value).Radius);
    }

    internal sealed class FlagConverter : JsonConverter<Flag>
    {
        public override Flag Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new On();

        public override void Write(Utf8JsonWriter writer, Flag value, JsonSerializerOptions options) =>
            writer.WriteBooleanValue(true);
    }
}
