using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Paxtor.Hosting;
using Paxtor.Tests.Node;

namespace Paxtor.Tests.Hosting;

/// <summary>What the health checks of a node say, and what ends it.</summary>
public sealed class HealthTests
{
    [Fact]
    public async Task Ready_OnlyWithQuorumAndSession_LiveAlways()
    {
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory());
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor();
        using IHost host = builder.Build();
        Assert.Equal((HealthStatus.Healthy, HealthStatus.Unhealthy), await CheckAsync(host));
        await host.StartAsync();
        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        await Wait.UntilAsync(() => node.Status is { HasQuorum: true, SessionValid: true });
        Assert.Equal((HealthStatus.Healthy, HealthStatus.Healthy), await CheckAsync(host));
        HealthReport report = await host
            .Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(static c => c.Tags.Contains("ready"));
        Assert.Equal(
            ("leader", node.Name, true),
            (
                report.Entries["paxtor.ready"].Data["role"],
                report.Entries["paxtor.ready"].Data["leader"],
                report.Entries["paxtor.ready"].Data["quorum"]
            )
        );
        await host.StopAsync();
    }

    [Fact]
    public async Task ApplicationsOwnChecks_DoNotFailInAnOutage()
    {
        HostApplicationBuilder builder = TestHost.Builder(("Paxtor:Quorum", $"n1@127.0.0.1:{OwnPorts.Take()}"));
        builder.AddPaxtor().Services.AddHealthChecks().AddCheck("own", static () => HealthCheckResult.Healthy());
        using IHost host = builder.Build();
        await host.StartAsync();
        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(["own"], report.Entries.Keys);
        await host.StopAsync();
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    public async Task Voter_DoesNotStart_IfItsApplicationsChecksLeaveItOut(bool hasChecks, bool hasOwn, bool starts)
    {
        string voters = string.Join(
            ',',
            Enumerable.Range(1, 3).Select(static i => $"n{i}@127.0.0.1:{OwnPorts.Take()}")
        );
        using TempFolder data = new();
        HostApplicationBuilder builder = TestHost.Builder(
            "Development",
            data.Path,
            ("Paxtor:Quorum", voters),
            ("Paxtor:Name", "n1@127.0.0.1"),
            ("Paxtor:DataDirectory", data["n1"])
        );
        builder.AddPaxtor();
        if (hasChecks)
            builder.Services.AddHealthChecks();
        if (hasOwn)
            builder.Services.AddHealthChecks().AddPaxtor().AddPaxtor();
        using IHost host = builder.Build();

        Exception? error = await Record.ExceptionAsync(() => host.StartAsync());

        Assert.Equal(starts, error is null);
        if (!starts)
            Assert.Contains("Call AddHealthChecks().AddPaxtor()", error!.Message, StringComparison.Ordinal);
        if (hasOwn)
            Assert.Equal((HealthStatus.Healthy, HealthStatus.Unhealthy), await CheckAsync(host));
    }

    [Fact]
    public async Task WithoutAQuorum_NotReady_AndSaysSo()
    {
        int nobody = OwnPorts.Take();
        HostApplicationBuilder builder = TestHost.Builder(("Paxtor:Quorum", $"n1@127.0.0.1:{nobody}"));
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor();
        using IHost host = builder.Build();
        await host.StartAsync();
        Assert.Equal((HealthStatus.Healthy, HealthStatus.Unhealthy), await CheckAsync(host));
        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Contains("quorum", report.Entries["paxtor.ready"].Description, StringComparison.Ordinal);
        await host.StopAsync();
    }

    /// <summary>
    /// Its client reaches the others, so it has a session. A rolling update that took it for a voter would go on, and
    /// take the majority.
    /// </summary>
    [Fact]
    public async Task VoterThatLostItsDisk_IsNotReady_AndTheOthersAre()
    {
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync();
        foreach (PaxtorNode? node in cluster.Nodes)
            await UntilReadyAsync(node!);
        await cluster.KillAsync(2);
        Directory.Delete(cluster.DirectoryOf(2), recursive: true);
        await cluster.StartAsync(2);
        PaxtorNode empty = cluster.Nodes[2]!;
        await Wait.UntilAsync(() => empty.Status is { HasQuorum: true, SessionValid: true, Problem: not null });
        HealthCheckResult result = await ReadyAsync(empty);
        Assert.Equal(HealthStatus.Unhealthy, result.Status);
        Assert.Contains($"{empty.Name} has lost its disk", result.Description, StringComparison.Ordinal);
        await UntilReadyAsync(cluster.Nodes[0]!);
        await UntilReadyAsync(cluster.Nodes[1]!);
    }

    [Fact]
    public async Task NodeThatCannotGoOn_IsNotLive_AndTheApplicationIsTold()
    {
        TaskCompletionSource<Exception> told = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory("Paxtor:orders"));
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor("orders", o => o.OnFatal = e => told.TrySetResult(e));
        using IHost host = builder.Build();
        await host.StartAsync();
        PaxtorNode node = host.Services.GetRequiredKeyedService<PaxtorNode>("orders");
        node.Failure!.Report(new IOException("The disk is gone."));
        Assert.Equal("The disk is gone.", (await told.Task.WaitAsync(Wait.Limit)).Message);
        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(
            (HealthStatus.Unhealthy, HealthStatus.Unhealthy),
            (report.Entries["paxtor.orders.live"].Status, report.Entries["paxtor.orders.ready"].Status)
        );
        Assert.Contains(
            "The disk is gone.",
            report.Entries["paxtor.orders.live"].Description,
            StringComparison.Ordinal
        );
        Assert.Contains(host.Services.GetRequiredService<TestLog>().Lines, static l =>
            l.StartsWith("Critical", StringComparison.Ordinal)
        );
        await host.StopAsync();
    }

    [Fact]
    public async Task CertificateThatEndsSoon_IsDegraded_AndItsEndIsInTheStatus()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=test", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddEmailAddress("test@localhost");
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset ends = new(DateTime.UtcNow.Date.AddDays(4), TimeSpan.Zero);
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), ends);
        using TempFolder folder = new();
        string file = folder["node.pem"];
        await File.WriteAllTextAsync(file, certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem());
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        HostApplicationBuilder builder = TestHost.Builder([
            .. TestHost.InMemory(),
            ("Paxtor:CertificateFile", file),
            ("Paxtor:AuthorityFile", file),
        ]);
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor();
        using IHost host = builder.Build();
        await host.StartAsync();
        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        await Wait.UntilAsync(() => node.Status is { HasQuorum: true, SessionValid: true });
        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Degraded, report.Entries["paxtor.ready"].Status);
        Assert.Contains(
            "certificate expires in 3 days",
            report.Entries["paxtor.ready"].Description,
            StringComparison.Ordinal
        );
        Assert.Equal(ends, Assert.Single(await node.GetVotersAsync()).CertificateExpires);
        Assert.Contains(host.Services.GetRequiredService<TestLog>().Lines, static l =>
            l.Contains("certificate expires in 3 days", StringComparison.Ordinal)
        );
        await host.StopAsync();
    }

    private static Task UntilReadyAsync(PaxtorNode node) =>
        Wait.UntilAsync(async () => (await ReadyAsync(node)).Status == HealthStatus.Healthy);

    private static Task<HealthCheckResult> ReadyAsync(PaxtorNode node)
    {
        ReadyCheck check = new(node);
        HealthCheckRegistration registration = new("ready", check, HealthStatus.Unhealthy, tags: null);
        return check.CheckHealthAsync(new HealthCheckContext { Registration = registration });
    }

    private static async Task<(HealthStatus Live, HealthStatus Ready)> CheckAsync(IHost host)
    {
        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        return (report.Entries["paxtor.live"].Status, report.Entries["paxtor.ready"].Status);
    }
}
