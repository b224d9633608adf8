using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;

namespace Paxtor.JobQueues.Tests;

/// <summary>A queue without workers is still in the metrics and the log.</summary>
public sealed class QueueMonitorTests : QueueCluster
{
    [Theory]
    [InlineData("")]
    [InlineData(".renamed")]
    public async Task QueueWithWorkButNoWorkers_IsReportedByAnyHost_UntilItStops(string suffix)
    {
        string queue = Name + suffix;
        IHost host = await StartAsync(configure: static o => o.Workers = 0);
        await Client.GetJobQueue<Work>(queue, new() { MaxBacklogBytes = 1 }).EnqueueAsync(new("a"));
        string warning = $"The queue {queue} has due jobs, but no node has workers";
        await Wait.UntilAsync(async () =>
        {
            await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
            return Log.Has(warning);
        });

        Dictionary<string, double> gauges = [];
        await Wait.UntilAsync(() => (gauges = ReadGauges(queue)).Count > 0);
        Assert.Equal((0, 1), (gauges["paxtor.queue.nodes"], gauges["paxtor.queue.full"]));
        double age = gauges["paxtor.queue.oldest.age"];
        await Wait.UntilAsync(async () =>
        {
            await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
            return ReadGauges(queue).GetValueOrDefault("paxtor.queue.oldest.age") > age + 120;
        });
        Assert.Equal(1, Log.CountOf(warning));

        await host.StopAsync();
        Assert.Empty(ReadGauges(queue));
    }

    private static Dictionary<string, double> ReadGauges(string queue)
    {
        Dictionary<string, double> gauges = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, l) =>
        {
            if (instrument.IsObservable && instrument.Name.StartsWith("paxtor.queue.", StringComparison.Ordinal))
                l.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>(
            (instrument, value, tags, _) =>
            {
                if (queue.Equals(tags[0].Value))
                    gauges[instrument.Name] = value;
            }
        );
        listener.Start();
        listener.RecordObservableInstruments();
        return gauges;
    }
}
