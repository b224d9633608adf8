#if !BEFORE_THIRD_RELEASE
using Microsoft.Extensions.Hosting;

namespace Paxtor.Fixtures;

internal sealed partial class ClusterWriter
{
    /// <summary>Fills the store of the PostgreSQL engine, which the script then dumps, and exports it.</summary>
    public async Task WriteOnPostgreSqlAsync()
    {
        await using (PaxtorNode host = await StartClientAsync("host", Declare))
        {
            await StoreAsync(holder: null, host, half: 0);
            await StoreAsync(holder: null, host, half: 1);
            await WriteKeyPageAsync(host);
            await FailReminderAsync(host);
            await RunJobsAsync(host);
            await WriteJobsAsync(host);
#if !BEFORE_FIFTH_RELEASE
            await WriteQueuesAsync(host);
            await EndWorkersSessionAsync();
#endif
        }

        // It refuses while a node has a session. What follows has a lease, so it would not be exported anyway.
        await CommandAsync(["migrate", "export", Path.Combine(target, "migration")]);

        PaxtorNode holder = await StartClientAsync("holder", static o => o.Processes.Add<Keeper>());
        Held.Add(holder);
        foreach (LockKey key in keys.Append(Samples.LongKey))
            Held.Add(await holder.Locks.AcquireAsync(key));
        await holder.Names.Temporary.WhereIsAsync("temporary", ProcessSpec.For<Keeper>());
        await QueueAsync(holder);
        await WriteListingAsync(holder);
    }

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
#if !BEFORE_FIFTH_RELEASE
        // The default, which is stored if it is chosen.
        options.OnLost = OnLost.FailFast;
#endif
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
}
#endif
