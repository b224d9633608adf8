using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Paxtor.Testing;

namespace Paxtor.Tests.Hosting;

/// <summary>Mistakes with which a node starts and warns once, unless <c>Paxtor:Strict</c> is set.</summary>
public sealed class StrictTests
{
    [Theory]
    [InlineData("Paxtor:Processes:_comment", "see the wiki")]
    [InlineData("Paxtor:Processes:Typo:Deep:0", "1")]
    [InlineData("Paxtor:Processes:Serializer", "json")]
    [InlineData("Paxtor:Processes:CallTimeout", "soon")]
    [InlineData("Paxtor:Processes:CallTimeout", "30")]
    [InlineData("Paxtor:Processes:MaxWaitingBytes", "64")]
    [InlineData("Paxtor:Processes:MaxWaitingBytes:MiB", "64")]
    [InlineData("Paxtor:Processes:VerifyRoundTrips", "yes")]
    [InlineData("Paxtor:Processes", "true")]
    [InlineData("Paxtor:Locks", "default")]
    [InlineData("Paxtor:Locks:SlowWait:Seconds", "1")]
    [InlineData("Paxtor:Name:_comment", "unique")]
    [InlineData("Paxtor:Quorum:0:Name", "n1")]
    [InlineData("Paxtor:SessionCrashDelay", "01:00:00")]
    [InlineData("\uFEFFPaxtor:Zone", "west")]
    [InlineData("\uFEFFPaxtor:Quorum", "single")]
    public async Task Setting_IsOneWarning_OrAnErrorIfStrict(string key, string value)
    {
        string named = $"Paxtor:{key.Split(':')[1]}";
        using IHost host = TestHost.Builder([.. TestHost.InMemory(), (key, value)]).AddPaxtor().AddPaxtor().Build();
        await host.StartAsync();
        Assert.Equal("test@localhost", host.Services.GetRequiredService<PaxtorNode>().Name);
        Assert.Equal(1, Warnings(host, named));
        await host.StopAsync();

        using IHost strict = TestHost
            .Builder([.. TestHost.InMemory(), (key, value)])
            .AddPaxtor(static o => o.Strict = true)
            .Build();
        Assert.Contains(
            named,
            Assert.Throws<OptionsValidationException>(() => Options(strict)).Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>Earlier releases used .NET's binder.</summary>
    [Fact]
    public void KeyBelowASetting_IsRefusedOnlyWhereDotNetRefusesIt() =>
        Assert.All(
            ["Secret", "Zone", "Listen", "Name", "Cluster", "Found", "Heartbeat", "Durability", "SessionRenewal"],
            static setting =>
            {
                HostApplicationBuilder builder = TestHost.Builder([
                    .. TestHost.InMemory(),
                    ($"Paxtor:{setting}:x", "1"),
                ]);
                PaxtorOptions bound = new() { Quorum = { "single" } };
                Exception? expected = Record.Exception(() =>
                {
                    builder.Configuration.GetSection("Paxtor").Bind(bound);
                    Paxtor.Node.NodeSettings.Read(bound);
                });
                using IHost host = builder.AddPaxtor().Build();
                Assert.Equal(expected is null, Record.Exception(() => Options(host)) is null);
            }
        );

    [Theory]
    [InlineData("Paxtor:Quroum")]
    [InlineData("Paxtor:Locks:Typo")]
    public void OtherUnknownSetting_IsAlwaysAnError(string key)
    {
        using IHost host = TestHost.Builder([.. TestHost.InMemory(), (key, "1")]).AddPaxtor().Build();
        Assert.Throws<OptionsValidationException>(() => Options(host));
    }

    [Fact]
    public void NamedNode_InheritsStrict_UnlessItHasItsOwn()
    {
        using IHost host = TestHost
            .Builder([
                .. TestHost.InMemory("Paxtor:a"),
                .. TestHost.InMemory("Paxtor:b"),
                ("Paxtor:Strict", "true"),
                ("Paxtor:b:Strict", "false"),
            ])
            .AddPaxtor("a")
            .AddPaxtor("b")
            .Build();
        Assert.Equal((true, false), (Options(host, "a").Strict, Options(host, "b").Strict));
    }

    [Theory]
    [InlineData("strict")]
    [InlineData("zone")]
    [InlineData("found")]
    public void Node_MayHaveTheNameOfALaterSetting(string name)
    {
        using IHost host = TestHost
            .Builder([.. TestHost.InMemory(), .. TestHost.InMemory($"Paxtor:{name}")])
            .AddPaxtor()
            .AddPaxtor(name)
            .Build();
        Assert.Equal(name, Options(host, name).Cluster);
        Assert.True(Options(host) is { Found: true, Zone: null, Strict: false, Sources.Findings.Tolerated: [] });
    }

    [Fact]
    public async Task NodeThatLacksAService_TakesLocks_AndLeavesActorsAndSingletonsToOthers()
    {
        await using TestCluster cluster = new();
        using IHost lacking = await StartAsync(cluster, "lacking", null);
        await using LockHandle held = await lacking.Services.GetRequiredService<ILocks>().AcquireAsync("k", Wait.Limit);
        ProcessStartException alone = await Assert.ThrowsAsync<ProcessStartException>(() => NodeOfAsync(lacking, -1));
        Assert.Contains("AddSingleton<Smtp>", alone.Message, StringComparison.Ordinal);

        Smtp smtp = new();
        using IHost able = await StartAsync(cluster, "able", smtp);
        await smtp.Used.Task.WaitAsync(Wait.Limit);
        await Wait.UntilAsync(() => lacking.Services.GetRequiredService<IProcesses>().Members.Count == 2);
        for (int key = -1; key < 20; key++)
            Assert.Equal("able@test", await NodeOfAsync(key % 2 == 0 ? able : lacking, key));
        Assert.Equal((1, 1), (Warnings(lacking, "AddProcessClient"), Warnings(lacking, nameof(Digest))));
        HealthReport health = await lacking.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Degraded, health.Entries["paxtor.singletons"].Status);
        await able.StopAsync();
        await lacking.StopAsync();
    }

    private static async Task<IHost> StartAsync(TestCluster cluster, string name, Smtp? smtp)
    {
        HostApplicationBuilder builder = TestHost.Builder().AddPaxtor();
        builder.ConfigureContainer(
            new DefaultServiceProviderFactory(new() { ValidateOnBuild = true, ValidateScopes = true })
        );
        builder.Services.AddProcess<Mailer>().AddClusterSingleton<Digest>("digest").AddTestCluster(cluster, name);
        if (smtp is not null)
            builder.Services.AddSingleton(smtp);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static Task<string> NodeOfAsync(IHost caller, int key) =>
        caller.Services.GetRequiredService<INames>().Get<IMailer>(key, Deadlines.PatientCalls).SendAsync();

    private static PaxtorOptions Options(IHost host, string name = "") =>
        host.Services.GetRequiredService<IOptionsMonitor<PaxtorOptions>>().Get(name);

    private static int Warnings(IHost host, string part) =>
        host
            .Services.GetRequiredService<TestLog>()
            .Entries.Count(e => e.Level >= LogLevel.Warning && e.Line.Contains(part, StringComparison.Ordinal));

    [ProcessContract("strict.mailer")]
    public interface IMailer
    {
        Task<string> SendAsync();
    }

    public sealed class Smtp
    {
        public TaskCompletionSource Used { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    [Process("strict.mailer")]
    public sealed class Mailer(Smtp smtp, ProcessContext context) : IMailer
    {
        public Task<string> SendAsync()
        {
            smtp.Used.TrySetResult();
            return Task.FromResult(context.Self.Node);
        }
    }

    public sealed class Digest(Smtp smtp) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            Task.FromResult(smtp.Used.TrySetResult());
    }
}
