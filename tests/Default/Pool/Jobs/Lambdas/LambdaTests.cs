using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Linq.Expressions;
using System.Numerics;
using System.Text.Json.Serialization;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>A job gives what its lambda would give in the caller's process, or is refused.</summary>
public sealed class LambdaTests
{
    private static readonly ConcurrentDictionary<string, int> Counts = new();

    [Fact]
    public async Task Map_DrawsASeedForEachInput_AndSerializesALargeVariableOnce()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        (Random random, Random same) = (new(1), new(1));
        Table table = new() { Name = "seeds" };
        Assert.Equal(
            Enumerable.Range(0, 20).Select(n => Use(table, n + same.Next(1_000))),
            await MapAsync(network.Pool, Enumerable.Range(0, 20), n => Use(table, n + random.Next(1_000)))
        );
        Assert.Equal(1, table.Writes);
    }

    [Fact]
    public async Task Map_OfAnIterator_SerializesALargeVariableAFewTimes_AndAnImmutableOneOnce()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        Table table = new() { Name = "iterator" };
        ImmutableArray<Row> rows = [.. Enumerable.Repeat(new Row("rows"), 1_000)];
        await MapAsync(network.Pool, Enumerable.Range(0, 50).Where(static _ => true), n => Use(table, n));
        await MapAsync(network.Pool, Enumerable.Range(0, 50).Where(static _ => true), n => Pick(rows, n));
        Assert.Equal((3, 1_000), (table.Writes, Counts["rows"]));
    }

    [Fact]
    public async Task Map_RunsACapturedQueryForEachJob()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        World world = new();
        IEnumerable<int> tickets = Enumerable.Repeat(world, 2).Select(static w => w.Ticket);
        Assert.Equal([5, 9, 13], await MapAsync(network.Pool, [1, 2, 3], _ => tickets.Sum()));
    }

    [Fact]
    public async Task Map_WithoutInputs_EvaluatesNothing()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        World world = new();
        Assert.Empty(await MapAsync(network.Pool, Array.Empty<int>(), n => Pure.Mix(n, world.Next())));
        Assert.Equal(1, world.Count);
    }

    [Fact]
    public async Task Map_OfACollection_DoesNotSeeWhatTheLoopChanges()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        List<int> seen = [];
        int last = 0;
        await foreach (var job in network.Pool.MapAsync(Enumerable.Range(0, 500), n => CountOf(seen, last, $"{n}")))
            seen.Add(last = job.Result);
        Assert.Equal(Enumerable.Range(0, 500), seen.Order());
    }

    [Fact]
    public async Task Map_SeesAVariableThatItsLambdaPassesByReference()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        int count = 0;
        Assert.Equal(
            [2, 4, 6],
            await MapAsync(network.Pool, [1, 2, 3], _ => Work.Add(Interlocked.Increment(ref count), count))
        );
    }

    [Fact]
    public async Task Map_SeesEachChangeOfALargeArray_AlsoOneThatIsUndone()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        int[] buffer = new int[5_000];
        Assert.Equal([0, 0, 0, 3, 4], await MapAsync(network.Pool, Inputs(), _ => buffer.Sum()));

        IEnumerable<int> Inputs()
        {
            for (int i = 0; i < 5; i++)
            {
                buffer[i] = i < 3 ? 0 : i;
                yield return i;
                buffer[i] = 0;
            }
        }
    }

    [Fact]
    public async Task Map_WhoseLargeObjectChangesLate_Fails_UnlessItIsReplaced()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        List<int> items = [.. new int[5_000]];
        Assert.Equal(
            [0, 0, 0, 0, 1, 1, 1, 1],
            await MapAsync(network.Pool, Inputs(() => items = [1, .. items]), _ => FirstOf(items))
        );
        JobCaptureException error = await Assert.ThrowsAsync<JobCaptureException>(() =>
            MapAsync(network.Pool, Inputs(() => items[0]++), _ => FirstOf(items))
        );
        Assert.Contains("the argument for 'numbers' has changed", error.Message, StringComparison.Ordinal);

        static IEnumerable<int> Inputs(Action change)
        {
            for (int i = 0; i < 8; i++)
            {
                if (i == 4)
                    change();
                yield return i;
            }
        }
    }

    [Fact]
    public async Task Run_ChangesAStructInsideAStruct()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        (Tally Inner, int Other) outer = default;
        Assert.Equal(3, await network.Pool.RunAsync(() => Work.Add(outer.Inner.Next(), outer.Inner.Next())));
    }

    [Fact]
    public async Task SetWithAComparer_ThatWouldArriveAsAList_IsRefused()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        IEnumerable<string> words = new HashSet<string>(["A"], StringComparer.OrdinalIgnoreCase);
        JobCaptureException error = await Assert.ThrowsAsync<JobCaptureException>(() =>
            network.Pool.RunAsync(() => words.Contains("a"))
        );
        Assert.Contains("deserialized as a list", error.Message, StringComparison.Ordinal);
        words = new HashSet<string>(["A"], StringComparer.Ordinal);
        Assert.True(await network.Pool.RunAsync(() => words.Contains("A")));
    }

    [Fact]
    public async Task Retry_GetsTheValuesOfTheFirstAttempt()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        List<int> items = [1];
        JobOptions options = new() { RunAgainWhenFailed = true, RetryDelay = TimeSpan.Zero };
        Task<int> job = network.Pool.RunAsync(() => FailOnceAsync("retried", items), options);
        items.Add(2);
        Work.Gate("retried").SetResult("");
        Assert.Equal(1, await job);
    }

    [Fact]
    public async Task InterfaceTarget_IsTheObject_AndOnlyServiceMeansAService()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        IPool pool = network.Pool;
        ITariff[] tariffs = [new Flat(), new Rate(0), new Doubled()];
        Assert.Equal([1, 0, 20], await MapAsync(pool, tariffs, t => t.Of(10)));
        Assert.Equal(99, await pool.RunAsync(() => JobContext.Service<ITariff>().Of(10)));
        Assert.Equal(99, await pool.RunAsync(() => Pure.Price(JobContext.Service<ITariff>())));
        Assert.Equal(20, await pool.RunAsync(() => Pure.Price(JobContext.Service<Doubled>())));
        Assert.Equal(20, await pool.RunAsync(() => ((ITariff)JobContext.Service<Doubled>()).Of(10)));
        Assert.Equal(
            ["99 20 1"],
            await MapAsync(pool, [1], n => Both(JobContext.Service<ITariff>(), n, JobContext.Service<Doubled>()))
        );
    }

    [Fact]
    public async Task Map_OverAnObjectThatCannotBeSent_IsRefusedBeforeItsFirstJob()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        ITariff[] tariffs = [new Flat(), new Doubled(), new Secret(3)];
        JobCaptureException error = await Assert.ThrowsAsync<JobCaptureException>(() =>
            MapAsync(network.Pool, tariffs, t => t.Of(10))
        );
        Assert.Contains("JobContext.Service<ITariff>()", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, network.Pool.Loads.Balancer.Placed);
    }

    [Fact]
    public async Task Map_WithOneInputThatCannotBeSent_FailsThatJobAlone()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        Flat[] inputs = [new Flat(), new Rate(2), new Flat()];
        var results = await network.Pool.MapAsync(inputs, t => Work.Echo(t)).OrderBy(static r => r.Index).ToListAsync();
        Assert.Equal([null, typeof(JobCaptureException), null], results.Select(static r => r.Error?.GetType()));
        ITariff[] tariffs = [new Flat(), new Secret(1), new Flat()];
        var prices = await network
            .Pool.MapAsync([0, 1, 2], i => tariffs[i].Of(1))
            .OrderBy(static r => r.Index)
            .ToListAsync();
        Assert.Equal([null, typeof(JobCaptureException), null], prices.Select(static r => r.Error?.GetType()));
    }

    [Fact]
    public async Task Result_IsConvertedAsInTheLambda()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        IPool pool = network.Pool;
        Assert.Equal(5.0, await pool.RunAsync<double>(() => Work.Add(2, 3)));
        Assert.Equal(new BigInteger(5), await pool.RunAsync<BigInteger>(() => Work.Add(2, 3)));
        Assert.Equal(DayOfWeek.Friday, await pool.RunAsync(() => (DayOfWeek)Work.Add(2, 3)));
        Assert.Equal(5, await pool.RunAsync<object>(() => Pure.MixAsync(0, 5)));
        await Assert.ThrowsAsync<OverflowException>(() => pool.RunAsync(() => checked((byte)Work.Add(200, 100))));
        JobCaptureException error = await Assert.ThrowsAsync<JobCaptureException>(() =>
            pool.RunAsync<Task<int>>(() => Pure.MixAsync(0, 5))
        );
        Assert.Contains("Omit the type argument", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Token_OfAnInputOrBesideNone_CancelsItsJob_AndTwoAreRefused()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        using CancellationTokenSource source = new();
        using CancellationTokenSource other = new();
        var mapped = network
            .Pool.MapAsync([source], s => WaitAsync("own token", s.Token, CancellationToken.None))
            .SingleAsync();
        await Work.Gate("own token begun").Task.WaitAsync(Wait.Limit);
        await source.CancelAsync();
        Assert.IsType<OperationCanceledException>((await mapped.AsTask().WaitAsync(Wait.Limit)).Error);
        await Assert.ThrowsAsync<JobCaptureException>(() =>
            network.Pool.RunAsync(() => WaitAsync("two tokens", source.Token, other.Token))
        );
    }

    [Fact]
    public async Task HalfOfASurrogatePair_IsAnError_AndTheReplacementCharacterIsNone()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        IPool pool = network.Pool;
        string half = "a😀"[..2];
        string[] valid = ["\uFFFD", @"\uFFFD", "😀"];
        Assert.Equal(valid, await pool.RunAsync(() => Work.Echo(valid)));
        PoolException[] errors =
        [
            await Assert.ThrowsAsync<JobCaptureException>(() => pool.RunAsync(() => Work.Echo(half))),
            await Assert.ThrowsAsync<JobCaptureException>(() => pool.RunAsync(() => Work.Echo(new[] { half }))),
            await Assert.ThrowsAsync<JobFaultedException>(() => pool.RunAsync(() => "a😀".Remove(2))),
        ];
        Assert.All(errors, static e => Assert.Contains("unpaired surrogate", e.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Arguments_OfAMap_AreEvaluatedInTheCallersContext()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        AsyncLocal<int> tenant = new() { Value = 7 };
        IEnumerable<int> inputs = Enumerable.Range(0, 100);
        Assert.Equal([7], (await MapAsync(network.Pool, inputs, _ => Work.Echo(tenant.Value))).Distinct());
        Assert.Equal([7], (await MapAsync(network.Pool, inputs.Order(), _ => Work.Echo(tenant.Value))).Distinct());
    }

    public static int Use(Table table, int number) => table.Name.Length + number;

    public static string Pick(ImmutableArray<Row> rows, int number) => rows[number].Name;

    public static int CountOf(List<int> items, int more, string number) =>
        items.Count + more + int.Parse(number, provider: null);

    public static int FirstOf(List<int> numbers) => numbers[0];

    public static string Both(ITariff first, int number, ITariff second) => $"{first.Of(10)} {second.Of(10)} {number}";

    public static Task<string> WaitAsync(string gate, CancellationToken first, CancellationToken second) =>
        Work.WaitAsync(gate, first.CanBeCanceled ? first : second);

    public static async Task<int> FailOnceAsync(string gate, List<int> items)
    {
        await Work.Gate(gate).Task;
        return Counts.TryAdd(gate, 1) ? throw new TimeoutException() : items.Count;
    }

    private static async Task<List<TOut>> MapAsync<TIn, TOut>(
        IPool pool,
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, TOut>> job
    ) => await pool.MapAsync(inputs, job).OrderBy(static r => r.Index).Select(static r => r.Result).ToListAsync();

    /// <summary>Large and mutable. Counts how often it is serialized.</summary>
    public sealed class Table : IJsonOnSerializing
    {
        public string Name { get; set; } = "";

        public int[] Cells { get; set; } = new int[5_000];

        [JsonIgnore]
        public int Writes { get; private set; }

        public void OnSerializing() => Writes++;
    }

    public sealed record Row(string Name) : IJsonOnSerializing
    {
        public void OnSerializing() => Counts.AddOrUpdate(Name, 1, static (_, n) => n + 1);
    }
}
