using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Store;
using Paxtor.Testing;

namespace Paxtor.EntityFrameworkCore.Tests.Outbox;

public sealed record Mail(string Text);

public sealed class PostOffice(DbContextOptions<PostOffice> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.AddJobOutbox().Entity<Note>().HasFence();
}

/// <summary>A node with the queues "mail" and "full". The second has room for one job, and no workers.</summary>
internal sealed class OutboxApp : IJobHandler<Mail>, IAsyncDisposable
{
    public static readonly EnqueueOptions InOrder = new() { Key = "key" };

    private readonly Channel<Run> runs = Channel.CreateUnbounded<Run>();

    /// <param name="cluster">The cluster.</param>
    /// <param name="configure">Adds the context and the outbox.</param>
    /// <param name="relays">False if the test runs the relay itself.</param>
    public OutboxApp(TestCluster cluster, Action<IServiceCollection> configure, bool relays)
    {
        HostApplicationBuilder builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateScopes = true }));
        builder.AddPaxtor();
        IServiceCollection services = builder.Services;
        services.AddTestCluster(cluster).AddSingleton<ILoggerFactory>(Log).AddSingleton(this);
        services.AddJobQueue<Mail, OutboxApp>("mail", static o => o.BackOff = TimeSpan.Zero);
        services.AddJobQueue<string>("full", static o => o.MaxBacklogBytes = 1);
        configure(services);
        if (!relays)
            services.Remove(services.Last(static s => s.ServiceType == typeof(IHostedService)));
        Host = builder.Build();
    }

    public IHost Host { get; }

    public TestLog Log { get; } = new();

    public IJobQueue<Mail> Queue => Get<IJobQueue<Mail>>();

    public T Get<T>()
        where T : notnull => Host.Services.GetRequiredService<T>();

    public OutboxRelay CreateRelay(Func<PostOffice> open) =>
        new(OutboxDatabase.Of(Host.Services, _ => open()), [.. OutboxTarget.AllOf(Host.Services)]);

    public async Task RunAsync(Mail job, JobAttempt attempt, CancellationToken cancellationToken)
    {
        await runs.Writer.WriteAsync(new Run(job.Text, attempt, Activity.Current?.TraceId), cancellationToken);
        if (job.Text == "fails once" && attempt.Number == 1)
            throw new IOException(job.Text);
    }

    public Task<Run> NextAsync() => runs.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit);

    /// <summary>Waits until the jobs of the key have completed, and returns those since the last call.</summary>
    public async Task<List<string>> DrainAsync()
    {
        await Queue.EnqueueAsync(new Mail("end"), InOrder);
        List<string> texts = [];
        for (Run run = await NextAsync(); run.Text != "end"; run = await NextAsync())
            texts.Add(run.Text);
        return texts;
    }

    public async Task<int> CountReceiptsAsync()
    {
        KeyRange receipts = KeyRange.Prefix(new QueueKeys("mail").Receipts);
        NodeQueues queues = ((JobQueue)Queue).Queues;
        StorePage page = await queues.RunAsync(node => StorePage.ReadAsync(node.Store, receipts, 1000), default);
        return page.Items.Length;
    }

    public ValueTask DisposeAsync() => ((IAsyncDisposable)Host).DisposeAsync();

    public sealed record Run(string Text, JobAttempt Attempt, ActivityTraceId? Trace)
    {
        public string? Tenant { get; } = PaxtorRequestContext.Get("tenant");
    }
}
