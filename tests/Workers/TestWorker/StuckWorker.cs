using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Workers;

// A host with a singleton, which prints BEGIN: NAME ENGINE. It prints READY once it is in the singleton's queue. The
// lines "block" and "unblock" on its input starve and free the thread pool. It answers each line with its readiness and
// its gauge of starvation, and shuts down gracefully when its input closes.
internal static class StuckWorker
{
    public static void Run(string[] args)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "worker" });
        builder.Logging.AddConsole(static o => o.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor(options =>
        {
            (options.Name, options.SessionTimeToLive) = (args[0], TimeSpan.FromMinutes(1));
            if (args[1].StartsWith("http", StringComparison.Ordinal))
                options.UseEtcd(args[1]);
            else if (args[1].StartsWith("Host=", StringComparison.Ordinal))
                options.UsePostgreSql(args[1]);
            else
                options.Quorum.Add(args[1]);
        });
        builder.Services.AddClusterSingleton<Service>("stuck");
        using IHost host = builder.Build();
        host.Start();
        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        // A node's requests reach the store in order.
        node.Locks.AcquireAsync(args[0]).Result.DisposeAsync().AsTask().Wait();
        Console.WriteLine("READY");

        int starved = -1;
        using MeterListener meters = new();
        meters.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name == "paxtor.node.starved")
                listener.EnableMeasurementEvents(instrument);
        };
        meters.SetMeasurementEventCallback<int>((_, value, _, _) => starved = value);
        meters.Start();
        // HealthCheckService would run the check on the pool.
        HealthCheckRegistration ready = host
            .Services.GetRequiredService<IOptions<HealthCheckServiceOptions>>()
            .Value.Registrations.Single(static r => r.Name == "paxtor.ready");
        using ManualResetEvent free = new(initialState: false);
        while (Console.ReadLine() is { } line)
        {
            for (int i = 0; line == "block" && i < 5000; i++)
                ThreadPool.QueueUserWorkItem(_ => free.WaitOne());
            if (line == "unblock")
                free.Set();
            meters.RecordObservableInstruments();
            HealthCheckResult health = ready
                .Factory(host.Services)
                .CheckHealthAsync(new() { Registration = ready })
                .Result;
            Console.WriteLine($"{health.Status} {starved}");
        }

        host.StopAsync().Wait();
    }

    private sealed class Service : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Console.WriteLine("BEGIN");
            return Task.CompletedTask;
        }
    }
}
