using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Paxtor.Hosting;
using Paxtor.Processes;
using Paxtor.Tests.Node;

namespace Paxtor.Tests.Diagnostics;

/// <summary>What real nodes measure and trace, and that guide and dashboard speak of what there is.</summary>
public sealed partial class TelemetryTests
{
    [Fact]
    public async Task LockRequest_IsOneTrace_FromTheCallToTheLeader()
    {
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync();
        PaxtorNode client = await cluster.ClientAsync();
        await (await client.Locks.AcquireAsync("formed", Wait.Limit)).DisposeAsync();
        using ActivitySource source = new("test.application");
        ConcurrentQueue<Activity> ended = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = static s => s.Name is "Paxtor" or "test.application",
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) =>
                ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = ended.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        ActivityTraceId trace;
        using (Activity work = source.StartActivity("work")!)
        {
            trace = work.TraceId;
            await using LockHandle held = await client.Locks.AcquireAsync("traced", Wait.Limit);
            Assert.Same(work, Activity.Current);
        }

        // The spans end after the answers have been handed on. That of the release's request ends when it is durable.
        foreach (string name in new[] { "paxtor.lock.acquire", "paxtor.lock.release" })
        {
            Activity? call = null;
            Activity? request = null;
            await Wait.UntilAsync(() =>
            {
                call = ended.SingleOrDefault(a => a.TraceId == trace && a.OperationName == name);
                request = ended.FirstOrDefault(a => a.ParentSpanId == call?.SpanId);
                return request is not null;
            });
            Assert.Equal("\"traced\"", call!.GetTagItem("paxtor.lock.key"));
            Assert.Equal("paxtor.quorum.request", request!.OperationName);
            Assert.Equal(client.Status.Leader, request.GetTagItem("paxtor.node.name"));
        }
    }

    [Fact]
    public async Task Metrics_OfTheGuide_AreThoseThatAreMeasured_AndTheDashboardUsesNoOther()
    {
        ConcurrentDictionary<string, Instrument> published = [];
        ConcurrentDictionary<string, double> seen = [];
        using MeterListener listener = new()
        {
            InstrumentPublished = (instrument, l) =>
            {
                if (instrument.Meter.Name != "Paxtor")
                    return;
                published[instrument.Name] = instrument;
                l.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>((i, v, _, _) => seen[i.Name] = v);
        listener.SetMeasurementEventCallback<long>((i, v, _, _) => seen[i.Name] = v);
        listener.SetMeasurementEventCallback<int>((i, v, _, _) => seen[i.Name] = v);
        listener.Start();
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync();
        LockHandle held = await cluster.Nodes[0]!.Locks.AcquireAsync("k", Wait.Limit);
        listener.RecordObservableInstruments();
        await held.DisposeAsync();
        // Made with the first singleton, and with the first call of another node.
        RuntimeHelpers.RunClassConstructor(typeof(SingletonMetrics).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(RemotingMetrics).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(Paxtor.Names.NameMetrics).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(Paxtor.JobQueues.QueueTelemetry).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(Paxtor.JobQueues.OutboxTelemetry).TypeHandle);
        string[] expected =
        [
            "paxtor.lock.wait.duration",
            "paxtor.lock.hold.duration",
            "paxtor.lock.requests",
            "paxtor.lock.held",
            "paxtor.lock.waiters",
            "paxtor.quorum.available",
            "paxtor.quorum.leader",
            "paxtor.quorum.term",
            "paxtor.quorum.log.entries",
            "paxtor.quorum.elections",
            "paxtor.quorum.sync.duration",
            "paxtor.quorum.persist.duration",
            "paxtor.quorum.commit.duration",
            "paxtor.quorum.batch.size",
            "paxtor.quorum.requests.pending",
            "paxtor.client.request.duration",
            "paxtor.session.valid",
            "paxtor.transport.frames.sent",
            "paxtor.transport.bytes.received",
            "paxtor.transport.send.size",
        ];
        Paxtor.Foundation.Boundary.Metric.Flush(Wait.Limit);
        Assert.All(expected, name => Assert.Contains(name, (IDictionary<string, double>)seen));
        Assert.All(published.Values, static i =>
            Assert.False(string.IsNullOrEmpty(i.Description) || string.IsNullOrEmpty(i.Unit), i.Name)
        );

        // Those of pools, PostgreSQL and SignalR are held to the guide by the tests of their own libraries.
        string guide = Tree.Read("docs/reference/metrics.md");
        Assert.Equal(
            published.Keys.Order(StringComparer.Ordinal),
            Named()
                .Matches(guide)
                .Select(static m => m.Groups[1].Value)
                .Where(static n => n.Split('.')[1] is not ("pool" or "postgresql" or "signalr"))
                .Distinct()
                .Order(StringComparer.Ordinal)
        );

        // As Prometheus names them: dots are underscores, units and "total" are appended.
        string[] known = [.. published.Keys.Select(static n => n.Replace('.', '_'))];
        JsonElement dashboard = JsonDocument.Parse(Tree.Read("docs/dashboards/paxtor.json")).RootElement;
        string[] queries =
        [
            .. dashboard
                .GetProperty("panels")
                .EnumerateArray()
                .Where(static p => p.TryGetProperty("targets", out _))
                .SelectMany(static p => p.GetProperty("targets").EnumerateArray())
                .Select(static t => t.GetProperty("expr").GetString()!),
        ];
        Assert.True(queries.Length > 15);
        Assert.All(queries, q =>
            Assert.All(Queried().Matches(q), m =>
                Assert.Contains(known, k => m.Value == k || m.Value.StartsWith(k + "_", StringComparison.Ordinal))
            )
        );
    }

    [GeneratedRegex(@"^\| `(paxtor\.[a-z_.]+)`", RegexOptions.Multiline)]
    private static partial Regex Named();

    [GeneratedRegex(
        @"\bpaxtor_(?!postgresql|signalr|node|cluster|lock_outcome|session_loss|exit_kind|outbox_state|"
            + "singleton_(key|outcome)|queue_(name|state|outcome)|build_v|callback_k)[a-z_]+"
    )]
    private static partial Regex Queried();
}
