using System.Collections.Concurrent;
using System.ComponentModel;
using System.Linq.Expressions;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Tests.Jobs;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Processes;

namespace Paxtor.Pool.Tests.Values;

/// <summary>Jobs with large arguments and results.</summary>
public sealed class LargeValueTests
{
    private static readonly ConcurrentDictionary<object, int> Seen = new(ReferenceEqualityComparer.Instance);

    [Fact]
    [Trait("Run", "Full")]
    public async Task Map_WithATable_SendsItOnce_AndEachJobHasItsOwn()
    {
        await using JobNetwork network = await JobNetwork.StartAsync(workers: 2);
        Dictionary<string, int> table = Enumerable.Range(0, 10_000).ToDictionary(static i => $"number {i}");
        byte[] bytes = new byte[1_000_000];
        int count = 0;
        await foreach (
            JobResult<int, int> result in network.Pool.MapAsync(Enumerable.Range(0, 200), x =>
                ChangeAndCount(x, table, bytes, "small")
            )
        )
        {
            // Another job's change would be counted.
            Assert.Equal(10_000 + 5 + result.Input, result.Result);
            count++;
        }

        Assert.Equal(200, count);
        Assert.Equal(0, network.Dispatchers[0].Awaited.Values.Count);
        Assert.Equal([2, 2], network.Dispatchers.Skip(1).Select(static d => d.Runner.Values.Count));
    }

