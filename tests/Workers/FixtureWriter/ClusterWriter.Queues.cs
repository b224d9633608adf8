using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Paxtor.JobQueues;

namespace Paxtor.Fixtures;

internal sealed partial class ClusterWriter
{
    /// <summary>Runs in the process that <see cref="WithWorkerAsync"/> starts.</summary>
    public Task WorkAsync() => QueuedJobs.WorkAsync(o => Configure(o, QueuedJobs.Worker, number: 0));

    /// <summary>Leaves jobs in every state. The worker of the running ones is killed, and still has its session.</summary>
    private async Task WriteQueuesAsync(PaxtorNode client)
    {
        QueuedJobWriter jobs = new(client);
        await WithWorkerAsync(jobs.StartLostJobAsync);
        await EndWorkersSessionAsync();
        await WithWorkerAsync(jobs.WriteAsync);
        List<string> lines = await QueuedJobs.ListAsync(client.GetJobQueues());
        await File.WriteAllLinesAsync(Path.Combine(target, "queues.txt"), lines);
    }

    /// <summary>Leaves declared jobs, jobs with a request context and, on a single voter, tenants' outboxes.</summary>
    private async Task WriteBillingAsync(PaxtorNode client)
    {
        await Billing.WriteAsync(client, o => Configure(o, "biller", number: 0));
        if (voters == 1)
            await TenantOutboxes.WriteAsync(client, o => Configure(o, "tenant-relay", number: 0), Database);
    }

    private async Task WithWorkerAsync(Func<Task> use)
    {
        string[] arguments = [.. Environment.GetCommandLineArgs().Skip(1), $"{voters}", $"{isOnEtcd}", $"{firstPort}"];
        ProcessStartInfo start = new(Environment.ProcessPath!, arguments) { RedirectStandardInput = true };
        using Process worker = Process.Start(start)!;
        await use();
        worker.Kill();
        await worker.WaitForExitAsync();
    }

    private Task<string> EndWorkersSessionAsync() =>
        CommandAsync(["sessions", "end", QueuedJobs.Worker, "-y", "--watch", "0"]);

    /// <summary>Leaves a relayed row, one that has a receipt but is not marked, and waiting ones.</summary>
    private async Task WriteOutboxAsync(PaxtorNode client)
    {
        await using OrdersContext orders = new(Database);
        await orders.Database.ExecuteSqlRawAsync(orders.Database.GenerateCreateScript());
        await orders.OrderAsync(client, "relayed");
        await RelayAsync("first-relay", async () => await orders.CountWaitingAsync() == 0);

        // As if the relay had crashed between the enqueue and the mark.
        await orders.Database.ExecuteSqlRawAsync(
            "ALTER TABLE paxtor_outbox ADD CONSTRAINT crash CHECK (relayed = 0) NOT VALID"
        );
        await orders.OrderAsync(client, "unmarked");
        await RelayAsync("second-relay", static () => Task.FromResult(true));
        await orders.Database.ExecuteSqlRawAsync("ALTER TABLE paxtor_outbox DROP CONSTRAINT crash");

        await orders.OrderAsync(client, "first", new EnqueueOptions { Key = "acme" });
        await orders.OrderAsync(client, "second", new EnqueueOptions { Key = "acme" });
        EnqueueOptions recurring = new() { Id = "reorder", Schedule = Schedule.Every(TimeSpan.FromDays(36_500)) };
        await orders.OrderAsync(client, "outdated", recurring);
        await orders.OrderAsync(client, "replacement", recurring with { Replace = true });

        // The job is removed when it completes, so only its receipt or its mark prevents a second one.
        async Task RelayAsync(string name, Func<Task<bool>> isDone)
        {
            ConcurrentQueue<string> ran = [];
            using IHost relay = await OrdersContext.StartAsync(o => Configure(o, name, number: 0), Database, ran);
            await UntilAsync(async () => !ran.IsEmpty && await isDone());
            await relay.StopAsync();
        }
    }
}
