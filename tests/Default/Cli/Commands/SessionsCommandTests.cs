using System.Text.Json.Nodes;
using Npgsql;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Coordination;
using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>All leases and pauses here outlast the test, so only a command can have ended them.</summary>
[Trait("Run", "Full")]
public sealed class SessionsCommandTests
{
    private static readonly LockOptions Fenced = new() { OnLost = OnLost.Fence };

    /// <summary>The node releases a lock whose handle is garbage-collected.</summary>
    private readonly List<LockHandle> held = [];

    [Theory]
    [InlineData(EngineKind.Quorum, Traits = ["Run", "Full"])]
    [InlineData(EngineKind.Etcd, Traits = ["Run", "Full"])]
    [InlineData(EngineKind.Postgres)]
    public async Task End_RefusesALiveNode_AndFreesTheLockOfADeadOne(EngineKind kind)
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        await using PaxtorNode owner = await StartOwnerAsync(engine, "orders", "k");
        Assert.Matches(
            "watching for 1[3-5]m",
            (await ExpectAsync(engine, "end orders -y", 75, "its node is alive")).Errors
        );
        JsonNode listed = Assert.Single(await ListAsync(engine), static s => (string?)s["node"] == "orders@127.0.0.1");
        Assert.Equal(1, (int)listed["locks"]!);
        Assert.InRange((int)listed["secondsLeft"]!, 1500, 1900);

