using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor.Tests.Serialization;

/// <summary>An old program saves states that have the property N of a newer one.</summary>
public sealed class KeptMemberTests
{
    [Fact]
    public async Task Member_SurvivesNewObjectsAndRefusedSaves_ButNotADeletion_AndIsLoggedOnce()
    {
        Saves saves = new() { Stored = """{"Count":1,"N":{"a":[1.50,null,"é"]}}""" };
        saves.Start<Checked>();
        DurableState<Checked> state = saves.Start<Checked>();
        Assert.Contains("has Checked.N,", Assert.Single(saves.Log.Lines), StringComparison.Ordinal);
        await Assert.ThrowsAsync<ContractException>(async () => await state.SaveAsync(new(0) { Count = -1 }));
        await state.SaveAsync(new(2));
        Assert.Equal("""{"N":{"a":[1.50,null,"é"]},"Count":2}""", saves.Stored);
        await state.DeleteAsync();
        await state.SaveAsync(new(3));
        Assert.Equal("""{"Count":3}""", saves.Stored);
    }

    [Fact]
    public async Task EqualItems_KeepTheirOwn()
    {
        await BecomesAsync<Line[]>(
            "[{'S':'a','Q':1,'N':1},{'S':'a','Q':1,'N':2}]",
            static l => l[1..],
            "[{'N':2,'S':'a','Q':1}]"
        );
        await BecomesAsync<Line[]>(
            "[{'S':'a','Q':1,'N':1},{'S':'a','Q':2,'N':2}]",
            static l => [.. l.Select(static i => i with { Q = i.Q + 1 })],
            "[{'N':1,'S':'a','Q':2},{'N':2,'S':'a','Q':3}]"
        );
        await BecomesAsync<Todo[]>(
            "[{'Day':'Monday','S':'a','N':1}]",
            static l => [l[0] with { Day = DayOfWeek.Friday }],
            "[{'N':1,'Day':'Friday','S':'a'}]"
        );
        await BecomesAsync<SortedDictionary<string, OrderId>>(
            "{'c':{'Value':2,'N':3},'b':{'Value':1,'N':2},'a':{'Value':1}}",
            static d => new(d.ToDictionary(static p => p.Key, static p => new OrderId(p.Value.Value + 1))),
            "{'a':{'Value':2},'b':{'N':2,'Value':2},'c':{'N':3,'Value':3}}"
        );
    }

    [Fact]
    public async Task MovedObject_TakesItsMembersAlong()
    {
        const string Stored = "{'Item1':{'S':'a','JobId':1,'N':1},'Item2':[]}";
        const string History = "'Item2':[{'N':1,'S':'a','JobId':1}]}";
        await BecomesAsync<(Job, Job[])>(
            Stored,
            static s => (new("a", 2), [s.Item1]),
            "{'Item1':{'S':'a','JobId':2}," + History
        );
        await BecomesAsync<(Job, Job[])>(
            Stored,
            static s => (new("b", 1), [s.Item1]),
            "{'Item1':{'N':1,'S':'b','JobId':1}," + History
        );
        await BecomesAsync<(Job?, Job[])>(Stored, static _ => (null, [new("a", 1)]), "{'Item1':null," + History);
        await BecomesAsync<(Dictionary<int, Job>, Job[])>(
            "{'Item1':{'1':{'S':'b','JobId':1,'N':1}},'Item2':[]}",
            static s => ([], [s.Item1[1] with { S = "a" }]),
            "{'Item1':{}," + History
        );
        await BecomesAsync<(OrderId[], OrderId[])>(
            "{'Item1':[{'Value':1,'N':1}],'Item2':[]}",
            static s => ([], s.Item1),
            "{'Item1':[],'Item2':[{'N':1,'Value':1}]}"
        );
        await BecomesAsync<Line[]>(
            "[{'S':'a','Q':1,'N':1},{'S':'a','Q':2,'N':2}]",
            static l => [l[1] with { }],
            "[{'N':2,'S':'a','Q':2}]"
        );
    }

    [Fact]
    public async Task ReplacedObject_InheritsNothing_AndIsLogged()
    {
        await DropsAsync<Line[]>("[{'S':'a','Q':1,'N':7}]", [new("b", 1)]);
        await DropsAsync<Job[]>("[{'S':'a','JobId':1,'N':7}]", [new("a", 2)]);
        await DropsAsync<Part[]>("[{'CartId':1,'S':'a','N':7}]", [new(1, "b")]);
        await DropsAsync<Box<Part>>("{'Value':{'CartId':1,'S':'a','N':7}}", new(new(2, "a")));
        await DropsAsync<Dictionary<int, Job[]>>("{'1':[{'S':'a','JobId':1,'N':7}]}", new() { [2] = [new("a", 1)] });
        await DropsAsync<Shift[]>("[{'Day':'Monday','S':'a','N':7}]", [new(DayOfWeek.Monday, "b")]);
        await DropsAsync<Todo[]>("[{'Day':'Monday','S':'a','N':7}]", [new(DayOfWeek.Monday, "b")]);
        await DropsAsync<Payment[]>("[{'kind':'card','S':'a','N':7}]", [new Card("b")]);
        await DropsAsync<Payment[]>("[{'kind':'card','S':'a','N':7}]", [new Cash()]);
        await DropsAsync<Payment>("{'kind':'card','S':'a','N':7}", new Cash());

        static async Task DropsAsync<T>(string stored, T next)
        {
            Saves saves = new() { Stored = stored.Replace('\'', '"') };
            await saves.Start<T>().SaveAsync(next);
            Assert.Equal(JsonSerializer.Serialize(next), saves.Stored);
            Assert.True(saves.Log.Has(".N = 7."));
        }
    }

