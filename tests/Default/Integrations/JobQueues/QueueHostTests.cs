using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Testing;

namespace Paxtor.JobQueues.Tests;

public sealed class QueueHostTests : QueueCluster
{
    [Fact]
    public async Task Jobs_CanBeEnqueuedBeforeTheStart_AndRunOnlyAfterIt()
    {
        SlowStart slow = new();
        IHost host = Build("a", add: services => services.AddSingleton<IHostedService>(slow));
        await host.Services.GetRequiredService<IJobQueue<Work>>().EnqueueAsync(new("early"));
        Task starting = host.StartAsync();
        await Wait.UntilAsync(() => slow.HasBegun);
        await Cluster.AdvanceAsync(Hour);
        Assert.Equal(1, (await host.Services.GetRequiredService<IJobQueues>().GetAsync(Name))!.Ready);
        slow.Done.SetResult();
        await starting;
        await NextAsync("early");
    }

    [Fact]
    public async Task QueueOfANamedCluster_IsStoredAndRunOnlyThere()
    {
        await using TestCluster orders = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddPaxtor(static options => options.Patient());
        builder.AddPaxtor("orders", options => orders.Configure(options.Patient(), "a@test"));
        builder.Services.AddTestCluster(Cluster).AddSingleton<QueueCluster>(this);
        builder.Services.AddJobQueue<Work, Handler>(Name, cluster: "orders");
        using IHost host = builder.Build();
        await host.StartAsync();

        await host.Services.GetRequiredService<IJobQueue<Work>>().EnqueueAsync(new("a"), new() { Id = "a" });
        (await NextAsync("a")).Return();
        IJobQueues there = host.Services.GetRequiredKeyedService<IJobQueues>("orders");
        await Wait.ForAsync(() => there.GetJobAsync(Name, "a"), static job => job?.State == QueuedJobState.Completed);
        Assert.Empty(await Queues.ListAsync());
        await host.StopAsync();
    }

    [Fact]
    public async Task Shutdown_LetsAttemptsFinish_AndStartsNoOther()
    {
        IHost host = await StartAsync();
        await AddAsync("a", "key");
        await AddAsync("b", "key");
        Run run = await NextAsync();
        Task stopping = host.StopAsync();
        await Cluster.AdvanceAsync(TimeSpan.Zero);
        Assert.False(run.Token.IsCancellationRequested);
        run.Return();
        await stopping.WaitAsync(Wait.Limit);
        Assert.Equal(QueuedJobState.Completed, (await JobAsync("a")).State);
        Assert.Equal(QueuedJobState.Ready, (await JobAsync("b")).State);
    }

    [Fact]
    public async Task AttemptThatAShutdownCancels_IsNotCounted()
    {
        // Attempts get a quarter of this time to finish.
        IHost host = Build(
            "a",
            static o => o.MaxRetries = 0,
            static s => s.Configure<PaxtorOptions>(static o => o.StopTimeout = TimeSpan.FromSeconds(1))
        );
        await host.StartAsync();
        await AddAsync("a");
        Run run = await NextAsync();
        Task stopping = host.StopAsync();
        await run.CancelledAsync();
        run.Return();
        await stopping.WaitAsync(Wait.Limit);
        await StartAsync("b");
        Assert.Equal(1, (await NextAsync("a")).Attempt.Number);
    }

    [Fact]
    public async Task HandlerThatOutlastsItsHost_IsLogged_AndEndsNoProcess()
    {
        IHost host = Build("a", add: static s =>
            s.Configure<PaxtorOptions>(static o => o.StopTimeout = TimeSpan.FromSeconds(1))
        );
        await host.StartAsync();
        await AddAsync("a");
        Run run = await NextAsync();
        await host.StopAsync(new CancellationToken(canceled: true)).WaitAsync(Wait.Limit);
        await run.CancelledAsync();
        await Log.UntilAsync("The host has stopped before all attempts");
    }

