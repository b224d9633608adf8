using System.Globalization;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Cli.Tests.Processes;

/// <summary>
/// A cluster of the last release is upgraded one node at a time, while clients of that release take locks. Old and new
/// voters work side by side, and each voter can go back, also after the list of members has changed.
/// </summary>
[Trait("Run", "Long")]
public sealed class UpgradeTests
{
    /// <summary>The sessions of the workers, in seconds. They must outlast each election.</summary>
    private const double TimeToLive = 60;
    private const int SomeIncrements = 20;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NodesAreReplacedOneByOne_AndBack_NoClientNotices(bool hasSecret)
    {
        using TempFolder folder = new();
        string built = await OldRelease.BuildAsync();
        string old = Path.Combine(built, "Paxtor.Cli");
        string? secret = hasSecret ? folder["secret"] : null;
        if (secret is not null)
            Assert.Equal(0, (await ChildProcess.RunAsync(old, "secret", "new", secret)).Code);
        await using Cluster cluster = new(old, secret);
        await using Load load = new(cluster.Quorum, workers: 4, TimeToLive, arguments =>
            ChildProcess.Start(
                Path.Combine(built, "TestWorker"),
                secret is null ? ["lock", .. arguments] : ["lock", .. arguments, secret]
            )
        );
        await UpgradeAsync(cluster, load, old);
        foreach (string worker in load.Names)
        {
            // A worker ends when a request fails.
            await load.Tenures.NextGrantAsync(w => w == worker).WaitAsync(Wait.Limit);
            Assert.False(load.Tenures.WasToldOfLoss(worker));
        }

        Assert.Equal(0, load.Register.Refused);
        Assert.Empty(load.Register.Faults);
        Assert.Empty(load.Tenures.Faults);
    }

    /// <summary>The new node updates the routines under an old owner, and the old script then puts them back.</summary>
    [Fact]
    public async Task OnPostgreSql_OldAndNewNodesHandOver_WithTheRoutinesOfEach()
    {
        string old = Path.Combine(await OldRelease.BuildAsync(), "Paxtor.Cli");
        using PostgreSqlServer server = new();
        await using ChildProcess first = Lock();
        long token = await TokenAsync(first);
        await using PaxtorNode node = await PaxtorNode.StartAsync(
            new PaxtorOptions().Patient().UsePostgreSql(server.ConnectionString)
        );
        await using ChildProcess second = await HandOverAsync(first);
        await server.ExecuteAsync((await ChildProcess.RunAsync(old, "postgres", "script")).Output);
        await using ChildProcess third = await HandOverAsync(second);

        async Task<ChildProcess> HandOverAsync(ChildProcess owner)
        {
            Task<LockHandle> waiting = node.Locks.AcquireAsync("k", Wait.Limit);
            await UntilQueuedAsync(2);
            ChildProcess next = Lock();
            await UntilQueuedAsync(3);
            Assert.False(waiting.IsCompleted);
            owner.Input.Close();
            Assert.Equal(0, await owner.ExitAsync());
            LockHandle held = await waiting;
            await held.DisposeAsync();
            Assert.InRange(held.Token, token + 1, (token = await TokenAsync(next)) - 1);
            return next;
        }

        Task UntilQueuedAsync(long entries) =>
            Wait.UntilAsync(async () =>
                entries.Equals(
                    await server.ExecuteAsync("SELECT count(*) FROM paxtor.paxtor_kv WHERE key LIKE 'paxtor/locks/%'")
                )
            );

        ChildProcess Lock() =>
            ChildProcess.Start(
                old,
                [
                    "lock",
                    "k",
                    "--engine",
                    "postgres",
                    "--session-ttl",
                    "60",
                    "--",
                    "sh",
                    "-c",
                    "echo $PAXTOR_TOKEN; cat",
                ],
                start => start.Environment["PAXTOR_POSTGRES_CONNECTION_STRING"] = server.ConnectionString
            );

        static async Task<long> TokenAsync(ChildProcess owner) =>
            long.Parse(await owner.LineAsync(), CultureInfo.InvariantCulture);
    }

    private static async Task UpgradeAsync(Cluster cluster, Load load, string old)
    {
        await using PaxtorNode observer = await PaxtorNode.StartAsync(cluster.ClientOptions("observer"));
        await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
        await RestartAllAsync(Cluster.Program, leaderFirst: false);
        await RestartAllAsync(old, leaderFirst: true);

        // The command of each version changes the list of members under a leader of the other one.
        await RestartAllAsync(Cluster.Program, leaderFirst: false, beforeLast: () =>
            QuorumAsync(Cluster.Program, "set", "n1", "n2", "n3")
        );
        await QuorumAsync(old, "policy", "--readmit-after", "2h");

        await RestartAllAsync(old, leaderFirst: true);
        Assert.Equal(TimeSpan.FromHours(2), (await observer.Quorum.GetAsync()).Policy.ReadmitAfter);

        async Task RestartAllAsync(string program, bool leaderFirst, Func<Task>? beforeLast = null)
        {
            List<int> left = [.. Enumerable.Range(0, Cluster.Voters)];
            while (left.Count > 0)
            {
                int leader = await WaitForAllAsync(observer);
                if (left.Count == 1 && beforeLast is not null)
                    await beforeLast();
                int next = leaderFirst && left.Contains(leader) ? leader : left.OrderBy(i => i == leader).First();
                left.Remove(next);
                await cluster.StopAsync(next);
                cluster.Start(next, program);
                await load.Register.GrowsByAsync(SomeIncrements).WaitAsync(Wait.Limit);
            }

            await WaitForAllAsync(observer);
        }

        async Task QuorumAsync(string program, params string[] words)
        {
            string[] place = ["--data", cluster.DataOf(0), "--quorum", cluster.Quorum, .. cluster.SecretArguments];
            (int code, string output, string errors) = await ChildProcess.RunAsync(
                program,
                ["quorum", .. words, .. place]
            );
            Assert.True(code == 0, $"{code}: {output}{errors}");
        }
    }

    /// <summary>Waits until all voters work together, and have what was committed before.</summary>
    /// <returns>The leader.</returns>
    private static async Task<int> WaitForAllAsync(PaxtorNode observer)
    {
        long committed = 0;
        IReadOnlyList<PaxtorVoterStatus> voters = await Wait.ForAsync(
            () => observer.GetVotersAsync(),
            all =>
            {
                if (committed == 0)
                    committed = all.Max(static v => v.CommitIndex);
                return all.Count(v => v.HasQuorum && v.Problem is null && v.AppliedIndex >= committed) == Cluster.Voters
                    && all.Any(static v => v.Role == "leader");
            }
        );
        return Cluster.IndexOf(voters.First(static v => v.Role == "leader").Name);
    }
}