    [Fact]
    public async Task DerivedTypes_Copies_AndOtherOptions_KeepThemToo()
    {
        await BecomesAsync<Figure>("{'$type':'c','R':1,'N':1}", static _ => new Circle(2), "{'$type':'c','N':1,'R':2}");
        await BecomesAsync<Copying>("{'Line':{'S':'a','Q':1,'N':1}}", static c => c, "{'Line':{'N':1,'S':'a','Q':1}}");
        await BecomesAsync<Line>(
            "{'Q':1,'Note':'x'}",
            static l => l,
            "{'Note':'x','q':1}",
            new(JsonSerializerDefaults.Web)
            {
                DictionaryKeyPolicy = JsonNamingPolicy.CamelCase,
                DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            }
        );
    }

    [Fact]
    public async Task NumberedReferences_CannotBeKept_AndFailTheStart()
    {
        JsonSerializerOptions options = new() { ReferenceHandler = ReferenceHandler.Preserve };
        await BecomesAsync<Wallet>(
            "{'$id':'1','Saldo':1,'N':1}",
            static w => w,
            "{'$id':'1','N':1,'Saldo':1}",
            options
        );
        Saves saves = new(serializer: new JsonPayloadSerializer(options))
        {
            Stored = """{"$id":"1","Saldo":1,"N":{"$id":"2"}}""",
        };
        Assert.Contains("'N'", Assert.Throws<JsonException>(saves.Start<Wallet>).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WhatLooksLikeARenaming_IsKept()
    {
        await BecomesAsync<Wallet>("{'Balance':10}", static w => w, "{'Balance':10,'Saldo':10}");
        await BecomesAsync<Line>("{'S':'a','Quantity':1}", static l => l, "{'Quantity':1,'S':'a','Q':0}");
        await BecomesAsync<Listing>("{'Items':[1]}", static l => l, "{'Items':[1],'Lines':[],'Comment':null}");
    }

    [Fact]
    public async Task OldNameThatForwardsToTheNewOne_KeepsItsStoredValue()
    {
        const string Saved = "[{'Amount':10,'Saldo':10},{'Amount':5,'Saldo':10}]";
        await BecomesAsync<Wallet[]>("[{'Amount':10},{'Amount':5}]", static w => w, Saved);
        await BecomesAsync<Wallet[]>(Saved, static w => w, Saved);
    }

    [Theory]
    [InlineData("""{"Cents":5}""", true)]
    [InlineData("""{"Cents":5,"Other":{"Saldo":1}}""", true)]
    [InlineData("""{"Cents":1000}""", false)]
    [InlineData("""{"Cents":5,"Saldo":1}""", false)]
    public void ComputedPropertyWithAnotherValue_IsLogged_IfItsSourceMayBeMissing(string stored, bool isLogged)
    {
        Saves saves = new() { Stored = stored };
        saves.Start<Wallet>();
        Assert.Equal(isLogged, saves.Log.Has("Wallet.Cents = "));
    }

    [Fact]
    public async Task KeptMembers_CountTowardsTheLimit()
    {
        string half = new('x', 9 << 20);
        Saves saves = new(verifies: false) { Stored = $$"""{"Value":"","N":"{{half}}"}""" };
        await Assert.ThrowsAsync<LimitReachedException>(async () =>
            await saves.Start<Box<string>>().SaveAsync(new(half))
        );
    }

    private static async Task BecomesAsync<T>(
        string stored,
        Func<T, T> change,
        string expected,
        JsonSerializerOptions? options = null
    )
    {
        Saves saves = new(serializer: options is null ? null : new JsonPayloadSerializer(options))
        {
            Stored = stored.Replace('\'', '"'),
        };
        DurableState<T> state = saves.Start<T>();
        await state.SaveAsync(change(state.Value!));
        Assert.Equal(expected, saves.Stored.Replace('"', '\''));
        Assert.Single(saves.Log.Lines);
    }

    private sealed record Line(string S, int Q);

    private sealed record Job(string S, int JobId);

    private sealed record Part(int CartId, string S);

    private sealed record Shift([property: JsonConverter(typeof(JsonStringEnumConverter))] DayOfWeek Day, string S);

    private sealed record Todo(
        [property: JsonConverter(typeof(JsonStringEnumConverter))] DayOfWeek? Day = null,
        string S = ""
    );

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Card), "card")]
    [JsonDerivedType(typeof(Cash), "cash")]
    private abstract record Payment;

    private sealed record Card(string S) : Payment;

    private sealed record Cash : Payment;

    private sealed record Listing
    {
        public ImmutableList<int> Lines { get; init; } = [];

        public string? Comment { get; init; }
    }

    private sealed record Wallet
    {
        public int Saldo { get; init; } = 10;

        public int Amount => Saldo;

        public int Cents => 100 * Saldo;
    }

    private sealed class Copying(Line line)
    {
        public Line Line { get; } = line with { };
    }

    [JsonDerivedType(typeof(Circle), "c")]
    private abstract record Figure;

    private sealed record Circle(int R) : Figure;
}
