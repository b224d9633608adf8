using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.JobQueues;
using Paxtor.Testing;

namespace Paxtor.Tests.SharedClusters;

/// <summary>Applications that share a cluster, and declare work under one name.</summary>
public sealed class SeveralApplicationsTests : IAsyncLifetime
{
    private readonly TestCluster cluster = new();
    private readonly TestLog log = new(LogLevel.Warning);
    private readonly List<IHost> hosts = [];

    public static TheoryData<string> Kinds => ["queue", "singleton", "scheduled job", "actor"];

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in hosts)
            await ((IAsyncDisposable)host).DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task SecondApplication_IsRefused_AlsoWhileTheFirstIsDown(string kind)
    {
        IHost shop = await StartAsync<Shop.Mailer>("Shop", kind);

        string refusal = await RefusalAsync<Billing.Reminder>("Billing", kind);
        Assert.Matches("\"mail\" belongs to the application 'Shop' .* runs on .* its own Paxtor:Cluster", refusal);

        await shop.StopAsync();
        Assert.DoesNotContain("runs on", await RefusalAsync<Billing.Reminder>("Billing", kind));
        await StartAsync<Shop.Mailer>("Shop", kind);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task ProjectsThatShareTheClass_Start_AndMayRenameIt(string kind)
    {
        await StartAsync<Shop.Mailer>("Shop.Worker", kind);
        await StartAsync<Shop.Mailer>("Shop.Web", kind);
        await StartAsync<Shop.Sender>("Shop.Worker", kind);
        await StartAsync<Shop.Mailer>("Shop.Web", kind);
        await RefusalAsync<Billing.Reminder>("Billing", kind);
    }

    [Fact]
    public async Task ApplicationThatRunsNothing_Starts()
    {
        await StartAsync<Shop.Mailer>("Shop", "queue");
        await StartAsync<Billing.Reminder>("Web", "enqueue");
        await StartAsync<Billing.Reminder>("Tool", "queue", static options => options.TakesWork = false);
        await RefusalAsync<Billing.Reminder>("Tool", "queue");
    }

    [Fact]
    public async Task SameSimpleName_IsARenamedProject_IfTheOldOneHasStopped()
    {
        await (await StartAsync<Shop.Mailer>("Shop", "queue")).StopAsync();

        await StartAsync<Billing.Mailer>("Billing", "queue");

        await log.UntilAsync("has passed from the application Shop");
        Assert.Contains("application 'Billing'", await RefusalAsync<Shop.Mailer>("Shop", "queue"));
    }

    [Fact]
    public async Task SameSimpleName_ThatWasRefusedOnce_DoesNotGetInWhenTheOwnerRestarts()
    {
        IHost shop = await StartAsync<Shop.Mailer>("Shop", "queue");
        await RefusalAsync<Billing.Mailer>("Billing", "queue");

        await shop.StopAsync();

        await RefusalAsync<Billing.Mailer>("Billing", "queue");
        await StartAsync<Shop.Mailer>("Shop", "queue");
    }

    [Fact]
    public async Task TheRemedy_HandsTheWorkOver_AndIsNeededOnlyOnce()
    {
        await StartAsync<Shop.Mailer>("Shop", "queue");
        Assert.Contains("set Paxtor:Application to 'Shop'", await RefusalAsync<Billing.Reminder>("Store", "queue"));
        await StartAsync<Billing.Reminder>("Store", "queue", static options => options.Application = "Shop");
        await StartAsync<Billing.Reminder>("Store", "queue");
    }

    [Fact]
    public async Task OfTwoThatStartAtOnce_OneIsRefused()
    {
        Task[] starts = [StartAsync<Shop.Mailer>("Shop", "queue"), StartAsync<Billing.Mailer>("Billing", "queue")];
        await Task.WhenAll(starts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Wait.UntilAsync(() => starts.Count(static s => s.IsFaulted) + hosts.Count(IsStopping) == 1);
    }

    [Fact]
    public async Task WithoutAQuorum_TheHostStarts_RunsNothing_AndStopsWithTheRefusal()
    {
        await StartAsync<Shop.Mailer>("Shop", "queue");
        IHost billing = Build<Billing.Reminder>("Billing", "queue", null);
        await billing.Services.GetRequiredService<PaxtorNode>().StartAsync(default);
        cluster.CutOff(billing.Services.GetRequiredService<PaxtorNode>().Name);
        await billing.StartAsync().WaitAsync(Wait.Limit);

        cluster.Heal();

        var error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            billing.WaitForShutdownAsync().WaitAsync(Wait.Limit)
        );
        Assert.Contains("belongs to the application 'Shop'", error.Message);
        await log.UntilAsync("The host is shutting down.");
        Assert.False(billing.Services.GetRequiredService<Hosting.HostedNode>().WorkBegins.IsCancellationRequested);
    }

    private static bool IsStopping(IHost host) =>
        host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested;

    /// <summary>On a busy machine, the answer may come after the start, and then stops the host.</summary>
    private async Task<string> RefusalAsync<T>(string application, string kind)
        where T : Work
    {
        IHost host = Build<T>(application, kind, null);
        var error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => host.RunAsync().WaitAsync(Wait.Limit));
        hosts.Remove(host);
        return error.Message;
    }

    private async Task<IHost> StartAsync<T>(string application, string kind, Action<PaxtorOptions>? configure = null)
        where T : Work
    {
        IHost host = Build<T>(application, kind, configure);
        await host.StartAsync();
        await Wait.UntilAsync(() =>
            host.Services.GetRequiredService<Hosting.HostedNode>().WorkBegins.IsCancellationRequested
            || IsStopping(host)
        );
        return host;
    }

    private IHost Build<T>(string application, string kind, Action<PaxtorOptions>? configure)
        where T : Work
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = application });
        builder.AddPaxtor(configure).AddPaxtor(static options => options.Patient());
        builder.Services.AddTestCluster(cluster).AddSingleton<ILoggerFactory>(log);
        _ = kind switch
        {
            "queue" => builder.Services.AddJobQueue<string, T>("mail"),
            "enqueue" => builder.Services.AddJobQueue<string>("mail"),
            "singleton" => builder.Services.AddClusterSingleton<T>("mail"),
            "scheduled job" => builder.Services.AddClusterSingleton<T>("mail", Schedule.Cron("@daily")),
            _ => builder.Services.AddProcess<T>(),
        };
        IHost host = builder.Build();
        hosts.Add(host);
        return host;
    }

    [ProcessContract("mailbox")]
    public interface IMailbox
    {
        ValueTask OpenAsync();
    }

    public abstract class Work : BackgroundService, IJobHandler<string>, IMailbox
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) => Task.CompletedTask;

        public ValueTask OpenAsync() => default;

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    public static class Shop
    {
        [Process("mail")]
        public sealed class Mailer : Work;

        [Process("mail")]
        public sealed class Sender : Work;
    }

    public static class Billing
    {
        [Process("mail")]
        public sealed class Mailer : Work;

        [Process("mail")]
        public sealed class Reminder : Work;
    }
}
