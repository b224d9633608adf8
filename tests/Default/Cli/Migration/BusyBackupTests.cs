using System.Globalization;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Cli.Tests.Commands;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;
using JobAttempt = Paxtor.JobQueues.JobAttempt;

namespace Paxtor.Cli.Tests.Migration;

/// <summary>A backup is one moment of a store that changes while it is read.</summary>
public sealed class BusyBackupTests : IDisposable
{
    private const int Backups = 10;
    private const int Chains = 50;

    /// <summary>The records that do not change. Reading them takes several requests.</summary>
    private const int IdleRecords = 5_000;

    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task JobsOfTwoQueuesEnqueueEachOther_AndEachChainIsInTheBackup()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        using IHost host = await StartHostAsync(quorum);
        Hops hops = host.Services.GetRequiredService<Hops>();
        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        IJobQueue<int> between = node.GetJobQueue<int>("b");
        EnqueueOptions later = new() { Schedule = Schedule.In(TimeSpan.FromDays(1)) };
        await Task.WhenAll(Enumerable.Range(0, IdleRecords).Select(i => between.EnqueueAsync(i, later)));
        await Task.WhenAll(Enumerable.Range(0, Chains).Select(i => node.GetJobQueue<Ping>("a").EnqueueAsync(new(i))));

        for (int i = 0; i < Backups; i++)
        {
            int before = hops.Count;
            await Wait.UntilAsync(() => hops.Count > before + (4 * Chains));
            StoreSnapshot backup = await BackUpAsync(node, $"{i}");
            Assert.Equal(Chains, ArgumentsIn(backup, "a").Union(ArgumentsIn(backup, "c")).Count());
        }

        await host.StopAsync();
    }

    [Fact]
    public async Task StatesAreSavedInTurn_AndTheBackupHasNoLaterSaveWithoutTheEarlierOnes()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        string[] names = ["a0000", .. Enumerable.Range(0, IdleRecords).Select(static i => $"m{i:D4}"), "z0000"];
        await Task.WhenAll(names.Select(name => single.Node.OnStoreAsync(store => SaveAsync(store, name, 0))));
        int acknowledged = 0;
        using CancellationTokenSource stop = new();
        Task saving = single.Node.OnStoreAsync(SaveInTurnAsync);

        for (int i = 0; i < Backups; i++)
        {
            int before = Volatile.Read(ref acknowledged);
            StoreSnapshot backup = await BackUpAsync(single.Node, $"{i}");
            int first = NumberIn(backup, names[0]);
            Assert.InRange(NumberIn(backup, names[^1]), Math.Max(before, first - 1), first);
        }

        await stop.CancelAsync();
        await saving;

        async ValueTask<int> SaveInTurnAsync(ICoordinationStore store)
        {
            while (!stop.IsCancellationRequested)
            {
                await SaveAsync(store, names[0], acknowledged + 1).ConfigureAwait(false);
                await SaveAsync(store, names[^1], acknowledged + 1).ConfigureAwait(false);
                Interlocked.Increment(ref acknowledged);
            }

            return acknowledged;
        }
    }

    private static ValueTask<TransactionResult> SaveAsync(ICoordinationStore store, string name, int number)
    {
        StateRecord record = new() { Class = "counter.v1", Value = Encoding.UTF8.GetBytes($"{number, 100}") };
        return store.CommitAsync(Transaction.Of(Operation.Put(StateKeys.OfName(name), record.Encode())));
    }

    private static int NumberIn(StoreSnapshot backup, string name)
    {
        StoreKey key = StateKeys.OfName(name);
        StoreRecord record = backup.Records.Single(r => r.Key.SequenceEqual(key.Span));
        return int.Parse(StateRecord.Decode(record.Value.ToArray()).Value!.Value.Span, CultureInfo.InvariantCulture);
    }

    private static IEnumerable<string> ArgumentsIn(StoreSnapshot backup, string queue)
    {
        StoreKey jobs = new QueueKeys(queue).Jobs;
        return backup
            .Records.Where(record => record.Key.StartsWith(jobs.Span))
            .Select(static record => Encoding.UTF8.GetString(StoredJob.Decode("", record.Value).Arguments));
    }

    private static async Task<IHost> StartHostAsync(LocalQuorum quorum)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddPaxtor(options =>
        {
            options.Name = "app@127.0.0.1";
            options.Quorum.Add(quorum.Address);
            options.SessionWitness = false;
            options.Patient();
        });
        builder.Services.AddSingleton<Hops>();
        builder.Services.AddJobQueue<Ping, Bouncer>("a", static options => options.Workers = Chains);
        builder.Services.AddJobQueue<Pong, Bouncer>("c", static options => options.Workers = Chains);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private async Task<StoreSnapshot> BackUpAsync(PaxtorNode node, string name)
    {
        await node.BackupAsync(folder[name]).WaitAsync(Wait.Limit);
        return StoreSnapshotReader.Read(BackupFile.Read(folder[name]).State);
    }

    public sealed record Ping(int Chain);

    public sealed record Pong(int Chain);

    private sealed class Hops
    {
        private int count;

        public int Count => Volatile.Read(ref count);

        public void Add() => Interlocked.Increment(ref count);
    }

    private sealed class Bouncer(PaxtorNode node, Hops hops) : IJobHandler<Ping>, IJobHandler<Pong>
    {
        public Task RunAsync(Ping job, JobAttempt attempt, CancellationToken cancellationToken) =>
            HopAsync("c", new Pong(job.Chain), cancellationToken);

        public Task RunAsync(Pong job, JobAttempt attempt, CancellationToken cancellationToken) =>
            HopAsync("a", new Ping(job.Chain), cancellationToken);

        private async Task HopAsync<TJob>(string queue, TJob next, CancellationToken cancellationToken)
        {
            await node.GetJobQueue<TJob>(queue).EnqueueAsync(next, cancellationToken: cancellationToken);
            hops.Add();
        }
    }
}
