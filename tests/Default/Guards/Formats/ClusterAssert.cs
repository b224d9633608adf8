using Microsoft.Extensions.Hosting;
using Paxtor.Fixtures;
using Paxtor.Node;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;

namespace Paxtor.Formats.Tests;

/// <summary>Checks that a cluster, on any engine, has what a release has stored.</summary>
internal static class ClusterAssert
{
    public static async Task HasLocksAsync(PaxtorNode observer, Fixture fixture)
    {
        Assert.Equal(File.ReadAllLines(fixture["listing.txt"]), await Application.ListAsync(observer));
        // The value of each key must still lead to the entry that the release has made for it.
        foreach (LockKey key in fixture.Keys)
            Assert.True(Assert.Single(await observer.Locks.GetQueueAsync(key)).IsHolder);
        Assert.Null(await observer.Locks.TryAcquireAsync(fixture.Keys[0]));
    }

    /// <summary>The records without a lease are those in the file of <c>migrate export</c>, byte for byte.</summary>
    /// <remarks>An export rewrites the records of queues, which <see cref="QueueAssert"/> checks.</remarks>
    public static async Task HasMigratedRecordsAsync(PaxtorNode observer, Fixture fixture)
    {
        Assert.Equal(
            Records(StoreSnapshotReader.Read(BackupFile.Read(fixture["migration"]).State)),
            Records((await observer.ReadBackupAsync(onWait: null, CancellationToken.None)).State)
        );

        static IEnumerable<string> Records(StoreSnapshot store) =>
            store
                .Records.Where(static r => r.Key.StartsWith("paxtor/"u8) && !RecordText.IsOfQueue(r.Key))
                .Select(static r => $"{Convert.ToHexString(r.Key)} {Convert.ToHexString(r.Value)}");
    }

    public static async Task ContinuesAsync(Cluster cluster, PaxtorNode observer, Fixture fixture, bool isCopy = false)
    {
        Assert.InRange(await Application.NextTokenAsync(observer), fixture.LastToken + 1, long.MaxValue);

        PaxtorNode reader = await cluster.JoinAsync("reader", static o => o.Processes.Add<Greeter>().Add<Cart>());
        for (int i = 0; i < Samples.NameKeys.Count; i++)
        {
            // Nobody asks for them: they start from what is stored.
            LockKey key = Samples.NameKeys[i];
            await Wait.UntilAsync(() => reader.Names.IsAliveAsync(key));
            IGreeter greeter = reader.Processes.Get<IGreeter>(reader.Names.Permanent.Via(key));
            Assert.Equal($"hello {i}", await greeter.GreetAsync());
        }

        if (fixture.HasStates)
            await HasStatesAsync(reader, fixture);
        if (fixture.HasJobs)
        {
            await KeyPageContinuesAsync(reader, fixture);
            await JobsContinueAsync(cluster, reader, fixture);
        }

        if (fixture.HasQueues)
            await QueueAssert.ContinuesAsync(cluster, reader, fixture, isCopy);
        if (fixture.HasTenants)
            await BillingAssert.ContinuesAsync(cluster, reader);
    }

    public static async Task HasStatesAsync(PaxtorNode reader, Fixture fixture)
    {
        for (int i = 0; i < fixture.Keys.Count; i++)
            Assert.Equal(new Basket("apples", i), await reader.Names.Get<ICart>(fixture.Keys[i]).ReadAsync());
        Assert.Null(await reader.Names.Get<ICart>("deleted").ReadAsync());
        ICart changed = reader.Names.Get<ICart>("changed");
        Assert.Equal(new Basket("plums", 1), await changed.ReadAsync());
        await changed.SaveAsync(new Basket("plums", 2));
    }

    private static async Task KeyPageContinuesAsync(PaxtorNode reader, Fixture fixture)
    {
        string[] lines = File.ReadAllLines(fixture["key-page.txt"]);
        StoredKeyPage rest = await reader.Names.ListKeysAsync<ICart>(continuationToken: lines[0]);
        Assert.Equal(lines.Skip(1), rest.Keys.Select(static key => $"{key}"));
    }

    private static async Task JobsContinueAsync(Cluster cluster, PaxtorNode reader, Fixture fixture)
    {
        Assert.Equal(File.ReadAllLines(fixture["jobs.txt"]), await Jobs.ListAsync(reader));
        IReadOnlyList<ScheduledJobInfo> stored = await reader.Jobs.ListAsync();

        using IHost runner = await Jobs.StartAsync(o => cluster.Configure(o, "repaired"), isRepaired: true);

        await AddsAsync("paused", "Manual #1 Succeeded");
        await AddsAsync("retrying", "Manual #2 Succeeded", "Schedule #2 Succeeded");
        await AddsAsync("interrupted", "Schedule #2 Succeeded");
        // A retry that was wrongly pending would run before this request.
        await reader.Jobs.RunNowAsync("exhausted");
        await AddsAsync("exhausted", "Manual #1 Succeeded");
        await runner.StopAsync();

        async Task AddsAsync(LockKey key, params string[] added)
        {
            ScheduledJobInfo before = stored.Single(j => j.Key == key);
            ScheduledJobInfo job = await Wait.ForAsync(
                () => reader.Jobs.GetAsync(key),
                j => j.Runs.Count >= before.Runs.Count + added.Length && j.Runs[0].Duration is not null
            );
            Assert.Equal(
                added,
                job.Runs.Take(added.Length).Select(static r => $"{r.Trigger} #{r.Attempt} {r.Outcome}").Order()
            );
            Assert.Equal(before.Runs, job.Runs.Skip(added.Length));
            Assert.Equal(before.IsPaused, job.IsPaused);
        }
    }
}
