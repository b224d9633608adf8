using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Tests.Locks;
using Paxtor.Tests.Node;

namespace Paxtor.Tests.Diagnostics;

/// <summary>Runs alone, because it blocks the queue of all measurements.</summary>
[Collection(AloneCollection.Name)]
public sealed class BoundaryTests : IDisposable
{
    private static readonly AsyncLocal<object?> Request = new();

    private readonly TaskCompletionSource open = new();
    private readonly TaskCompletionSource blocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string> lines = [];

    public void Dispose() => open.TrySetResult();

    [Fact]
    public async Task BlockedLogger_KeepsTheOldestInOrder_CountsTheRest_AndAFatalErrorOvertakes()
    {
        const int Sent = GuardedLoggerFactory.Capacity + 100;
        GuardedLoggerFactory loggers = GuardedLoggerFactory.Of(
            new Logger(line =>
            {
                if (line == "0")
                    Block();
                lines.Enqueue(line);
            })
        );
        ILogger log = loggers.CreateLogger("Paxtor.Node");
        long before = ApplicationCode.Dropped[ApplicationCode.Log];
        for (int i = 0; i < Sent; i++)
            log.Log(LogLevel.Warning, default, i, null, static (n, _) => $"{n}");
        int dropped = (int)(ApplicationCode.Dropped[ApplicationCode.Log] - before);
        // A request for the log levels may take a place before and after the block.
        Assert.InRange(dropped, 100, 102);

        new NodeFailure("n", static _ => { }, TimeSpan.Zero, log).Report(new IOException());
        await Wait.UntilAsync(() => lines.Count == 2);
        Assert.Contains("cannot continue", lines.First(), StringComparison.Ordinal);
        Assert.StartsWith($"{dropped} log messages were dropped", lines.Last(), StringComparison.Ordinal);

        open.SetResult();
        loggers.Flush(Wait.Limit);
        Assert.Equal(Enumerable.Range(0, Sent - dropped).Select(static n => $"{n}"), lines.Skip(2));
    }

