using System.Diagnostics;
using Paxtor.JobQueues;

namespace Paxtor.Fixtures;

/// <summary>Brings <see cref="QueuedJobs"/> into every state, with the help of their worker.</summary>
internal sealed class QueuedJobWriter(PaxtorNode node)
{
    private const string Mail = QueuedJobs.Mail;

    /// <summary>Not due again, however old the fixture is.</summary>
    private static readonly Schedule Rarely = Schedule.Every(TimeSpan.FromDays(36_500));

    private static readonly Schedule Future = Schedule.At(new DateTimeOffset(2100, 1, 2, 3, 4, 5, TimeSpan.Zero));

    private readonly IJobQueue<Basket> mail = node.GetJobQueue<Basket>(Mail);
    private readonly IJobQueues queues = node.GetJobQueues();

    /// <summary>Starts the job whose first worker is then killed.</summary>
    public async Task StartLostJobAsync()
    {
        await EnqueueAsync("lost");
        await UntilAsync("lost", QueuedJobState.Running, attempts: 1);
    }

    /// <summary>Adds the other jobs, while the second worker runs.</summary>
    public async Task WriteAsync()
    {
        await UntilAsync("lost", QueuedJobState.Running, attempts: 2);
        await AddFinishedAsync();
        await AddRecurringAsync();
        await AddRunningAsync();

        await queues.PauseAsync(QueuedJobs.Paused);
        await node.GetJobQueue<Basket>(QueuedJobs.Paused).EnqueueAsync(new Basket("held", 1));
        await AddWaitingAsync();
    }

    private async Task AddFinishedAsync()
    {
        await EnqueueAsync("completed");
        await UntilAsync("completed", QueuedJobState.Completed, attempts: 1);

        await EnqueueAsync("failed");
        await UntilAsync("failed", QueuedJobState.Scheduled, attempts: 1);
        await queues.RetryAsync(Mail, "failed");
        await UntilAsync("failed", QueuedJobState.Failed, attempts: 2);

        await EnqueueAsync("cancelled", schedule: Future);
        await queues.CancelAsync(Mail, "cancelled");

        await EnqueueAsync("retrying", key: "globex");
        await UntilAsync("retrying", QueuedJobState.Scheduled, attempts: 1);
    }

    private async Task AddRecurringAsync()
    {
        // With seconds, which are a sixth field.
        await EnqueueAsync("recurring", schedule: Schedule.Cron("30 0 7 29 2 *", "Europe/Berlin"));
        foreach (string id in (string[])["recurring-retrying", "recurring-failed"])
        {
            await EnqueueAsync(id, schedule: Rarely);
            await queues.RetryAsync(Mail, id);
            await UntilAsync(id, QueuedJobState.Scheduled, attempts: 1);
        }

        await queues.RetryAsync(Mail, "recurring-failed");
        await UntilAsync("recurring-failed", QueuedJobState.Scheduled, attempts: 0);
    }

    private async Task AddRunningAsync()
    {
        foreach (string id in (string[])["running", "cancelling", "deleting", "replaced"])
        {
            await EnqueueAsync(id, key: id == "running" ? "acme" : null);
            await UntilAsync(id, QueuedJobState.Running, attempts: 1);
        }

        await queues.CancelAsync(Mail, "cancelling");
        await queues.DeleteAsync(Mail, "deleting");
        await mail.EnqueueAsync(new Basket("successor", 1), new EnqueueOptions { Id = "replaced", Replace = true });
    }

    private async Task AddWaitingAsync()
    {
        await EnqueueAsync("scheduled", schedule: Future);
        await EnqueueAsync("behind-retry", key: "globex");
        // Their ids sort in another order.
        foreach (string id in (string[])["blocked-z", "blocked-a", "blocked-m"])
            await EnqueueAsync(id, key: "acme");
        await EnqueueAsync("ready-with-key", key: "Zoë's/€");
        await mail.EnqueueAsync(new Basket("ready-without-id", 1));
        using Activity traced = new Activity("request").Start();
        await EnqueueAsync("ready");
    }

    private Task<EnqueueResult> EnqueueAsync(string id, string? key = null, Schedule? schedule = null)
    {
        EnqueueOptions options = new()
        {
            Id = id,
            Key = key,
            Schedule = schedule,
        };
        return mail.EnqueueAsync(new Basket(id, 1), options);
    }

    private Task UntilAsync(string id, QueuedJobState state, int attempts) =>
        ClusterWriter.UntilAsync(async () =>
            await queues.GetJobAsync(Mail, id) is { } job && job.State == state && job.Attempts == attempts
        );
}
