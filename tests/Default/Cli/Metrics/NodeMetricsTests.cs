using System.Net;

namespace Paxtor.Cli.Tests.Metrics;

/// <summary><c>/metrics</c> of <c>paxtor node --health</c>, where no other test has counted anything.</summary>
[Trait("Run", "Full")]
public sealed class NodeMetricsTests
{
    [Fact]
    public async Task VoterThatHasDoneNothing_ExportsEachCounter()
    {
        using TempFolder folder = new();
        int[] ports = OwnPorts.Take(4);
        await using ChildProcess voter = StartVoter(ports, folder);
        using HttpClient http = new() { BaseAddress = new Uri($"http://127.0.0.1:{ports[3]}") };
        MetricSample[] samples = MetricSample.Parse(await Probe.UntilOkAsync(http, "/metrics"));

        // Those of singletons, queues and pools have keys and names as labels, and a voter has no PostgreSQL.
        string[] counters =
        [
            .. Instruments
                .All()
                .Where(static i => i.GetType().Name is "Counter`1" or "ObservableCounter`1")
                .Where(static i => i.Name.Split('.')[1] is not ("singleton" or "queue" or "pool" or "postgresql"))
                .Select(static i => i.Name.Replace('.', '_') + (i.Unit == "By" ? "_bytes_total" : "_total")),
        ];
        Assert.True(counters.Length > 25);
        Assert.Empty(counters.Except(samples.Select(static s => s.Name)));
        Assert.Equal(["expired", "lease_gone"], Zeros("paxtor_session_lost_total", "paxtor_session_loss"));
        Assert.Equal(7, Zeros("paxtor_lock_requests_total", "paxtor_lock_outcome").Length);
        Assert.Equal(7, Zeros("paxtor_process_exits_total", "paxtor_exit_kind").Length);

        string[] Zeros(string name, string label) =>
            [.. samples.Where(s => s.Name == name && s.Value == 0).Select(s => s.Labels[label])];
    }

    [Fact]
    public async Task WorkingVoter_PassesPrometheusChecks_AndRevealsNoKey()
    {
        using TempFolder folder = new();
        int[] ports = OwnPorts.Take(4);
        await using ChildProcess voter = StartVoter(ports, folder);
        await using PaxtorNode second = await StartNodeAsync(1);
        await using PaxtorNode third = await StartNodeAsync(2);
        using HttpClient http = new() { BaseAddress = new Uri($"http://127.0.0.1:{ports[3]}") };
        await Probe.UntilOkAsync(http, "/ready");
        await (await second.Locks.AcquireAsync("customer-ada", Wait.Limit)).DisposeAsync();

        using HttpResponseMessage response = await http.GetAsync("/metrics?any=parameter");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", response.Content.Headers.ContentType?.ToString());
        string text = await response.Content.ReadAsStringAsync();
        await Task.WhenAll(second.KillAsync(), third.KillAsync());
        Assert.DoesNotContain("customer-ada", text, StringComparison.Ordinal);
        MetricSample[] samples = MetricSample.Parse(text);
        Assert.Contains(samples, static s => s is { Name: "paxtor_quorum_sync_duration_seconds_count", Value: > 0 });
        // The port has no authentication. Add a label here only if its values cannot come from an application.
        string[] harmless =
        [
            "le",
            "otel_scope_name",
            "paxtor_build_version",
            "paxtor_callback_kind",
            "paxtor_cluster_name",
            "paxtor_exit_kind",
            "paxtor_lock_outcome",
            "paxtor_node_name",
            "paxtor_session_loss",
        ];
        Assert.Empty(samples.SelectMany(static s => s.Labels.Keys).Except(harmless));

        await using ChildProcess promtool = ChildProcess.Start("promtool", "check", "metrics");
        await promtool.Input.WriteAsync(text);
        Assert.Equal((0, "", ""), await promtool.EndAsync());

        Task<PaxtorNode> StartNodeAsync(int index) =>
            PaxtorNode.StartAsync(
                new PaxtorOptions
                {
                    Name = $"n{index + 1}@127.0.0.1",
                    Quorum = { QuorumOf(ports) },
                    DataDirectory = folder[$"n{index + 1}"],
                }.Patient(),
                new TestLog()
            );
    }

    private static string QuorumOf(int[] ports) =>
        string.Join(',', ports[..3].Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}"));

    private static ChildProcess StartVoter(int[] ports, TempFolder folder) =>
        ChildProcess.Start(
            "Paxtor.Cli",
            "node",
            "--name",
            "n1@127.0.0.1",
            "--quorum",
            QuorumOf(ports),
            "--data",
            folder["n1"],
            "--health",
            $"127.0.0.1:{ports[3]}"
        );
}
