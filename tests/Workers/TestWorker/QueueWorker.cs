using Microsoft.Extensions.Hosting;
using Paxtor.Etcd;
using Paxtor.JobQueues;
using Paxtor.PostgreSql;

namespace Paxtor.Workers;

// A host of the process tests: NAME ENGINE. It runs the queue "numbers", and prints "RAN number token attempt" for each
// attempt. The first attempt at a negative number ends only when it is cancelled, and prints "CANCELLED …".
internal static class QueueWorker
{
    public static async Task RunAsync(string[] args)
    {
        string engine = args[1];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddPaxtor(options =>
        {
            options.Name = args[0];
            Tests.Deadlines.Expiring(options);
            if (engine.StartsWith("http", StringComparison.Ordinal))
                options.UseEtcd(engine);
            else if (engine.StartsWith("Host=", StringComparison.Ordinal))
                options.UsePostgreSql(engine);
            else
                options.Quorum.Add(engine);
        });
        builder.Services.AddJobQueue<int, Handler>("numbers", static options => options.BackOff = TimeSpan.Zero);
        await builder.Build().RunAsync();
    }

    private sealed class Handler : IJobHandler<int>
    {
        public async Task RunAsync(int job, JobAttempt attempt, CancellationToken cancellationToken)
        {
            Console.WriteLine($"RAN {job} {attempt.Token} {attempt.Number}");
            if (job >= 0 || attempt.Number > 1)
                return;
            await new TaskCompletionSource()
                .Task.WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Console.WriteLine($"CANCELLED {job} {attempt.Token} {attempt.Number}");
        }
    }
}
