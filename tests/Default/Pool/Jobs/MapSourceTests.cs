using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Paxtor.Pool.Jobs;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>Maps whose inputs wait, like the lines of <c>tail -f</c>, or are large.</summary>
public sealed class MapSourceTests
{
    private static readonly ConcurrentDictionary<string, int> Begun = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task WhileTheSourceWaits_ResultsArrive_AndTheMapCanEnd(bool isCancelled)
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        using CancellationTokenSource cancel = new();
        using Source source = new();
        string key = $"waiting source {isCancelled}";
        // Each job runs twice, on the only slot.
        MapOptions options = new()
        {
            MaxConcurrency = 1,
            RunAgainWhenFailed = true,
            RetryDelay = TimeSpan.FromMilliseconds(1),
        };
        IAsyncEnumerator<JobResult<int, int>> results = network
            .Pool.MapAsync(source.Read(), x => FailsOnce(key, x), options, cancel.Token)
            .GetAsyncEnumerator();
        for (int i = 0; i < 3; i++)
        {
            Task<bool> next = results.MoveNextAsync().AsTask();
            source.Items.Add(i);
            Assert.True(await next.WaitAsync(Wait.Limit));
            Assert.Equal((i, 2), (results.Current.Result, results.Current.Attempts));
        }

        await Wait.UntilAsync(() => source.Asked == 4);
        if (isCancelled)
        {
            Task<bool> next = results.MoveNextAsync().AsTask();
            await cancel.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => next.WaitAsync(Wait.Limit));
        }

        await results.DisposeAsync().AsTask().WaitAsync(Wait.Limit);
        // Not while another thread is in the enumerator.
        Assert.False(source.Disposed.Task.IsCompleted);
        source.Items.Add(3);
        await source.Disposed.Task.WaitAsync(Wait.Limit);
        Assert.False(Begun.ContainsKey($"{key} 3"));
    }

    [Fact]
    public async Task AsynchronousSource_GivesResultsWhileItWaits_AndIsCancelledAtTheEnd()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        Channel<int> channel = Channel.CreateUnbounded<int>();
        TaskCompletionSource disposed = new();
        channel.Writer.TryWrite(1);
        await foreach (JobResult<int, int> result in network.Pool.MapAsync(Read(), x => Work.AddValueAsync(x, 1)))
        {
            if (result.Result == 4)
                break;
            channel.Writer.TryWrite(result.Result);
        }

        await disposed.Task.WaitAsync(Wait.Limit);
        channel.Writer.Complete(new InvalidDataException());
        await Assert.ThrowsAsync<InvalidDataException>(async () =>
            await network.Pool.MapAsync(channel.Reader.ReadAllAsync(), x => MapTests.Multiply(x, 1)).CountAsync()
        );

        async IAsyncEnumerable<int> Read([EnumeratorCancellation] CancellationToken token = default)
        {
            try
            {
                while (true)
                    yield return await channel.Reader.ReadAsync(token);
            }
            finally
            {
                disposed.SetResult();
            }
        }
    }

    [Fact]
    public async Task Source_IsReadOnlyForFreeSlots_MayReuseItsBuffer_AndIsDisposedOfWithTheMap()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        int read = 0;
        IAsyncEnumerator<JobResult<int[], int>> results = network
            .Pool.MapAsync(Buffers(), x => OnlyFirstEndsAsync(x))
            .GetAsyncEnumerator();
        Assert.True(await results.MoveNextAsync());
        await Wait.UntilAsync(() => Begun.ContainsKey("held 1") && Begun.ContainsKey("held 2"));
        await Assert.ThrowsAsync<InvalidDataException>(async () => await results.DisposeAsync());
        // One that has ended at once, and one for each slot.
        Assert.Equal(3, read);

        IEnumerable<int[]> Buffers()
        {
            int[] buffer = [0];
            using Throwing disposal = new();
            while (true)
            {
                buffer[0] = read++;
                yield return buffer;
            }
        }
    }

    [Fact]
    public async Task JobsThatWaitToRunAgain_AreBoundedInBytes()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        using CancellationTokenSource cancel = new();
        const int Bytes = 16 << 20;
        int fitting = (int)(MapResults<int, int>.BytesMax / Bytes);
        int read = 0;
        MapOptions options = new() { RunAgainWhenFailed = true, RetryDelay = TimeSpan.FromHours(1) };
        // The job gets only a part of its input.
        Task map = network
            .Pool.MapAsync(Large(), x => FailsOnce("large", x.Number), options, cancel.Token)
            .CountAsync()
            .AsTask();
        await Wait.UntilAsync(() =>
            Volatile.Read(ref read) >= fitting && network.Dispatchers.All(static d => d.Runner.Queue.Unended == 0)
        );
        await network.Pool.RunAsync(() => MapTests.Multiply(1, 1));
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => map);
        Assert.InRange(read, fitting, fitting + 2);

        IEnumerable<(int Number, byte[] Unsent)> Large()
        {
            while (read < 4 * fitting)
                yield return (read++, GC.AllocateUninitializedArray<byte>(Bytes));
        }
    }

    [Fact]
    public void LargeInputsOrResults_AreNotSentAhead()
    {
        MapResults<int, int> results = new();
        Assert.True(results.HasRoomAhead(running: 60, inputBytes: 60_000));
        Assert.False(results.HasRoomAhead(running: 4, inputBytes: 40_000_000));
        results.Add(new JobResult<int, int>(0, 0, "w", 1, 0, null), 10_000_000);
        Assert.True(results.TryTake(out _));
        Assert.False(results.HasRoomAhead(running: 4, inputBytes: 0));
    }

    public static int FailsOnce(string key, int number) =>
        Begun.TryAdd($"{key} {number}", 1) ? throw new InvalidOperationException("once") : number;

    public static async Task<int> OnlyFirstEndsAsync(int[] number)
    {
        Begun.TryAdd($"held {number[0]}", 1);
        if (number[0] > 0)
            await new TaskCompletionSource().Task.WaitAsync(JobContext.Current!.Stopping);
        return number[0];
    }

    private sealed class Throwing : IDisposable
    {
        public void Dispose() => throw new InvalidDataException();
    }

    private sealed class Source : IDisposable
    {
        private int asked;

        public BlockingCollection<int> Items { get; } = [];

        public TaskCompletionSource Disposed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Asked => Volatile.Read(ref asked);

        public IEnumerable<int> Read()
        {
            try
            {
                while (true)
                {
                    Interlocked.Increment(ref asked);
                    yield return Items.Take();
                }
            }
            finally
            {
                Disposed.SetResult();
            }
        }

        public void Dispose() => Items.CompleteAdding();
    }
}
