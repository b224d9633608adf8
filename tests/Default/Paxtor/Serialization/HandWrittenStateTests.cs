using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Xml.Serialization;

namespace Paxtor.Tests.Serialization;

/// <summary>Classes whose code decides which of their fields are data, and how these are restored.</summary>
public sealed class HandWrittenStateTests
{
    [Fact]
    public async Task DataThatLooksLikeACache_IsRefused()
    {
        await RefusedAsync("Shipment.shipped", static s => s.TryShip());
        await RefusedAsync("Shipment.closedAt", static s => s.TryClose());
        await RefusedAsync("Shipment.notes", static s => s.Note("a"));
        await RefusedAsync("Shipment.owner", static s => s.Claim("a"));

        static async Task RefusedAsync(string member, Action<Shipment> change)
        {
            Shipment shipment = new() { Items = [1] };
            change(shipment);
            Exception error = await Assert.ThrowsAsync<ContractException>(() => new Saves().SaveAsync(shipment));
            Assert.Contains(member, error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task CachesAndIgnoredEvents_AreNoData()
    {
        Shipment shipment = new() { Items = [1, 2] };
        Assert.True(shipment.Has(1) && shipment.Total() == 6);
        shipment.Raise("created");
        Assert.Empty((await new Saves().SaveAsync(shipment)).Events);
    }

    [Fact]
    public async Task EntityWithAConstructor_GetsItsItemsBack_AndItsSettersDoNotRunAgain()
    {
        Invoice copy = await new Saves().SaveAsync(new Invoice(7).Add("a").Pay());
        Assert.Equal((7, "a", "paid", 1), (copy.Id, Assert.Single(copy.Lines), copy.Status, copy.Changes));
    }

    [Fact]
    public void ConstantOfANewerProgram_IsNotOverwritten() =>
        Assert.Equal(
            10,
            new Saves { Stored = """{"Id":1,"Limit":5}""" }
                .Start<Invoice>()
                .Value!.Limit
        );

    [Fact]
    public async Task ClassThatTurnsItsStackAround_ReadsAsBefore()
    {
        Saves saves = new() { Stored = """{"Items":[3,2,1]}""" };
        Assert.Equal([3, 2, 1], (await saves.SaveAsync(saves.Start<Undo>().Value!)).Items.ToList());
    }

    [Fact]
    public async Task NumberHandling_HoldsForRestoredCollections()
    {
        Saves saves = new();
        Assert.Equal(2, (await saves.SaveAsync(new Ids(ImmutableStack.Create(1L, 2L)))).All.Peek());
        Assert.Equal("""{"All":["2","1"]}""", saves.Stored);
    }

    [Fact]
    public void StoredState_Opens_ThoughAConverterOnlyWrites()
    {
        Saves saves = new() { Stored = """{"Id":1,"Label":"x"}""" };
        Assert.Equal(1, saves.Start<Labelled>().Value!.Id);
        Assert.True(saves.Log.Has("""possibly some of {"Id":1,"Label":"x"}"""));
    }

    [Fact]
    public async Task UnorderedCollection_MayComeBackInAnotherOrder()
    {
        ConcurrentDictionary<DateTime, int> days = new(1, 10_007);
        for (int i = 0; i < 300; i++)
            days[DateTime.UnixEpoch.AddDays(i)] = i;
        Assert.Equal(300, (await new Saves().SaveAsync(days)).Count);
        ConcurrentBag<Box<double>> bag = [.. Enumerable.Range(0, 300).Select(static i => new Box<double>(i))];
        Assert.Equal(300, (await new Saves().SaveAsync(bag)).Count);
    }

    private sealed class Shipment
    {
        private readonly List<string> events = [];
        private DateTime? shipped;
        private int? closedAt;
        private ImmutableList<string> notes = [];
        private string? owner;
        private HashSet<int>? index;
        private int? total;

        public int[] Items { get; init; } = [];

        [JsonIgnore]
        public IReadOnlyList<string> Events => [.. events];

        public void Raise(string what) => events.Add(what);

        public string TryShip()
        {
            if (shipped is not null || Items.Length == 0)
                return "no";
            shipped = DateTime.UnixEpoch;
            return "yes";
        }

        public bool TryClose()
        {
            if (closedAt is not null)
                return false;
            closedAt = Items.Sum();
            return true;
        }

        public int Note(string note) => (notes = notes.Add($"{Items.Length} {note}")).Count;

        public string Claim(string who) => owner ??= $"{Items.Length} {who}";

        public int Total() => total ??= Items.Sum(static i => 2 * i);

        public bool Has(int item)
        {
            Index();
            return index!.Contains(item);
        }

        private void Index()
        {
            if (index is null)
                index = [.. Items];
        }
    }

    private sealed class Invoice
    {
        private readonly List<string> lines;
        private readonly int limit = 10;
        private string status = "open";

        public Invoice(int id)
        {
            Id = id;
            lines = [];
        }

        public int Id { get; private set; }

        public int Changes { get; private set; }

        public int Limit => limit;

        [XmlIgnore]
        public IReadOnlyList<string> Lines => lines;

        public string Status
        {
            get => status;
            private set => (status, Changes) = (value, Changes + 1);
        }

        public Invoice Add(string line)
        {
            lines.Add(line);
            return this;
        }

        public Invoice Pay()
        {
            Status = "paid";
            return this;
        }
    }

    private sealed class Undo(Stack<int> items)
    {
        public Stack<int> Items { get; } = new(items);
    }

    private sealed record Ids(
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
            ImmutableStack<long> All
    );

    private sealed record Labelled(int Id)
    {
        private readonly Label label = new();

        public Label Label => label;
    }

    [JsonConverter(typeof(WriteOnly))]
    private sealed record Label;

    private sealed class WriteOnly : JsonConverter<Label>
    {
        public override Label Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, Label value, JsonSerializerOptions options) =>
            writer.WriteStringValue("x");
    }
}
