using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor.Tests.Serialization;

/// <summary>A higher state version lets a state open without a stored property, but never without a word.</summary>
public sealed partial class DroppedPropertyTests
{
    [Fact]
    public void RenamedProperty_IsLoggedWithKeyNameAndValue()
    {
        Saves saves = Upgraded("""{"Balance":100,"Owner":"x"}""");
        Assert.Equal(new Account(0, "x"), saves.Start<Account>().Value);
        Assert.Contains("ada", Assert.Single(saves.Log.Lines), StringComparison.Ordinal);
        Assert.True(saves.Log.Has("drops: Account.Balance = 100."), saves.Log.ToString());
    }

    [Fact]
    public void NestedProperties_AreLogged()
    {
        Assert.Equal(
            """Account.Old = {"a":[1]}; Account.Older = true""",
            Dropped<Box<ImmutableStack<Dictionary<string, Account>>>>(
                """{"Value":[{"k":{"Old":{"a":[1]},"Saldo":1,"Older":true}}]}"""
            )
        );
        Assert.Equal("Circle.R = 2", Dropped<Figure>("""{"$type":"circle","R":2}"""));
        Assert.Equal("Point.Y = 2", Dropped<Point>("""{"X":1,"Y":2}"""));
        Assert.Equal(
            "Account.Balance = 1",
            Dropped<Account>("""{"saldo":2,"Balance":1}""", new(AccountJson.Default.Options))
        );
    }

    [Fact]
    public void PropertyThatIsNowComputed_IsLogged_IfItHasLostItsValue()
    {
        Assert.Equal("Aliased.Balance = 100", Dropped<Aliased>("""{"Balance":100}"""));
        Assert.Equal("Aliased.Due = \"2026-01-02\"", Dropped<Aliased>("""{"Balance":0,"Due":"2026-01-02"}"""));
        Assert.Null(Dropped<Aliased>("""{"Saldo":100,"Balance":100}"""));
    }

    [Fact]
    public void AddedProperty_AndOneThatTheClassDrops_AreNotLogged()
    {
        Assert.Null(Dropped<Account>("""{"Saldo":1}"""));
        Assert.Null(Dropped<Ignoring>("""{"Id":1,"Balance":1}"""));
        Assert.Null(Dropped<Skipping>("""{"Id":1,"Balance":1}"""));
        Assert.Null(Dropped<Behind<int>>("""{"Lines":[1]}"""));
        Assert.Equal(
            1,
            new Saves { Stored = """{"Id":1,"Balance":1}""" }
                .Start<Ignoring>()
                .Value!.Id
        );
    }

    [Fact]
    public void OldTypeOfAMigration_IsCheckedToo()
    {
        Saves saves = new() { Stored = """{"Balance":100}""", ClassVersion = 2 };
        Assert.Equal(new Migrated(0), saves.Start<Migrated>().Value);
        Assert.True(saves.Log.Has("Account.Balance = 100"));
    }

    [Fact]
    public void GetterThatThrows_DoesNotFailTheStart() =>
        Assert.StartsWith("Throwing.Length = 3", Dropped<Throwing>("""{"Length":3}"""), StringComparison.Ordinal);

    private static Saves Upgraded(string stored, JsonPayloadSerializer? serializer = null) =>
        new(serializer: serializer) { Stored = stored, ClassVersion = 1 };

    private static string? Dropped<T>(string stored, JsonPayloadSerializer? serializer = null)
    {
        Saves saves = Upgraded(stored, serializer);
        Assert.True(saves.Start<T>().HasValue);
        return (string?)saves.Log.Entries.SingleOrDefault()?.Values[2];
    }

    public sealed record Account(int Saldo, string? Owner);

    [StateFrom(typeof(Account), LastVersion = 1)]
    public sealed record Migrated(long Cents)
    {
        public static Migrated From(Account old) => new(old.Saldo * 100L);
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    private abstract record Figure;

    private sealed record Circle(int Radius) : Figure;

    private record struct Point(int X);

    private sealed record Aliased(int Saldo, DateOnly DueOn)
    {
        public DateOnly Due => DueOn;

        public int Balance => Saldo;
    }

    private sealed record Throwing(string? Text)
    {
        public int Length => Text!.Length;
    }

    private sealed record Ignoring(int Id)
    {
        [JsonIgnore]
        public int Balance { get; init; }
    }

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
    private sealed record Skipping(int Id);

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Account))]
    private sealed partial class AccountJson : JsonSerializerContext;
}