    [Fact]
    public async Task HostThatIsDisposedWithoutAStop_FailsNoJob()
    {
        SlowDisposal slow = new();
        IHost host = Build("a", static o => o.MaxRetries = 0, services => services.AddSingleton(_ => slow));
        await host.StartAsync();
        host.Services.GetRequiredService<SlowDisposal>();
        ValueTask disposed = ((IAsyncDisposable)host).DisposeAsync();
        await AddAsync("a");
        await Wait.UntilAsync(async () => await JobAsync("a") is { Node: not null, State: not QueuedJobState.Running });
        slow.SetResult();
        await disposed;
        Assert.Equal(QueuedJobState.Ready, (await JobAsync("a")).State);
    }

    [Fact]
    public async Task WrongRegistrations_SayWhatToChange()
    {
        Exception error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            StartAsync("a", static o => o.LimitPerKey = 0)
        );
        Assert.Equal($"JobQueueOptions.LimitPerKey of the queue '{Name}' is 0; it must be at least 1.", error.Message);
        error = Assert.Throws<InvalidOperationException>(() => Build("b", add: s => s.AddJobQueue<int>(Name)));
        Assert.Contains("another job type", error.Message);

        IServiceProvider two = Build("c", add: static s => s.AddJobQueue<Work>("second")).Services;
        Assert.Equal("second", two.GetRequiredKeyedService<IJobQueue<Work>>("second").Name);
        Assert.Contains(
            "FromKeyedServices",
            Assert.Throws<InvalidOperationException>(two.GetService<IJobQueue<Work>>).Message
        );

        await using ServiceProvider none = new ServiceCollection().AddJobQueue<Work>("a").BuildServiceProvider();
        Assert.Contains("AddPaxtor", Assert.Throws<PaxtorConfigurationException>(none.GetService<IJobQueues>).Message);
    }

    [Fact]
    public async Task Attempt_ContinuesTheTraceOfItsEnqueue_AndIsMeasured()
    {
        ConcurrentDictionary<string, Activity> spans = [];
        using ActivityListener traces = new()
        {
            ShouldListenTo = static source => source.Name == "Paxtor",
            Sample = static (ref options) =>
                options.Name.StartsWith("paxtor.queue.") ? ActivitySamplingResult.AllDataAndRecorded : default,
            ActivityStopped = span => spans[$"{span.OperationName} {span.GetTagItem("paxtor.queue.name")}"] = span,
        };
        ActivitySource.AddActivityListener(traces);
        ConcurrentDictionary<string, double> highest = [];
        using MeterListener meters = new();
        meters.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name.StartsWith("paxtor.queue."))
                listener.EnableMeasurementEvents(instrument);
        };
        meters.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Record(instrument, value, tags));
        meters.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Record(instrument, value, tags));
        meters.Start();

        await StartAsync(configure: static o => o.MaxRetries = 0);
        await Wait.UntilAsync(() => highest.ContainsKey($"retries.exhausted {Name}"));
        await AddAsync("a");
        (await NextAsync()).Throw("broken");
        await UntilAsync("a", QueuedJobState.Failed);
        await Cluster.AdvanceAsync(Hour);
        string[] series =
        [
            $"enqueued {Name}",
            $"retries.exhausted {Name}",
            $"jobs {Name} failed",
            $"attempt.duration {Name} failed",
            $"backlog.size {Name}",
        ];
        await Wait.UntilAsync(() =>
        {
            meters.RecordObservableInstruments();
            return series.All(name => highest.GetValueOrDefault(name) > 0);
        });
        await Wait.UntilAsync(() => spans.Keys.Count(key => key.EndsWith(Name)) == 2);
        Activity attempt = spans[$"paxtor.queue.attempt {Name}"];
        Assert.Equal(
            (spans[$"paxtor.queue.enqueue {Name}"].Id, ActivityStatusCode.Error),
            (attempt.ParentId, attempt.Status)
        );

        void Record(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            string values = string.Join(' ', tags.ToArray().Select(static t => t.Value));
            string key = $"{instrument.Name["paxtor.queue.".Length..]} {values}";
            highest.AddOrUpdate(key, value, (_, old) => Math.Max(old, value));
        }
    }

    private sealed class SlowDisposal : TaskCompletionSource, IAsyncDisposable
    {
        public ValueTask DisposeAsync() => new(Task);
    }

    private sealed class SlowStart : IHostedService
    {
        public TaskCompletionSource Done { get; } = new();

        public bool HasBegun { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken)
        {
            HasBegun = true;
            return Done.Task;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
