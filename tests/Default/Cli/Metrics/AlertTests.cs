using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Cli.Metrics;
using Paxtor.Cli.Tests.Processes;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Tests.Metrics;

/// <summary>The rules file: when its alerts fire, and that nodes export what they ask for.</summary>
[Trait("Run", "Full")]
public sealed partial class AlertTests
{
    private const string Cases = "tests/Default/Cli/Metrics/alerts.test.yaml";

    private static readonly string[] Rules = Tree.Read("deploy/helm/paxtor/files/alerts.yaml").Split("- alert: ")[1..];

    [Fact]
    public async Task EachAlert_FiresWhenItShould_AndOnlyThen()
    {
        Assert.All(Rules, static rule =>
            Assert.Contains($"alertname=\"{rule.Split('\n')[0]}\"", Tree.Read(Cases), StringComparison.Ordinal)
        );
        (int code, string output, string errors) = await ChildProcess.RunAsync(
            "promtool",
            "test",
            "rules",
            Path.Combine(Tree.Root, Cases)
        );
        Assert.True(code == 0, output + errors);
    }

    [Fact]
    public async Task EachMetricAndLabel_IsExportedBeforeAnythingFails_AlsoToALateSubscriber()
    {
        using TempFolder folder = new();
        await using LocalQuorum quorum = await LocalQuorum.StartAsync(DurabilityMode.Disk);
        using IHost host = await StartApplicationAsync(folder);
        using (MetricCollector early = new("Paxtor"))
            await Wait.UntilAsync(() => MetricSample.Parse(early.Scrape()).Any(static s => IsOfJob(s, "due_seconds")));

        string[] counters =
        [
            .. Rules.SelectMany(MetricsOf).Where(static m => m.EndsWith("_total", StringComparison.Ordinal)),
        ];
        // A first scrape waits only briefly for the zeros, so on a busy machine it can take several subscribers.
        MetricSample[] first = await Wait.ForAsync(
            static () => Task.FromResult(ScrapeAsNewSubscriber()),
            samples =>
                samples.Any(static s => IsOfJob(s, "faults_total"))
                && !counters.Except(samples.Select(static s => s.Name)).Any()
        );
        Assert.Equal(0, Assert.Single(first, static s => IsOfJob(s, "faults_total")).Value);

        // A histogram needs a measurement, and the gauges of a leader or an owner need one to be elected.
        using MetricCollector late = new("Paxtor");
        await (await quorum.AcquireAsync("write")).DisposeAsync();
        await Wait.ForAsync(
            () =>
            {
                // The age of a slow method needs one, too. The node withdraws this one at its next look.
                Sessions.SlowMethod slow = new(1, "Job.RunAsync", TimeProvider.System.GetUtcNow());
                host.Services.GetRequiredService<PaxtorNode>().ProcessRuntime.SlowHandlers = [new("job", slow)];
                return Task.FromResult(string.Join(", ", Missing(MetricSample.Parse(late.Scrape()))));
            },
            static missing => missing.Length == 0
        );
        await host.StopAsync();
    }

    [Fact]
    public async Task VoterThatIsKilled_IsReportedDown_ByTheLeader()
    {
        // The meter is that of the whole process, so the cluster's name tells these voters from those of other tests.
        string[] voters = [.. OwnPorts.Take(3).Select(static (port, i) => $"n{i}@127.0.0.1:{port}")];
        using MetricCollector collector = new("Paxtor");
        await using PaxtorNode first = await StartAsync(0);
        await using PaxtorNode second = await StartAsync(1);
        await using PaxtorNode third = await StartAsync(2);
        await Wait.UntilAsync(() => Read("paxtor_quorum_voters_down") is [0] && Read("paxtor_quorum_spare") is [1]);
        await third.KillAsync();
        await Wait.UntilAsync(() => Read("paxtor_quorum_voters_down") is [1] && Read("paxtor_quorum_spare") is [0]);
        await Task.WhenAll(first.KillAsync(), second.KillAsync());

        Task<PaxtorNode> StartAsync(int index) =>
            PaxtorNode.StartAsync(
                new PaxtorOptions
                {
                    Name = $"n{index}@127.0.0.1",
                    Cluster = "one-down",
                    Quorum = { string.Join(',', voters) },
                    Durability = DurabilityMode.Memory,
                },
                new TestLog()
            );

        double[] Read(string name) =>
            [
                .. MetricSample
                    .Parse(collector.Scrape())
                    .Where(s => s.Name == name && s.Labels["paxtor_cluster_name"] == "one-down")
                    .Select(static s => s.Value),
            ];
    }

    private static MetricSample[] ScrapeAsNewSubscriber()
    {
        // It must not receive the zeros that an earlier scrape has queued.
        Paxtor.Foundation.Boundary.Metric.Flush(Wait.Limit);
        using MetricCollector collector = new("Paxtor");
        return MetricSample.Parse(collector.Scrape());
    }

    private static bool IsOfJob(MetricSample sample, string metric) =>
        sample.Name == $"paxtor_singleton_{metric}" && sample.Labels.ContainsValue("\\\"alerts\\\"");

    private static IEnumerable<string> Missing(MetricSample[] samples) =>
        from rule in Rules
        from metric in MetricsOf(rule)
        let labels = Label().Matches(rule).Select(static m => m.Value).ToHashSet()
        where !samples.Any(s => s.Name == metric && labels.IsSubsetOf(s.Labels.Keys))
        select $"{metric} with {string.Join('+', labels)}";

    private static IEnumerable<string> MetricsOf(string rule) =>
        Name().Matches(rule).Select(static m => m.Value).Where(static name => !Label().IsMatch(name));

    /// <summary>Starts a node with a certificate, a scheduled job and a job queue.</summary>
    private static async Task<IHost> StartApplicationAsync(TempFolder folder)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=shop", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddEmailAddress("shop@localhost");
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(90));
        string file = folder["node.pem"];
        await File.WriteAllTextAsync(file, certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem());
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);

        HostApplicationBuilder builder = new(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.AddPaxtor(o =>
        {
            o.Name = "shop@localhost";
            o.Quorum.Add("single");
            o.Durability = DurabilityMode.Memory;
            o.CertificateFile = o.AuthorityFile = file;
            o.Patient();
        });
        builder.Services.AddClusterSingleton<Job>("alerts", Schedule.Every(TimeSpan.FromDays(1)));
        builder.Services.AddJobQueue<int, Handler>("alerts");
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    /// <summary>Not the label of a selector, which an equals sign follows.</summary>
    [GeneratedRegex(@"\bpaxtor_\w+\b(?!=)")]
    private static partial Regex Name();

    [GeneratedRegex(@"\bpaxtor_\w+_(?:name|key|method)\b")]
    private static partial Regex Label();

    private sealed class Handler : IJobHandler<int>
    {
        public Task RunAsync(int job, JobAttempt attempt, CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Job : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
