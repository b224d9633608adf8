using Npgsql;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Fixtures;

/// <summary>Runs an application on a new cluster, and keeps all that it leaves behind.</summary>
/// <remarks>A cluster without voters is on PostgreSQL, unless it is on etcd.</remarks>
internal sealed partial class ClusterWriter(
    Cli cli,
    string work,
    string fixtures,
    int voters,
    bool isOnEtcd,
    int firstPort,
    string? secret
)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly string data = Path.Combine(work, $"voters-{voters}");
    private readonly string target = Directory
        .CreateDirectory(Path.Combine(fixtures, Samples.FolderOf(voters, isOnEtcd)))
        .FullName;
    private readonly string[] quorum = [.. Enumerable.Range(1, voters).Select(i => $"n{i}@127.0.0.1:{firstPort + i}")];
    private readonly IReadOnlyList<LockKey> keys = Samples.KeysOf(voters);
    private int clients;

    /// <summary>Never disposed, and never collected.</summary>
    private static readonly List<object> Held = [];

    public async Task WriteAsync()
    {
        PaxtorNode[] nodes = await StartVotersAsync();
        if (voters > 1)
            await CommandAsync(["tokens", "raise", "--above", "5000000"]);
        PaxtorNode holder = await StartClientAsync("holder", static o => o.Processes.Add<Keeper>());
        PaxtorNode host = await StartClientAsync("host", Declare);
        Held.Add((nodes, holder));

        // Both the snapshot and the log get some of each kind, and the log changes and deletes what the snapshot has.
        await host.Names.Permanent.EnsureStartedAsync("removed", ProcessSpec.For<Greeter>("removed", 0));
        LockHandle released = await holder.Locks.AcquireAsync("released");
        await StoreAsync(holder, host, half: 0);
        await TakeSnapshotsAsync(nodes);
        await StoreAsync(holder, host, half: 1);
        await host.Names.RemoveAsync("removed");
        await released.DisposeAsync();

        await holder.Names.Temporary.WhereIsAsync("temporary", ProcessSpec.For<Keeper>());
        await holder.Names.Permanent.EnsureStartedAsync("claimed", ProcessSpec.For<Keeper>());
        await QueueAsync(holder);
        await StoreStatesAsync(host);
        if (voters > 1)
            await nodes[0]
                .Quorum.SetPolicyAsync(
                    new QuorumPolicy { ReadmitAfter = TimeSpan.FromHours(2), ReplaceAfter = TimeSpan.FromHours(3) }
                );
        else
            await WriteFencesAsync(host);
        await WriteKeyPageAsync(host);
        await FailReminderAsync(host);
        await RunJobsAsync(host);
        await ElectAsync(host);
        Held.Add(await StartClientAsync("tool", static o => o.TakesWork = false));
        if (voters > 1)
        {
            await FollowAsync();
            await CancelRunAsync(host);
        }
        if (voters == 1)
            await WriteOutboxAsync(host);
        await WriteBillingAsync(host);
        // The queue's signal lasts as long as the session of its last writer.
        await WriteQueuesAsync(holder);
        await host.DisposeAsync();

        if (voters == 1)
        {
            await Application.RunReportAsync(o => Configure(o, "reporter"), runs: 2, Limit);
            // As an application with a serializer of its own leaves it.
            await CommandAsync(["state", "import"], """{"key":"\"raw\"","class":"raw.v1","bytes":"AP8="}""");
            await File.WriteAllTextAsync(Path.Combine(target, "states.jsonl"), await CommandAsync(["state", "export"]));
            await CommandAsync(["backup", Path.Combine(target, "backup")]);
        }

        await WriteJobsAsync(holder);
        await WriteListingAsync(holder);
        await UntilAsync(async () =>
        {
            IReadOnlyList<PaxtorVoterStatus> all = await holder.GetVotersAsync();
            return all.All(v => v.AppliedIndex == all.Max(static other => other.LastIndex));
        });
        DataArchive.Pack(data, Path.Combine(target, DataArchive.FileName));
    }

    public static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using CancellationTokenSource limit = new(Limit);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(200));
        while (!await holds())
            await timer.WaitForNextTickAsync(limit.Token);
    }

    private static void Declare(PaxtorOptions options)
    {
        options.Processes.Add<Greeter>();
        options.Processes.Add<Cart>().Add<Ledger>(static o => o.StateStore = new PostgreSqlStateStore(Database));
        options.Processes.Add<Alarm>(static o => o.ReminderBackOff = TimeSpan.FromDays(1));
    }

    private static async Task TakeSnapshotsAsync(PaxtorNode[] nodes)
    {
        Array.ForEach(nodes, static node => SnapshotSwitch.Set(node, 1));
        await Application.NextTokenAsync(nodes[0]);
        await UntilAsync(async () => (await nodes[0].GetVotersAsync()).All(static v => v.SnapshotIndex > 0));
        Array.ForEach(nodes, static node => SnapshotSwitch.Set(node, 100_000));
    }

    /// <summary>Leaves an owner that has waited, a waiter, and owners in each mode.</summary>
    private static async Task QueueAsync(PaxtorNode holder)
    {
        LockHandle first = await Task.Run(() => holder.Locks.AcquireAsync("queue"));
        Held.Add(await holder.Locks.AcquireAsync("outer"));
        Task<LockHandle> second = holder.Locks.AcquireAsync("queue");
        Held.Add((second, holder.Locks.AcquireAsync("queue")));
        // Only a request that has waited for a second records its caller, and the time at which it gets the lock.
        await UntilAsync(async () =>
            await holder.Locks.GetQueueAsync("queue") is [_, _, var last]
            && DateTimeOffset.UtcNow - last.AskedAt > TimeSpan.FromSeconds(3)
        );
        await first.DisposeAsync();
        await second;
        Held.Add(await holder.Locks.AcquireAsync("shared", LockMode.Shared));
        Held.Add(await holder.Locks.AcquireAsync("semaphore", LockMode.Semaphore(5)));
        LockHandle upgraded = await holder.Locks.AcquireAsync("upgraded", LockMode.Upgradeable);
        await upgraded.UpgradeAsync();
        LockHandle upgrading = await Task.Run(() => holder.Locks.AcquireAsync("shared", LockMode.Upgradeable));
        Held.Add((upgraded, upgrading, upgrading.UpgradeAsync()));
        await UntilAsync(async () => (await holder.Locks.GetQueueAsync("shared")).Any(static e => e.IsUpgrading));
    }

    private async Task WriteListingAsync(PaxtorNode holder)
    {
        await File.WriteAllLinesAsync(Path.Combine(target, "listing.txt"), await Application.ListAsync(holder));
        long token = await Application.NextTokenAsync(holder);
        await File.WriteAllTextAsync(Path.Combine(target, "last-token"), $"{token}\n");
        // The release of the last lock is ordered before this read.
        await holder.Locks.GetQueueAsync("next token");
    }

    private async Task<PaxtorNode[]> StartVotersAsync()
    {
        if (voters == 1)
            return [await StartVoterAsync(1, quorum)];
        // The third voter is no founder, so its id comes from its key.
        PaxtorNode[] founders = await Task.WhenAll(StartVoterAsync(1, quorum[..2]), StartVoterAsync(2, quorum[..2]));
        PaxtorNode third = await StartVoterAsync(3, quorum);
        await UntilAsync(async () => (await founders[0].Quorum.GetAsync()).Willing.Count > 0);
        await founders[0].Quorum.SetVotersAsync(["n1", "n2", "n3"]);
        return [.. founders, third];
    }

    private Task<PaxtorNode> StartVoterAsync(int number, string[] founders)
    {
        PaxtorOptions options = new() { DataDirectory = Path.Combine(data, $"n{number}") };
        Configure(options, $"n{number}", number);
        options.Quorum.Clear();
        options.Quorum.Add(voters == 1 ? PaxtorOptions.SingleQuorum : string.Join(',', founders));
        options.Zone = $"zone-{number}";
        return PaxtorNode.StartAsync(options);
    }

    private Task<PaxtorNode> StartClientAsync(string name, Action<PaxtorOptions> declare)
    {
        PaxtorOptions options = new();
        Configure(options, name);
        declare(options);
        return PaxtorNode.StartAsync(options);
    }

    private void Configure(PaxtorOptions options, string name, int? number = null)
    {
        options.Name = $"{name}@127.0.0.1";
        options.Listen = $"127.0.0.1:{firstPort + (number ?? voters + ++clients)}";
        if (voters > 0)
            options.Quorum.Add(string.Join(',', quorum));
        else if (isOnEtcd)
            options.UseEtcd(EtcdProcess.Endpoint);
        else
            options.UsePostgreSql(Database);
        options.Locks = new LockServiceOptions { MaxKeyBytes = 3072 };
        options.Secret = secret;
        // The longest. The sessions must outlast the test that opens them.
        options.SessionTimeToLive = TimeSpan.FromHours(1);
        options.RequestTimeout = TimeSpan.FromSeconds(30);
        options.SessionWitness = false;
    }

    private async Task<string> CommandAsync(string[] words, string input = "")
    {
        string[] arguments = [.. words, "--quorum", string.Join(',', quorum)];
        if (isOnEtcd)
            arguments = [.. words, "--engine", "etcd", "--endpoints", EtcdProcess.Endpoint];
        else if (voters == 0)
            arguments = [.. words, "--engine", "postgres", "--connection-string", Database];
        if (secret is null)
            return await cli.RunAsync(arguments, input);
        string file = Path.Combine(work, "cluster-secret");
        await File.WriteAllTextAsync(file, secret);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return await cli.RunAsync([.. arguments, "--secret-file", file], input);
    }

    /// <summary>Stores every second lock and permanent name. The states are saved in both halves.</summary>
    private async Task StoreAsync(PaxtorNode? holder, PaxtorNode host, int half)
    {
        for (int i = half; i < keys.Count; i += 2)
        {
            if (holder is not null)
                Held.Add(await holder.Locks.AcquireAsync(keys[i]));
            if (i < Samples.NameKeys.Count)
                await host.Names.Permanent.EnsureStartedAsync(
                    keys[i],
                    ProcessSpec.For<Greeter>("hello", i),
                    new NameOptions
                    {
                        OnLost = i == 0 ? OnLost.FailFast : OnLost.Fence,
                        StartTimeout = TimeSpan.FromSeconds(60 + i),
                    }
                );
            await host.Names.Get<ICart>(keys[i]).SaveAsync(new Basket("apples", i));
            if (i < 2)
                await host.Names.Get<ICart>(keys[i]).RemindAsync();
        }
        ICart deleted = host.Names.Get<ICart>("deleted");
        await (half == 0 ? deleted.SaveAsync(new Basket("pears", 1)) : deleted.DeleteAsync());
        await host.Names.Get<ICart>("changed").SaveAsync(new Basket("plums", half));
    }

    /// <summary>Npgsql takes the user and the password from their variables by itself.</summary>
    private static string Database =>
        "Host=127.0.0.1;Port="
        + (Environment.GetEnvironmentVariable("PGPORT") ?? throw new InvalidOperationException("PGPORT is not set."));

    private async Task StoreStatesAsync(PaxtorNode host)
    {
        for (int i = 0; voters == 1 && i < keys.Count; i++)
            await host.Names.Get<ILedger>(keys[i]).SaveAsync(new Basket("coins", i));
    }

    private async Task WriteFencesAsync(PaxtorNode host)
    {
        await using LockHandle held = await host.Locks.AcquireAsync("file");
        await FencedFile.WriteAllTextAsync(Path.Combine(target, "fenced.txt"), "old\n", held);
        await using NpgsqlConnection connection = new(Database);
        await connection.OpenAsync();
        for (int i = 0; i < keys.Count; i++)
        {
            await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync();
            await transaction.GuardAsync(new LockFence(keys[i], 100 + i));
            await transaction.CommitAsync();
        }
    }
}
