using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Etcd;
using Paxtor.JobQueues;
using Paxtor.PostgreSql;

namespace Paxtor.Workers;

// An instance of an application in a rolling upgrade: NAME ENGINE. It also runs with the libraries of the last release,
// so it may use no newer API. It shuts down when its standard input closes.
//   It reads "ID KEY DELAY FAILURES", with "-" for no key and the delay in milliseconds, enqueues that job in the queue
//   "work", and answers "ACK id" or "UNKNOWN id". For each attempt, it prints "RAN id token" or "THREW id token".
//   A job's key is also its tenant, without which it fails for good. Warnings go to the standard error.
//   A job of the queue "checks" names a file, and fails while that exists.
internal static class BusyQueueWorker
{
    public static async Task RunAsync(string[] args)
    {
        using IHost host = Build(name: args[0], engine: args[1]);
        await host.StartAsync();
        IJobQueue<int> queue = host.Services.GetRequiredService<IJobQueue<int>>();
        List<Task> enqueues = [];
        while ((await Console.In.ReadLineAsync())?.Split(' ') is [string id, string key, string delay, string failures])
        {
            EnqueueOptions options = new()
            {
                Id = id,
                Key = key == "-" ? null : key,
                Schedule =
                    delay == "0" ? null : Schedule.At(DateTimeOffset.UtcNow.AddMilliseconds(int.Parse(delay, null))),
            };
            enqueues.Add(EnqueueAsync(queue, int.Parse(failures, null), options));
        }

        await Task.WhenAll(enqueues);
        await host.StopAsync();
    }

    private static IHost Build(string name, string engine)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Logging.AddConsole(static options => options.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.AddPaxtor(options =>
        {
            options.Name = name;
            Tests.Deadlines.Expiring(options);
            if (engine.StartsWith("http", StringComparison.Ordinal))
                options.UseEtcd(engine);
            else if (engine.StartsWith("Host=", StringComparison.Ordinal))
                options.UsePostgreSql(engine);
            else
                options.Quorum.Add(engine);
        });
        builder.Services.AddJobQueue<int, Work>("work", static options =>
        {
            options.Workers = 4;
            options.BackOff = TimeSpan.FromMilliseconds(20);
            options.KeepCompleted = TimeSpan.FromDays(1);
        });
        builder.Services.AddJobQueue<string, Check>("checks", static options => options.MaxRetries = 0);
        return builder.Build();
    }

    private static async Task EnqueueAsync(IJobQueue<int> queue, int failures, EnqueueOptions options)
    {
        PaxtorRequestContext.Set("tenant", options.Key);
        try
        {
            await queue.EnqueueAsync(failures, options);
            Console.WriteLine($"ACK {options.Id}");
        }
        catch (QuorumUnavailableException)
        {
            Console.WriteLine($"UNKNOWN {options.Id}");
        }
    }

    /// <summary>Its job is the number of attempts that fail.</summary>
    private sealed class Work : IJobHandler<int>
    {
        public async Task RunAsync(int job, JobAttempt attempt, CancellationToken cancellationToken)
        {
            if (PaxtorRequestContext.Get("tenant") != attempt.Key)
                throw new FailJobException("The job has lost its tenant.");
            // The work takes time, so that a backlog forms, and a crash interrupts some jobs.
            using PeriodicTimer work = new(TimeSpan.FromMilliseconds(20));
            await work.WaitForNextTickAsync(cancellationToken);
            bool fails = attempt.Number <= job;
            Console.WriteLine($"{(fails ? "THREW" : "RAN")} {attempt.Id} {attempt.Token}");
            if (fails)
                throw new IOException("Not yet.");
        }
    }

    private sealed class Check : IJobHandler<string>
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) =>
            File.Exists(job) ? throw new IOException("The check is broken.") : Task.CompletedTask;
    }
}
