using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Paxtor.State;
using Paxtor.Tests.Processes.Contracts;

namespace Paxtor.Tests.Serialization;

/// <summary>A state or message comes back as it was, or is refused with the name of the member.</summary>
public sealed partial class RoundTripTests
{
    private static readonly int[] Numbers = [1, 2, 3];

    private static readonly Dictionary<string, (Func<Saves, Task> Save, Action? Send)> Losses = new(
        StringComparer.Ordinal
    )
    {
        ["Hidden.seen has data that is not deserialized"] = Both(new Hidden<int>(1).See(2)),
        ["Box.Value[1].seen"] = Both(new Box<Hidden<int>[]>([new(1), new Hidden<int>(1).See(2)])),
        ["Filtered.all (read by Open)"] = Both(new Filtered().Add("a")),
        ["Entity.visits"] = Both(new Entity(1).Visit()),
        ["Box.Value is a Dog, but is deserialized as a Animal"] = Both(new Box<Animal>(new Dog("rex", 4))),
        ["Page.Total is deserialized as a different value"] = Both(new Page { Total = 5 }),
        ["Box.Value is a Page"] = Both(new Box<List<int>>(new Page { Total = 5 })),
        ["LeftOut.Retries"] = Both(new LeftOut { Retries = 0 }),
        ["Box.Value has the comparer OrdinalIgnoreCaseComparer"] = Both(
            new Box<IReadOnlySet<string>>(new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "a" })
        ),
        ["ReadOnlyDictionary has the comparer"] = Both(
            new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["a"] = 1 }.AsReadOnly()
        ),
        ["SortedSet has the comparer ComparisonComparer"] = Both(
            new SortedSet<int>(Comparer<int>.Create(static (a, b) => b - a)) { 1 }
        ),
        ["Box.Value is sorted, but is deserialized in a different order"] = Both(
            new Box<IImmutableSet<string>>(Enumerable.Range(0, 30).Select(static n => $"{n}").ToImmutableSortedSet())
        ),
        ["$.Value"] = Both(new Box<ILookup<int, int>>(Numbers.ToLookup(static n => n))),
        ["Box.Value is deserialized as a different value"] = Both(new Box<StringBuilder>(new("text"))),
        ["Box.Value contains an unpaired surrogate"] = (static s => s.SaveAsync(new Box<string>("😀"[..1])), null),
    };

    public static TheoryData<string> Loss => [.. Losses.Keys];

    [Theory]
    [MemberData(nameof(Loss))]
    public async Task KnownLoss_IsRefusedByName(string message)
    {
        Saves saves = new();
        Exception error = await Assert.ThrowsAsync<ContractException>(() => Losses[message].Save(saves));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        Assert.True(saves.Log.Has(message));
        if (Losses[message].Send is { } send)
            Assert.Contains(message, Assert.Throws<ContractException>(send).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task KnownLoss_IsRefused_AlsoAfterTheFirstSavesAndBeyondTheBudget()
    {
        Saves saves = await BusyAsync();
        for (int i = 0; i < StateSerializer.FirstSaves; i++)
            await saves.SaveAsync(new Hidden<int>(i));
        Assert.True(await IsRefusedAsync(saves, new Hidden<int>(1).See(2)));
        Assert.True(await IsRefusedAsync(saves, new Box<string>("😀"[..1])));
    }

    [Fact]
    public async Task PrivateMembers_ComeBack()
    {
        foreach (Behind<string> copy in await CopiesAsync(new Behind<string>().Add("a").Add("b")))
            Assert.Equal(["a", "b", "c"], copy.Add("c").Lines);
        foreach (Aggregate<int> copy in await CopiesAsync(new Aggregate<int>().Add(1)))
            Assert.Equal([1, 2], copy.Add(2).Lines);
        foreach (PrivateInit<decimal> copy in await CopiesAsync(new PrivateInit<decimal>().With(100)))
            Assert.Equal(100, copy.Balance);
        foreach (Counter copy in await CopiesAsync(default(Counter).Next()))
            Assert.Equal((1, 2), (copy.Count, copy.Twice));
    }

    [Fact]
    public async Task StacksAndReadOnlyCollections_ComeBack()
    {
        await SameAsync(ImmutableStack.CreateRange(Numbers));
        await SameAsync<IImmutableStack<int>>(ImmutableStack.CreateRange(Numbers));
        await SameAsync(new Stack<int>(Numbers));
        await SameAsync(new ConcurrentStack<int>(Numbers));
        await SameAsync<IReadOnlySet<int>>(new SortedSet<int>(Numbers));
        await SameAsync(new ReadOnlySet<int>(Numbers.ToHashSet()));
        await SameAsync(Numbers.AsReadOnly());
        Assert.Equal(Numbers, (await new Saves().SaveAsync(new ConcurrentBag<int>(Numbers))).Order());
        Assert.Equal(
            4,
            (await new Saves().SaveAsync(Numbers.ToDictionary(static n => n, static n => n * n).AsReadOnly()))[2]
        );

        static async Task SameAsync<T>(T items)
            where T : IEnumerable<int>
        {
            foreach (Box<T> copy in await CopiesAsync(new Box<T>(items)))
                Assert.Equal(items.ToArray(), copy.Value.ToArray());
        }
    }

    [Fact]
    public async Task ComparerOfAnInitializer_ComesBack_UnlessItWouldMergeStoredKeys()
    {
        Headers<int> empty = new();
        foreach (Headers<int> copy in await CopiesAsync(empty with { All = empty.All.Add("a", 1) }))
            Assert.Equal(1, copy.All["A"]);
        Saves saves = new() { Stored = """{"All":{"a":1,"A":2}}""" };
        Assert.Equal(2, (await saves.SaveAsync(saves.Start<Headers<int>>().Value!)).All.Count);
    }

    [Fact]
    public async Task ValuesThatLoseNothing_AreNotRefused()
    {
        Assert.Equal(6, (await CopiesAsync(new Tidy(Numbers).Use()))[0].Sum);
        await CopiesAsync(new Hidden<int>(1));
        await CopiesAsync(new Filtered());
        await CopiesAsync(new Box<ILookup<int, int>?>(null));
        await CopiesAsync(new HashSet<string>(StringComparer.OrdinalIgnoreCase));
        await CopiesAsync(new HashSet<string>(StringComparer.Ordinal) { "a", "A" });
        await CopiesAsync(ImmutableSortedSet.Create(StringComparer.Ordinal, "a", "b"));
        await CopiesAsync(new Box<IEnumerable<string>>(new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "a" }));
        await CopiesAsync(new Box<IReadOnlyList<int>>([1, 2]));
        await CopiesAsync(new Box<IEnumerable<int>>(Numbers.Where(static n => n > 1)));
        await CopiesAsync(Numbers.Select(static n => new Box<int[]>([n])).ToImmutableHashSet());
        await CopiesAsync(
            (double.NaN, -0.0, 1.50m, 'c', DayOfWeek.Friday, (DayOfWeek)99, new Uri("a/b", UriKind.Relative))
        );
        await CopiesAsync(
            (DateTime.Now, DateTime.UtcNow, DateTime.MaxValue, DateTimeOffset.Now, TimeSpan.MinValue, new Version(1, 2))
        );
        await CopiesAsync(
            (new ReadOnlyMemory<byte>([1, 2, 3]).Slice(1), new Memory<int>(Numbers), new byte[] { 1 }, "\uFFFD")
        );
        await CopiesAsync(
            (JsonElement.Parse("[1, {}]"), JsonNode.Parse("""{"a":[1]}"""), new JsonObject { ["n"] = 1.5 })
        );
        await CopiesAsync(
            (new Pid("a@b", 1, 2), ExitReason.Custom("x"), ProcessRef.Named("n"), new FaultInfo("T", "m"))
        );
    }

    [Fact]
    public void QueryInAnArgument_RunsOnce()
    {
        int runs = 0;
        PayloadKit.Write((new Hidden<int>(1), Numbers.Select(_ => ++runs)));
        Assert.Equal(3, runs);
    }

    [Fact]
    public void ArgumentThatAnotherThreadChanges_IsNotRefused() => Assert.NotNull(PayloadKit.Copy(new Live()));

    [Fact]
    public async Task References_ThatTheSerializerPreserves_MayFormCycles()
    {
        JsonPayloadSerializer serializer = new(new() { ReferenceHandler = ReferenceHandler.Preserve });
        Node ring = new();
        ring.Next.AddRange(ring, new Node { Next = { ring, ring } });
        Node copy = await new Saves(serializer: serializer).SaveAsync(ring);
        Assert.Same(copy, copy.Next[1].Next[0]);
    }

    [Fact]
    public async Task SourceGeneratedContext_RestoresAndRefusesToo()
    {
        Saves saves = new(serializer: new JsonPayloadSerializer(StateJson.Default.Options));
        Assert.Equal([7], (await saves.SaveAsync(new Behind<int>().Add(7))).Lines);
        Assert.Equal(7, (await saves.SaveAsync(new PrivateInit<int>().With(7))).Balance);
        Assert.Equal([3, 2, 1], (await saves.SaveAsync(new Box<ImmutableStack<int>>([.. Numbers]))).Value.ToList());
        Assert.Equal(Numbers, (await saves.SaveAsync(new Box<IReadOnlySet<int>>(Numbers.ToHashSet()))).Value);
        Assert.Equal(
            1,
            (await saves.SaveAsync(new Dictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1 }))["a"]
        );
        // A context leaves out fields unless it is told otherwise.
        Exception error = await Assert.ThrowsAsync<ContractException>(() =>
            saves.SaveAsync(new Box<(int, int)>((1, 2)))
        );
        Assert.Contains("Box.Value.Item1", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OtherSerializer_IsVerifiedToo()
    {
        Saves saves = new(serializer: new PlainJson());
        Assert.Equal(new Animal("rex"), await saves.SaveAsync(new Animal("rex")));
        Exception error = await Assert.ThrowsAsync<ContractException>(() => saves.SaveAsync(new Behind<int>().Add(1)));
        Assert.Contains(
            "Behind.Lines has 1 items, but is deserialized with 0",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task RefusedSave_KeepsTheOldState()
    {
        Saves saves = new();
        DurableState<Checked> state = saves.Start<Checked>();
        await state.SaveAsync(new Checked(1));
        Exception error = await Assert.ThrowsAsync<ContractException>(async () =>
            await state.SaveAsync(state.Value! with { Count = -1 })
        );
        Assert.Contains("Checked can be serialized, but not deserialized", error.Message, StringComparison.Ordinal);
        Assert.Equal((1, 1), (state.Value!.Count, saves.Start<Checked>().Value!.Count));
    }

    [Fact]
    public async Task UnknownLoss_IsFoundInFirstSaves_WithinTheBudget_AndAlwaysOnceFound()
    {
        Checked bad = new Checked(0) with { Count = -1 };
        Saves first = await BusyAsync();
        Assert.True(await IsRefusedAsync(first, bad));

        Saves later = await BusyAsync();
        Saves always = await BusyAsync(verifies: true);
        for (int i = 0; i < StateSerializer.FirstSaves; i++)
            await Task.WhenAll(later.SaveAsync(new Checked(i)), always.SaveAsync(new Checked(i)));
        Assert.True(await IsRefusedAsync(always, bad));
        DurableState<Checked> state = later.Start<Checked>();
        await state.SaveAsync(bad);
        later.Seconds += 60;
        await Assert.ThrowsAsync<ContractException>(async () => await state.SaveAsync(bad));
        await UseUpAsync(later);
        Assert.True(await IsRefusedAsync(later, bad));
    }

    [Fact]
    public async Task Verification_CanBeSwitchedOff()
    {
        Assert.Empty((await new Saves(verifies: false).SaveAsync(new Hidden<int>(1).See(2))).Seen());
        Paxtor.Foundation.Wire.ProtoWriter bytes = new();
        new Paxtor.Processes.ProcessDeclarations(
            new ProcessOptions { VerifyRoundTrips = false }
        ).Serializer.Serialize<Animal>(bytes, new Dog("rex", 4));
        Assert.Equal("""{"Name":"rex"}""", Encoding.UTF8.GetString(bytes.Written));
    }

    private static async Task<bool> IsRefusedAsync<T>(Saves saves, T value) =>
        await Record.ExceptionAsync(() => saves.SaveAsync(value)) is ContractException;

    /// <summary>A node that has used up its budget for verifying.</summary>
    private static async Task<Saves> BusyAsync(bool? verifies = null)
    {
        Saves saves = new(verifies);
        for (int i = 0; i < StateSerializer.FirstSaves; i++)
            await saves.SaveAsync(new Box<string>(""));
        await UseUpAsync(saves);
        return saves;
    }

    private static Task<Box<string>> UseUpAsync(Saves saves) =>
        saves.SaveAsync(new Box<string>(new('x', StateSerializer.BurstSeconds * StateSerializer.BytesPerSecond)));

    /// <summary>Returns a value as a state and as a message.</summary>
    private static async Task<T[]> CopiesAsync<T>(T value)
    {
        Saves.Json.Check(typeof(T));
        return [await new Saves().SaveAsync(value), PayloadKit.Copy(value)];
    }

    private static (Func<Saves, Task>, Action?) Both<T>(T value) =>
        (saves => saves.SaveAsync(value), () => PayloadKit.Write(value));

    private struct Counter
    {
        private int twice;

        public int Count { get; private set; }

        public readonly int Twice
        {
            get { return twice; }
        }

        public readonly Counter Next() => new() { Count = Count + 1, twice = twice + 2 };
    }

    private sealed class Node
    {
        public List<Node> Next { get; set; } = [];
    }

    /// <summary>Changes between each write and the comparison.</summary>
    private sealed class Live : IJsonOnSerialized
    {
        private readonly int hidden = 1;

        public int Count { get; set; }

        public void OnSerialized() => Count += hidden;
    }

    private sealed class PlainJson : IPayloadSerializer
    {
        public string Name => "plain";

        public void Check(Type type) { }

        public void Serialize<T>(IBufferWriter<byte> writer, T value) =>
            writer.Write(JsonSerializer.SerializeToUtf8Bytes(value));

        public T? Deserialize<T>(ReadOnlySpan<byte> bytes) => JsonSerializer.Deserialize<T>(bytes);
    }

    [JsonSerializable(typeof(Behind<int>))]
    [JsonSerializable(typeof(Dictionary<string, int>))]
    [JsonSerializable(typeof(PrivateInit<int>))]
    [JsonSerializable(typeof(Box<ImmutableStack<int>>))]
    [JsonSerializable(typeof(Box<IReadOnlySet<int>>))]
    [JsonSerializable(typeof(Box<(int, int)>))]
    private sealed partial class StateJson : JsonSerializerContext;
}