    [Fact]
    public async Task BlockedListener_LosesSamplesOfHistograms_ButCountersStayExact()
    {
        const int Sent = 100_000;
        using Meter meter = new("boundary");
        Metric counter = meter.UpDownCounter<int>("counter", "1", "");
        Metric histogram = meter.Histogram("histogram", "1", "", new InstrumentAdvice<int>());
        ConcurrentDictionary<string, int> sums = [];
        using MeterListener listener = new()
        {
            InstrumentPublished = (instrument, l) =>
            {
                if (instrument.Meter == meter)
                    l.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<int>(
            (instrument, value, tags, _) =>
            {
                Block();
                sums.AddOrUpdate(tags is [var tag] ? tag.Key : instrument.Name, value, (_, sum) => sum + value);
            }
        );
        listener.Start();
        long before = ApplicationCode.Dropped[ApplicationCode.Measurement];
        for (int i = 0; i < Sent; i++)
        {
            counter.Add(2);
            counter.Add(-1, new("tagged", 1));
            histogram.Record(1);
        }

        int kept = Sent - (int)(ApplicationCode.Dropped[ApplicationCode.Measurement] - before);
        Assert.InRange(kept, 1, 65_536 / 3);
        open.SetResult();
        await Wait.UntilAsync(() => (Sum("counter"), Sum("tagged"), Sum("histogram")) == (2 * Sent, -Sent, kept));

        int Sum(string name) => sums.GetValueOrDefault(name);
    }

    [Fact]
    public void FirstDebugMessage_ArrivesAlthoughTheProviderIsBusy()
    {
        GuardedLoggerFactory loggers = GuardedLoggerFactory.Of(
            new Logger(line =>
            {
                Block();
                lines.Enqueue(line);
            })
        );
        loggers.CreateLogger("Paxtor.Node").Log(LogLevel.Warning, default, "slow", null, static (s, _) => s);
        loggers.CreateLogger("Paxtor.Session").Log(LogLevel.Debug, default, "debug", null, static (s, _) => s);

        open.SetResult();
        loggers.Flush(Wait.Limit);
        Assert.Equal(["slow", "debug"], lines);
    }

    [Fact]
    public void DisabledMessages_DisplaceNoWarning_WhileTheProviderIsBusy()
    {
        GuardedLoggerFactory loggers = GuardedLoggerFactory.Of(
            new Logger(
                line =>
                {
                    Block();
                    lines.Enqueue(line);
                },
                LogLevel.Information
            )
        );
        loggers.CreateLogger("Paxtor.Node").Log(LogLevel.Warning, default, "slow", null, static (s, _) => s);
        ILogger locks = loggers.CreateLogger("Paxtor.Locks");
        for (int i = 0; i < GuardedLoggerFactory.Capacity; i++)
            locks.Log(LogLevel.Debug, default, "acquired", null, static (s, _) => s);
        locks.Log(LogLevel.Warning, default, "lost", null, static (s, _) => s);

        open.SetResult();
        loggers.Flush(Wait.Limit);
        Assert.Equal(["slow", "lost"], lines);
    }

    [Fact]
    public void SlowReceiver_IsWaitedFor_OnlyWithinItsShare()
    {
        SteppedClock clock = new();
        Outlet<Task> outlet = new("test", 10, static read => read.Wait(), clock);
        int waits = 0;
        for (int i = 0; i < 100; i++)
        {
            (clock.Read, clock.Readings) = (new(), 0);
            outlet.TryAdd(clock.Read.Task);
            outlet.CatchUp();
            // Deciding against a wait reads the clock only once.
            waits += clock.Readings > 1 ? 1 : 0;
            outlet.Flush(Wait.Limit);
        }

        // 50 ms in advance, and 1% of the few seconds that all take.
        Assert.InRange(waits, 1, 10);
    }

    [Fact]
    public async Task OnFatal_OfAFailedLoop_RunsOnAnotherThread()
    {
        TaskCompletionSource<bool> onLoop = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeFailure failure = new("n", _ => onLoop.SetResult(SerialLoop.IsAnyCurrent), TimeSpan.Zero, new TestLog());
        using SerialLoop loop = new(TimeProvider.System, 1, failure.Report);
        loop.Post(static _ => throw new IOException(), 0);
        Assert.False(await onLoop.Task.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task Answers_ForABlockedContext_KeepTheirOrder_AndDelayNoOther()
    {
        object context = new();
        CallerQueue.Of(context).Post(Block);
        await blocked.Task.WaitAsync(Wait.Limit);
        string[] answers = [.. Enumerable.Range(0, 1000).Select(static n => $"{n}")];
        foreach (string answer in answers)
            CallerQueue.Of(context).Post(() => lines.Enqueue(answer));
        CallerQueue.Of(new object()).Post(open.SetResult);
        await Wait.UntilAsync(() => lines.Count == answers.Length);
        Assert.Equal(answers, lines);
    }

    [Fact]
    public async Task InlineContinuation_ThatBlocksOnTheNextAnswer_GetsIt()
    {
        SynchronizationContext context = new OtherContext();
        CallerQueue.Of(context).Post(AwaitAndBlock);
        await blocked.Task.WaitAsync(Wait.Limit);
        CallerQueue.Of(context).Post(open.SetResult);
        await open.Task.WaitAsync(Wait.Limit);

        void AwaitAndBlock()
        {
            SynchronizationContext.SetSynchronizationContext(context);
            ContinuationContext.Capture(ValueTaskSourceOnCompletedFlags.UseSchedulingContext);
            SynchronizationContext.SetSynchronizationContext(null);
            Block();
        }
    }

    [Fact]
    public async Task RequestThatStartsANode_IsNotInItsLog_AndIsFreed()
    {
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync(1);
        Logger log = new(line => lines.Enqueue(Request.Value is null ? "outside" : line));
        WeakReference request = await Task.Run(() => StartInRequestAsync(cluster, log));
        await (await cluster.Nodes[0]!.Locks.AcquireAsync("later", Wait.Limit)).DisposeAsync();
        await Wait.UntilAsync(() =>
        {
            GC.Collect();
            return !request.IsAlive;
        });
        Assert.Equal(["outside"], lines.Distinct());
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task<WeakReference> StartInRequestAsync(LoopbackCluster cluster, ILoggerFactory log)
    {
        await cluster.StartAsync(2);
        Request.Value = new object();
        PaxtorOptions options = cluster.Options(0);
        options.Processes.Add<LazyEcho>();
        PaxtorNode node = cluster.Nodes[0] = await PaxtorNode.StartAsync(options, log);
        await (await node.Locks.AcquireAsync("first", Wait.Limit)).DisposeAsync();
        Assert.Equal(1, await node.Names.Get<ILazyEcho>("first").EchoAsync(1));
        return new WeakReference(Request.Value);
    }

    private void Block()
    {
        blocked.TrySetResult();
        open.Task.Wait();
    }

    private sealed class OtherContext : SynchronizationContext;

    /// <summary>Each reading takes 10 ms.</summary>
    private sealed class SteppedClock : TimeProvider
    {
        private long now;

        public int Readings { get; set; }

        public TaskCompletionSource Read { get; set; } = new();

        public override long GetTimestamp()
        {
            Readings++;
            Read.TrySetResult();
            return now += TimestampFrequency / 100;
        }
    }

    private sealed class Logger(Action<string> write, LogLevel minimum = LogLevel.Trace) : ILoggerFactory, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= minimum;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => write(formatter(state, exception));

        public void Dispose() { }
    }
}

[ProcessContract("lazy-echo")]
public interface ILazyEcho
{
    ValueTask<int> EchoAsync(int number);
}

[Process("lazy-echo")]
public sealed class LazyEcho : ILazyEcho
{
    public ValueTask<int> EchoAsync(int number) => new(number);
}