        await owner.KillAsync();
        await ExpectAsync(engine, "end orders -y --watch 2", 0, $"Ended the session {listed["session"]} of orders@");
        await using PaxtorNode next = await StartOwnerAsync(engine, "next", "k");
        if (kind != EngineKind.Quorum)
            return;
        Assert.Contains((await next.Admin.GetReportAsync(default)).Events, static e =>
            e.Text.Contains("ends the session", StringComparison.Ordinal)
        );
        await ExpectAsync(engine, "resume -y", 0, "not paused");
    }

    [Fact]
    public async Task List_MarksTheNodesThatTakeNoWork()
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(EngineKind.Quorum);
        await using PaxtorNode worker = await StartOwnerAsync(engine, "worker", "a");
        await using PaxtorNode web = await StartOwnerAsync(engine, "web", "b", takesWork: false);
        JsonNode marked = Assert.Single(await ListAsync(engine), static s => (bool)s["takesNoWork"]!);
        Assert.Equal(web.Name, (string?)marked["node"]);
        (_, string table, _) = await ChildProcess.RunAsync("Paxtor.Cli", ["sessions", .. engine.Arguments]);
        Assert.StartsWith(web.Name, Assert.Single(table.Split('\n'), static l => l.Contains("takes no work")));
    }

    [Fact]
    public async Task End_NeverGuesses_AndDoesNotWaitForAnOverdueLease()
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(EngineKind.Postgres);
        await using PaxtorNode dead = await StartOwnerAsync(engine, "orders", "k");
        await using PaxtorNode twin = await StartOwnerAsync(engine, "orders", "other", host: "localhost");
        await Task.WhenAll(dead.KillAsync(), twin.KillAsync());
        await SqlAsync(engine, "UPDATE paxtor.paxtor_leases SET ttl = 7210, renewed_at = now() - interval '1 day'");

        await ExpectAsync(engine, "end orders -y", 64, "several sessions");
        await ExpectAsync(engine, "end ordres -y", 66, "Did you mean 'orders'?");
        await ExpectAsync(engine, "end orders@localhost", 64, "Use --yes");
        await ExpectAsync(engine, "end orders@localhost -y --watch -1", 78, "--watch is -1");
        await ExpectAsync(engine, "--cluster staging resume -y", 64, "--cluster has no effect before 'resume'");
        JsonNode[] both = await ListAsync(engine);
        Assert.Equal(130, await AnswerAsync(engine, $"end {both[0]["session"]} --watch 0", "y"));
        Assert.Equal(0, await AnswerAsync(engine, $"end {both[0]["session"]} --watch 0", "end"));
        Assert.Equal("orders@localhost", (string?)Assert.Single(await ListAsync(engine))["node"]);
    }

    [Fact]
    public async Task End_WatchesADebuggedNodeBriefly_HoweverMuchTimeIsLeft()
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(EngineKind.Postgres);
        PaxtorOptions options = engine.ClientOptions("orders");
        options.SurvivePauses = true;
        await using PaxtorNode dead = await PaxtorNode.StartAsync(options);
        Assert.True((await dead.Locks.LockAsync("k", Fenced)).IsAcquired);
        await dead.KillAsync();
        await SqlAsync(engine, "UPDATE paxtor.paxtor_leases SET renewed_at = now() - interval '70 minutes'");

        await ExpectAsync(engine, "end orders -y", 0, "watching for 6.0s");
    }

    [Fact]
    public async Task Resume_OnPostgreSql_EndsThePauseOfOneCluster_WithTheGrantsOfTheScript()
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(EngineKind.Postgres);
        await SqlAsync(engine, $"CREATE ROLE shop LOGIN; {PostgreSqlEngineScript.Create("paxtor", "shop")}");
        await using PaxtorNode former = await StartOwnerAsync(engine, "former", "k");
        await former.KillAsync();
        await SqlAsync(
            engine,
            """
            UPDATE paxtor.paxtor_head SET started = now(), history = 'other';
            INSERT INTO paxtor.paxtor_leases VALUES (1, 0, 1, now(), 3600)
            """
        );
        await ExpectAsync(engine, "", 0, "No lock is granted");
        await using PaxtorNode waiter = await PaxtorNode.StartAsync(engine.ClientOptions("waiter"));

        string[] asShop = [.. engine.Arguments[..^1], $"{engine.Address};Username=shop"];
        await ExpectAsync(["resume", "-y", .. asShop], 0, "Resumed");
        await using LockHandle held = await waiter.Locks.AcquireAsync("k", Wait.Limit);
        await ExpectAsync(engine, "resume -y", 0, "not paused");
        // The TTL of the former node is forgotten, but not that of the running one.
        Assert.InRange((int)(await SqlAsync(engine, "SELECT longest_ttl FROM paxtor.paxtor_head"))!, 60, 100);
        Assert.Equal(1L, await SqlAsync(engine, "SELECT count(*) FROM paxtor.paxtor_leases WHERE id = 0"));
        Assert.True(held.IsHeld);
    }

    [Fact]
    public async Task Resume_OnEtcd_RaisesTheTokens_AndEndFindsALeaseWithoutItsRecord()
    {
        const long Floor = 1L << 50;
        await using AnyEngine engine = await AnyEngine.StartAsync(EngineKind.Etcd);
        await using PaxtorNode former = await StartOwnerAsync(engine, "former", "k");
        await former.KillAsync();
        await using PaxtorNode node = await PaxtorNode.StartAsync(engine.ClientOptions("node"));
        await node.OnStoreAsync(static store =>
            store.CommitAsync(Transaction.Of(new TokenKeys(0, null, null).SetFloor(Floor).Then))
        );
        await Wait.UntilAsync(() => node.Status.Problem?.Contains("was restored", StringComparison.Ordinal) == true);

        JsonNode orphan = Assert.Single(await ListAsync(engine), static s => s["node"] is null);
        await ExpectAsync(engine, $"end {orphan["session"]} -y --watch 1", 0, "Ended");
        await ExpectAsync(engine, "resume -y", 0, "Resumed");
        await using LockHandle held = await node.Locks.AcquireAsync("k", Wait.Limit);
        await ExpectAsync(engine, "resume -y", 0, "not paused");
        Assert.True(held is { Token: > Floor, IsHeld: true });
    }

    private async Task<PaxtorNode> StartOwnerAsync(
        AnyEngine engine,
        string name,
        string key,
        string host = "127.0.0.1",
        bool takesWork = true
    )
    {
        PaxtorOptions options = engine.ClientOptions(name);
        options.Name = $"{name}@{host}";
        options.TakesWork = takesWork;
        options.SessionTimeToLive = TimeSpan.FromMinutes(30);
        options.SessionRenewal = TimeSpan.FromSeconds(0.5);
        PaxtorNode node = await PaxtorNode.StartAsync(options);
        LockResult result = await node.Locks.LockAsync(key, Fenced).WaitAsync(Wait.Limit);
        Assert.True(result.IsAcquired);
        held.Add(result.Handle!);
        return node;
    }

    private static async Task<JsonNode[]> ListAsync(AnyEngine engine) =>
        [.. JsonNode.Parse((await ExpectAsync(engine, "--json", 0, "")).Output)!.AsArray().OfType<JsonNode>()];

    private static Task<(string Output, string Errors)> ExpectAsync(
        AnyEngine engine,
        string line,
        int exitCode,
        string says
    ) => ExpectAsync([.. line.Split(' ', StringSplitOptions.RemoveEmptyEntries), .. engine.Arguments], exitCode, says);

    private static async Task<(string Output, string Errors)> ExpectAsync(string[] words, int exitCode, string says)
    {
        (int code, string output, string errors) = await ChildProcess.RunAsync("Paxtor.Cli", ["sessions", .. words]);
        Assert.True(code == exitCode, $"{string.Join(' ', words)} exits with {code}: {output}{errors}");
        Assert.Contains(says, output + errors, StringComparison.Ordinal);
        return (output, errors);
    }

    /// <summary>Runs the command in a terminal, answers its prompt, and returns its exit code.</summary>
    private static async Task<int> AnswerAsync(AnyEngine engine, string line, string answer)
    {
        line =
            $"TERM=dumb '{AppContext.BaseDirectory}Paxtor.Cli' sessions {line} "
            + $"'{string.Join("' '", engine.Arguments)}'";
        await using ChildProcess terminal = ChildProcess.Start(Installed.Require("script"), "-qec", line, "/dev/null");
        await terminal.LineAsync(static l => l.Contains("second owner", StringComparison.Ordinal));
        await terminal.Input.WriteLineAsync(answer);
        return await terminal.ExitAsync();
    }

    private static async Task<object?> SqlAsync(AnyEngine engine, string sql)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(engine.Address);
        await using NpgsqlCommand command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
