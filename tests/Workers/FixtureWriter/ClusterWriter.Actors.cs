using Microsoft.Extensions.Hosting;

namespace Paxtor.Fixtures;

internal sealed partial class ClusterWriter
{
    /// <summary>Writes a continuation token, and the keys that follow it.</summary>
    private async Task WriteKeyPageAsync(PaxtorNode host)
    {
        string token = (await host.Names.ListKeysAsync<ICart>(pageSize: 2)).ContinuationToken!;
        StoredKeyPage rest = await host.Names.ListKeysAsync<ICart>(continuationToken: token);
        await File.WriteAllLinesAsync(
            Path.Combine(target, "key-page.txt"),
            rest.Keys.Select(static key => $"{key}").Prepend(token)
        );
    }

    /// <summary>Leaves a reminder that waits for its retry, and whose start request has an idle timeout.</summary>
    private async Task FailReminderAsync(PaxtorNode host)
    {
        NameOptions options = new() { IdleTimeout = TimeSpan.FromMinutes(15) };
        // The default, which is stored if it is chosen.
        options.OnLost = OnLost.FailFast;
        await host.Processes.Get<IAlarm>(host.Names.Name("alarm", ProcessSpec.For<Alarm>(), options)).SetAsync();
        // No API shows the count.
        await UntilAsync(async () => (await CommandAsync(["state", "export"])).Contains("\"failures\":1"));
    }

    private async Task RunJobsAsync(PaxtorNode admin)
    {
        using IHost runner = await Jobs.StartAsync(o => Configure(o, "runner"), isRepaired: false);
        await RunsAsync("interrupted", ScheduledJobOutcome.Running, 1);
        await RunsAsync("exhausted", ScheduledJobOutcome.Failed, 2);

        await RunsAsync("retrying", ScheduledJobOutcome.Failed, 1);
        await admin.Jobs.RunNowAsync("retrying");
        await RunsAsync("retrying", ScheduledJobOutcome.Failed, 2);
        await admin.Jobs.PauseAsync("retrying");
        await admin.Jobs.ResumeAsync("retrying");

        await RunsAsync("paused", ScheduledJobOutcome.Succeeded, 1);
        await admin.Jobs.PauseAsync("paused");
        await runner.StopAsync();
        await admin.Jobs.RunNowAsync("paused");

        Task RunsAsync(LockKey key, ScheduledJobOutcome outcome, int count) =>
            UntilAsync(async () =>
                (await admin.Jobs.ListAsync()).Any(j =>
                    j.Key == key && j.Runs.Count(r => r.Outcome == outcome) == count
                )
            );
    }

    private async Task WriteJobsAsync(PaxtorNode node) =>
        await File.WriteAllLinesAsync(Path.Combine(target, "jobs.txt"), await Jobs.ListAsync(node));

    /// <summary>Leaves a lock queue entry that is marked as that of a singleton.</summary>
    private async Task ElectAsync(PaxtorNode observer)
    {
        Held.Add(await Jobs.StartLeaderAsync(o => Configure(o, "leader")));
        await UntilAsync(async () => await observer.Locks.WhereIsAsync("leader") is not null);
    }

    /// <summary>Leaves a state with an actor reference, and a topic's stored subscriber.</summary>
    private async Task FollowAsync()
    {
        await using PaxtorNode node = await StartClientAsync("follower", Follower.Declare);
        await node.Names.Get<IFollower>(Follower.Key).FollowAsync(node.Names.Get<ICart>("changed"));
        await node.Names.GetTopic<Basket>(Follower.Topic).AddSubscriberAsync<IFollower>(Follower.Key);
    }

    private async Task CancelRunAsync(PaxtorNode admin)
    {
        using IHost runner = await Jobs.StartEndlessAsync(o => Configure(o, "cancelled"), "cancelled");
        await HasRunAsync(ScheduledJobOutcome.Running);
        await admin.Jobs.CancelAsync("cancelled");
        await HasRunAsync(ScheduledJobOutcome.Cancelled);
        await runner.StopAsync();

        Task HasRunAsync(ScheduledJobOutcome outcome) =>
            UntilAsync(async () =>
                (await admin.Jobs.ListAsync()).Any(j => j.Key == "cancelled" && j.Runs.Any(r => r.Outcome == outcome))
            );
    }
}
