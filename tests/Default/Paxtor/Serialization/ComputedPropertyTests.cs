using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.Foundation.Wire;

namespace Paxtor.Tests.Serialization;

/// <summary>Adding or deleting a helper of a state changes nothing.</summary>
public sealed class ComputedPropertyTests
{
    [Fact]
    public async Task Helpers_AreNotStored_WhateverTheyReturnOrThrow()
    {
        Saves.Json.Check(typeof(Helpful));
        Saves saves = new();
        await saves.SaveAsync(new Box<Helpful[]>([new(0)]));
        Assert.Equal("""{"Value":[{"Count":0}]}""", saves.Stored);
        Assert.Equal(new Plain(0), saves.Start<Box<Plain[]>>().Value!.Value[0]);
        Assert.Empty(saves.Log.Lines);
    }

    [Fact]
    public void Message_HasThoseThatCanBeWritten()
    {
        Saves.Json.Check(typeof(Helpful));
        ProtoWriter bytes = new();
        Saves.Json.Serialize<Helpful[]>(bytes, [new(0), new(2)]);
        Assert.Equal(
            """[{"Count":0,"IsEmpty":true},{"Count":2,"IsEmpty":false,"Share":5,"Shares":[5]}]""",
            Encoding.UTF8.GetString(bytes.Written)
        );
        Assert.Equal(0, Saves.Json.Deserialize<Helpful[]>(bytes.Written)![0].Count);
    }

    [Fact]
    public async Task StoredHelper_StaysUpToDate_SinceAnotherVersionMayReadIt()
    {
        Saves saves = new() { Stored = """{"Count":2,"IsEmpty":false,"Share":5}""" };
        await saves.Start<Helpful>().SaveAsync(new(0));
        Assert.Equal("""{"Count":0,"IsEmpty":true}""", saves.Stored);
        Assert.Empty(saves.Log.Lines);
    }

    [Fact]
    public async Task StoredHelper_MayBeDeleted_AlsoWhileAPropertyIsAdded()
    {
        Saves saves = new() { Stored = """{"Count":0,"IsEmpty":true}""" };
        Assert.Equal(new Noted(0), saves.Start<Noted>().Value);
        await saves.Start<Plain>().SaveAsync(new(1));
        Assert.Equal(new Flagged(1), saves.Start<Flagged>().Value);
        Assert.False(saves.Start<Helpful>().Value!.IsEmpty);
    }

    [Fact]
    public async Task HelperThatIsIncluded_OrThatAConverterReads_IsStored()
    {
        Saves saves = new();
        await saves.SaveAsync(new Drawing(new Circle(1), new Circle(2)));
        Assert.Equal("""{"Any":{"R":1,"Kind":"circle"},"Round":{"R":2,"Kind":"circle"},"Size":2}""", saves.Stored);
    }

    [Fact]
    public async Task SecondViewOfAField_MayBeAddedAndDeleted()
    {
        Saves saves = new();
        await saves.SaveAsync(new Aggregate<int>().Add(1));
        await saves.SaveAsync(saves.Start<TwoViews>().Value!);
        DurableState<Aggregate<int>> old = saves.Start<Aggregate<int>>();
        await old.SaveAsync(old.Value!.Add(0));
        Assert.Equal([1, 0], (await saves.SaveAsync(saves.Start<TwoViews>().Value!)).Lines);
    }

    [Fact]
    public async Task HelperThatThrowsForAnUnsetField_FailsNoVerification() =>
        Assert.Empty((await new Saves().SaveAsync(new Tagged())).Tags);

    [Fact]
    public async Task StoredHelper_OfAStructWhoseDefaultIsUnusable_OrOfItsOwnType_Opens()
    {
        Saves.Json.Check(typeof(Priced));
        const string Stored = """{"Count":1,"Total":{"Currency":"1"},"None":null}""";
        Saves saves = new() { Stored = Stored };
        await saves.Start<Priced>().SaveAsync(new(1));
        Assert.Equal(Stored, saves.Stored);
    }

    private record struct Money(string Currency)
    {
        public readonly bool Equals(Money other) => Currency.Length == other.Currency.Length;

        public override readonly int GetHashCode() => Currency.Length;
    }

    private sealed record Priced(int Count)
    {
        public Money Total => new($"{Count}");

        [JsonInclude]
        public Priced? None => Count < 0 ? this : null;
    }

    private sealed record Plain(int Count);

    private sealed record Flagged(int Count, bool IsGift = false);

    private sealed record Noted(int Count, string Note = "", int? Limit = null);

    private sealed record Helpful(int Count)
    {
        public bool IsEmpty => Count == 0;

        public int Share => 10 / Count;

        public IEnumerable<int> Shares => Enumerable.Range(10, 1).Select(n => n / Count);

        public Helpful Next => new(Count + 1);

        public Func<int, bool> Fits => n => n < Count;

        public IComparable Rank => Count;
    }

    private sealed class TwoViews
    {
        private readonly List<int> all = [];

        public int[] Snapshot => all.ToArray();

        public IReadOnlyCollection<int> Lines => all;

        public IEnumerable<int> Sorted => all.ToImmutableSortedSet();
    }

    private sealed class Tagged
    {
        private List<string>? tags;

        public List<string> Tags
        {
            get => tags ?? [];
            set => tags = value;
        }

        public string First => tags![0];
    }

    private sealed record Drawing(Figure Any, Circle Round)
    {
        [JsonInclude]
        public int Size => Round.R;

        public int Twice => 2 * Size;
    }

    [JsonConverter(typeof(ByKind))]
    private abstract record Figure
    {
        public abstract string Kind { get; }
    }

    private sealed record Circle(int R) : Figure
    {
        public override string Kind => "circle";
    }

    private sealed class ByKind : JsonConverter<Figure>
    {
        public override Figure? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonElement.ParseValue(ref reader) is var json && json.GetProperty("Kind").ValueEquals("circle")
                ? json.Deserialize<Circle>(options)
                : null;

        public override void Write(Utf8JsonWriter writer, Figure value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, value.GetType(), options);
    }
}
