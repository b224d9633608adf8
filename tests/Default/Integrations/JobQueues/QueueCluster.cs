using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;

namespace Paxtor.JobQueues.Tests;

public sealed record Work(string Text);

/// <summary>An attempt that runs, whatever its token says, until the test ends it.</summary>
public sealed record Run(string Text, JobAttempt Attempt, string Node, CancellationToken Token)
{
    public TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsDisposed { get; set; }

    public string? Tenant { get; } = PaxtorRequestContext.Get("tenant");

    public bool IsOnThreadPool { get; } = Thread.CurrentThread.IsThreadPoolThread;

    public void Return() => End.SetResult();

    public void Throw(string message) => End.SetException(new InvalidOperationException(message));

    public Task CancelledAsync() => Wait.UntilAsync(() => Token.IsCancellationRequested);
}

/// <summary>Hosts with one queue in a test cluster, and a node that only enqueues and inspects.</summary>
public abstract class QueueCluster : IAsyncLifetime
{
    protected static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    protected static readonly DateTimeOffset Noon = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly Channel<Run> started = Channel.CreateUnbounded<Run>();
    private readonly TaskCompletionSource over = new();
    private readonly List<IHost> hosts = [];
    private readonly ConcurrentQueue<object> fatal = [];

    /// <summary>Unique, since metrics and spans are shared by all tests.</summary>
    protected string Name { get; } = $"q{Guid.NewGuid():N}";

    protected TestCluster Cluster { get; } = new(Noon);

    protected TestLog Log { get; } = new(LogLevel.Warning);

    protected PaxtorNode Client { get; private set; } = null!;

    protected IJobQueues Queues => Client.GetJobQueues();

    public async ValueTask InitializeAsync() => Client = await Cluster.StartNodeAsync("client", o => o.Patient(), Log);

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        over.SetResult();
        foreach (IHost host in hosts)
            await ((IAsyncDisposable)host).DisposeAsync();
        await Cluster.DisposeAsync();
        Assert.Empty(fatal);
        Assert.False(Log.Has("cannot be read or changed"), Log.ToString());
    }

    protected IHost Build(
        string node,
        Action<JobQueueOptions>? configure = null,
        Action<IServiceCollection>? add = null
    )
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddPaxtor(options =>
        {
            options.Patient().OnFatal = fatal.Enqueue;
            options.OnLost = OnLost.Fence; // A Run ignores its token.
        });
        builder.Services.AddTestCluster(Cluster, node).AddSingleton(this).AddSingleton<ILoggerFactory>(Log);
        builder.Services.Configure<HostOptions>(static options => options.ShutdownTimeout = Hour);
        builder.Services.AddJobQueue<Work, Handler>(Name, options =>
        {
            options.BackOff = Hour;
            options.MaxBackOff = 8 * Hour;
            configure?.Invoke(options);
        });
        add?.Invoke(builder.Services);
        hosts.Add(builder.Build());
        return hosts[^1];
    }

    protected async Task<IHost> StartAsync(
        string node = "a",
        Action<JobQueueOptions>? configure = null,
        Action<IServiceCollection>? add = null
    )
    {
        IHost host = Build(node, configure, add);
        await host.StartAsync();
        return host;
    }

    /// <summary>Returns the error with which a host refuses to start.</summary>
    protected static async Task<string> RefusalAsync(IHost host) =>
        (await Assert.ThrowsAsync<PaxtorConfigurationException>(() => host.StartAsync())).Message;

    /// <summary>Enqueues a job whose text is also its id.</summary>
    protected Task<EnqueueResult> AddAsync(string id, string? key = null, Schedule? schedule = null) =>
        AddAsync(
            id,
            new EnqueueOptions
            {
                Id = id,
                Key = key,
                Schedule = schedule,
            }
        );

    protected Task<EnqueueResult> AddAsync(string text, EnqueueOptions options) =>
        Client.GetJobQueue<Work>(Name).EnqueueAsync(new Work(text), options).WaitAsync(Wait.Limit);

    protected async Task<Run> NextAsync(string? text = null)
    {
        Run run = await started.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit);
        Assert.Equal(text ?? run.Text, run.Text);
        return run;
    }

    protected async Task<JobQueueInfo> InfoAsync() => (await Queues.GetAsync(Name))!;

    protected async Task<QueuedJob> JobAsync(string id) => (await Queues.GetJobAsync(Name, id))!;

    protected async Task<QueuedJob> UntilAsync(string id, QueuedJobState? state)
    {
        await Wait.UntilAsync(async () => (await JobAsync(id))?.State == state, $"{id} is {state}");
        return await JobAsync(id);
    }

    protected sealed class Handler(QueueCluster test, PaxtorNode node) : IJobHandler<Work>, IDisposable
    {
        private Run? run;

        public Task RunAsync(Work job, JobAttempt attempt, CancellationToken cancellationToken)
        {
            run = new Run(job.Text, attempt, node.Name, cancellationToken);
            test.started.Writer.TryWrite(run);
            return Task.WhenAny(run.End.Task, test.over.Task).Unwrap();
        }

        public void Dispose() => run?.IsDisposed = true;
    }
}
