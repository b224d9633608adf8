using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.Tests.Serialization;

namespace Paxtor.Tests.Processes.References;

public sealed class ReferenceJsonTests
{
    private const string Ada = """
        "(\"user\", \"ada\")"
        """;

    [Theory]
    [InlineData("(\"user\", \"ada\")")]
    [InlineData("(\"user\", (1, 2.5m))")]
    [InlineData("<web@host#1.42>")]
    [InlineData("local (\"printer\", \"web@host\")")]
    [InlineData("name \"ada\" CgUHA2FkYRIDYm90GgMKAWIw6Ac=")]
    public async Task StoredTexts_NeverChange(string text)
    {
        string json = Write(text);
        Saves saves = new() { Stored = $"{{{json}:[{json},null]}}" };
        await saves.SaveAsync(saves.Start<Dictionary<IUser, IUser?[]>>().Value);
        Assert.Equal($"{{{json}:[{json},null]}}", saves.Stored);
    }

    [Theory]
    [InlineData(5)]
    [InlineData("")]
    [InlineData("ada")]
    [InlineData("\"ada\"")]
    [InlineData("(1, 2)")]
    [InlineData("(\"\", 2)")]
    [InlineData("(\"user\", 1, 2)")]
    [InlineData("(\"user\", guid(1))")]
    [InlineData("(\"user\", 99999999999999999999999999999999999m)")]
    [InlineData("<web>")]
    [InlineData("local (\"a\", 1)")]
    [InlineData("local (\"a\", \"\")")]
    [InlineData("name ")]
    [InlineData("name 1 ")]
    [InlineData("name 1 ////")]
    [InlineData("name \"bob\" CgUHA2FkYRIDYm90GgMKAWIw6Ac=")]
    public void EditedGarbage_IsExplained(object value)
    {
        Saves saves = new() { Stored = JsonSerializer.Serialize(value) };
        Assert.Contains(
            "is not a reference to",
            Assert.Throws<JsonException>(saves.Start<IUser>).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task MembersOfAnotherVersion_StayWithTheirReference()
    {
        Saves saves = new()
        {
            Stored = $$"""[{"User":"<a@b#1.1>","Count":1},{"By":{{Ada}},"User":{{Ada}},"Count":1}]""",
        };
        DurableState<Entry[]> state = saves.Start<Entry[]>();
        await state.SaveAsync([state.Value![1] with { Count = 2 }]);
        Assert.Equal($$"""[{"By":{{Ada}},"User":{{Ada}},"Count":2}]""", saves.Stored);
    }

    [Fact]
    public async Task OwnOptionsAndOtherCollections_KeepReferences()
    {
        IUser ada = Saves.Json.Deserialize<IUser>(Encoding.UTF8.GetBytes(Ada))!;
        await Assert.ThrowsAsync<InvalidOperationException>(ada.WhoAsync);
        JsonSerializerOptions options = new(JsonSerializerDefaults.Web)
        {
            DictionaryKeyPolicy = JsonNamingPolicy.SnakeCaseUpper,
            ReferenceHandler = ReferenceHandler.Preserve,
        };
        Saves saves = new(true, new JsonPayloadSerializer(options));
        Assert.Equal(ada, (await saves.SaveAsync(new Dictionary<IUser, IFollower> { [ada] = ada }))[ada]);
        Dictionary<Entry, IReadOnlySet<IUser>> sets = new() { [new(ada, 1)] = new HashSet<IUser> { ada } };
        Assert.Equal([ada], (await new Saves().SaveAsync(sets))[new(ada, 1)]);
    }

    [Fact]
    public void OwnConvertersAndDerivedTypes_TakePrecedence()
    {
        Assert.Equal("""{"$type":"square","Side":2}""", Write<IShape>(new Square(2)));
        Assert.Equal("1", Write<IFollower>(new FakeFollower(), new(new() { Converters = { new FakeConverter() } })));
        Assert.Equal("""{"Follower":1}""", Write(new Converted(new FakeFollower())));
    }

    [Fact]
    public void ReferenceToAnUnusableContract_IsRefusedAtStartup() =>
        Assert.Contains(
            "IUnusable.TakeAsync: System.IO.Stream",
            Assert.Throws<ContractException>(static () => Saves.Json.Check(typeof(IUnusable[]))).Message,
            StringComparison.Ordinal
        );

    private static string Write<T>(T value, JsonPayloadSerializer? serializer = null)
    {
        ArrayBufferWriter<byte> bytes = new();
        serializer ??= Saves.Json;
        serializer.Check(typeof(T));
        serializer.Serialize(bytes, value);
        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    public sealed record Entry(IUser User, int Count);

    public sealed record Converted([property: JsonConverter(typeof(FakeConverter))] IFollower Follower)
    {
        public IFollower Computed => Follower;
    }
}