    [Fact]
    public async Task Map_WithAReadOnlyTable_HasOneObjectForAllJobsOfAWorker()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        Dictionary<string, int> table = Enumerable.Range(0, 10_000).ToDictionary(static i => $"number {i}");
        Model model = new() { Weights = new double[10_000] };
        List<int> numbers = [.. Enumerable.Range(0, 10_000)];
        await foreach (
            JobResult<int, int> result in network.Pool.MapAsync(Enumerable.Range(0, 100), x =>
                model.Use(x, table, numbers)
            )
        )
            Assert.Equal(result.Input, result.Result);
        Assert.Equal(
            [100, 100, 100],
            Seen.Where(static s => s.Key is Model or Dictionary<string, int> or List<int>).Select(static s => s.Value)
        );
    }

    [Fact]
    public void ManyJobs_WithOneLargeMutableArgument_AreWarnedAboutOnce()
    {
        TestLog log = new();
        CopiedArguments copied = new(log);
        JsonPayloadSerializer serializer = new();
        byte[] bytes = new byte[CopiedArguments.LargeBytes];
        Send(() => LengthOf(bytes), changes: false);
        Send(() => Work.Echo(bytes), changes: true);
        Assert.Empty(log.Entries);
        Send(() => Work.Echo(bytes), changes: false);
        string line = Assert.Single(log.Lines);
        Assert.Contains("Warning: Each job of Work.Echo", line, StringComparison.Ordinal);
        Assert.Contains("IReadOnlyDictionary", line, StringComparison.Ordinal);

        void Send<T>(Expression<Func<T>> call, bool changes)
        {
            for (int i = 0; i < 2 * CopiedArguments.ManyJobs; i++)
            {
                bytes[0] = changes ? (byte)i : (byte)0;
                CapturedJob job = JobCapture.Capture(call, serializer);
                copied.Count(job.Method, job.Call.Values);
            }
        }
    }

    public static int LengthOf([ImmutableObject(true)] byte[] bytes) => bytes.Length;

    [Fact]
    [Trait("Run", "Full")]
    public async Task ArgumentAndResult_LargerThanAMessage_ComeWhole()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        byte[] large = new byte[40_000_000];
        new Random(7).NextBytes(large);
        Task<byte[]>[] runs = [.. Enumerable.Range(0, 3).Select(_ => network.Pool.RunAsync(() => Work.Echo(large)))];
        Assert.Equal(5, await network.Pool.RunAsync(() => Work.Add(2, 3)).WaitAsync(Wait.Limit));
        foreach (Task<byte[]> run in runs)
        {
            byte[] result = await run.WaitAsync(Wait.Limit);
            Assert.True(large.AsSpan().SequenceEqual(result));
        }

        Assert.Equal(0, network.Dispatchers[0].Awaited.Values.Count);
    }

    [Fact]
    public async Task Spawn_WithALargeArgument_KeepsItUntilTheJobHasEnded()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        byte[] large = new byte[20_000_000];
        Pid pid = await network.Pool.SpawnAsync(() => HoldAsync("large spawn", large));
        Assert.Equal("20000000", await Work.Gate("large spawn begun").Task.WaitAsync(Wait.Limit));
        Assert.Equal(1, network.Dispatchers[0].Awaited.Values.Count);
        Work.Gate("large spawn").SetResult("");
        await network.Pool.Processes.WaitForExitAsync(pid).WaitAsync(Wait.Limit);
        await Wait.UntilAsync(() => network.Dispatchers[0].Awaited.Values.Count == 0);
        Assert.Equal(0, network.Dispatchers[1].Runner.Values.Count);
    }

    [Fact]
    public async Task Result_OfAJobThatIsNotAwaitedAnyMore_IsDropped()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        using CancellationTokenSource source = new();
        Task<byte[]> run = network.Pool.RunAsync(() => ReturnLaterAsync("large dropped"), null, source.Token);
        await Work.Gate("large dropped begun").Task.WaitAsync(Wait.Limit);
        await source.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        Work.Gate("large dropped").SetResult("");
        await Wait.UntilAsync(() => network.Dispatchers[1].Runner.Queue.Unended == 0);
        Assert.Equal(5, await network.Pool.RunAsync(() => Work.Add(2, 3)).WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task MissingArgument_FailsItsJobOnly()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        JobDispatcher asker = network.Dispatchers[0];
        byte[] large = new byte[1_000_000];
        CapturedJob job = JobCapture.Capture((Expression<Func<byte[]>>)(() => Work.Echo(large)), asker.Serializer);
        JobStartReply started = await asker
            .HostOf("w1@localhost")
            .StartAsync(
                new JobRequest
                {
                    Origin = asker.Node,
                    OutputNode = asker.Node,
                    Call = job.Call.Bytes,
                }
            );
        Assert.Null(started.Refusal);
        // The output is shown before the job ends. A StringWriter must not be read while it is written.
        await network.Pool.Processes.WaitForExitAsync(started.Pid).WaitAsync(Wait.Limit);
        Assert.Contains($"could not be fetched from {asker.Node}", network.Output.ToString(), StringComparison.Ordinal);
        Assert.Equal(large, await network.Pool.RunAsync(() => Work.Echo(large)).WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task Result_OfWhichAPieceIsMissing_IsAnError()
    {
        CapturedJob job = JobCapture.Capture(
            (Expression<Func<byte[]>>)(() => Work.Bytes(7)),
            new JsonPayloadSerializer()
        );
        PendingJob gap = new(1, job);
        Assert.Equal((true, false), (gap.AddPiece(20, 0, new byte[10]), gap.AddPiece(20, 20, new byte[10])));
        await Assert.ThrowsAsync<PoolException>(() => gap.Task);

        PendingJob cut = new(2, job);
        Assert.True(cut.AddPiece(20, 0, new byte[10]));
        cut.End(new JobOutcome { IsInPieces = true });
        PoolException error = await Assert.ThrowsAsync<PoolException>(() => cut.Task);
        Assert.Contains("Work.Bytes(Int32) arrived incomplete", error.Message, StringComparison.Ordinal);

        PendingJob whole = new(3, job);
        Assert.True(whole.AddPiece(9, 0, new byte[] { 9 }));
        Assert.True(whole.AddPiece(2, 0, new byte[] { 1 }));
        Assert.True(whole.AddPiece(2, 1, new byte[] { 2 }));
        whole.End(new JobOutcome { IsInPieces = true });
        Assert.Equal([1, 2], (await whole.Task).Result.ToArray());

        PendingJob more = new(4, job);
        Assert.False(more.AddPiece(2, 0, new byte[3]));
        await Assert.ThrowsAsync<PoolException>(() => more.Task);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_GetsATableAndALargeArgument()
    {
        WorkerProcesses workers = new();
        PoolOptions options = new()
        {
            Name = "values",
            Hosts = [new PoolHost("localhost")],
            Arguments = [workers.Tag],
            MasterTakesJobs = false,
        };
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Assert.Empty(pool.Report.Failures);
            Dictionary<string, int> table = Enumerable.Range(0, 10_000).ToDictionary(static i => $"number {i}");
            byte[] large = new byte[30_000_000];
            large[^1] = 7;
            await foreach (
                JobResult<int, int> result in pool.MapAsync(Enumerable.Range(0, 50), x =>
                    ChangeAndCount(x, table, large, "")
                )
            )
                Assert.Equal(10_000 + result.Input, result.Result);
            byte[] echo = await pool.RunAsync(() => Work.Echo(large));
            Assert.True(large.AsSpan().SequenceEqual(echo));
        }

        await workers.GoneAsync();
    }

    /// <summary>Changes its arguments, and tells what it found in them.</summary>
    public static int ChangeAndCount(int number, Dictionary<string, int> table, byte[] bytes, string small)
    {
        int found = table.Count + bytes[0] + small.Length + number;
        table.Clear();
        bytes[0] = 100;
        return found;
    }

    internal static async Task HoldAsync(string gate, byte[] large)
    {
        Work.Gate($"{gate} begun").SetResult($"{large.Length}");
        await Work.Gate(gate).Task;
    }

    public static async Task<byte[]> ReturnLaterAsync(string gate)
    {
        Work.Gate($"{gate} begun").SetResult("");
        await Work.Gate(gate).Task;
        return new byte[20_000_000];
    }

    private static void See(object value) => Seen.AddOrUpdate(value, 1, static (_, n) => n + 1);

    /// <summary>Has a setter, so that only the attribute tells that jobs do not change it.</summary>
    [ImmutableObject(true)]
    public sealed class Model
    {
        public double[] Weights { get; set; } = [];

        public int Use(int number, IReadOnlyDictionary<string, int> table, [ImmutableObject(true)] List<int> numbers)
        {
            See(this);
            See(table);
            See(numbers);
            return (int)Weights[number] + table[$"number {numbers[number]}"];
        }
    }
}
