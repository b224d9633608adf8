using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>
/// A batch is visible in the database before it is durable, and no node may show it until then. A missing synchronous
/// standby holds that moment.
/// </summary>
[Trait("Run", "Full")]
public sealed class DurabilityTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>, IAsyncDisposable
{
    private static readonly byte[] Key = "k"u8.ToArray();
    private static readonly byte[] Entry = "paxtor/locks/q0123456789abcdef"u8.ToArray();
    private readonly string schema = EngineServer.NewName("s");
    private readonly List<StoreRoutines> opened = [];
    private readonly List<Task> calls = [];

    public static MatrixTheoryData<string, bool, bool> Looks => new(["read", "poll"], [false, true], [false, true]);

    /// <summary>A batch that reads, one that changes nothing, and one that writes.</summary>
    public static MatrixTheoryData<int, bool> NextBatches =>
        new([(int)StepKind.GetKey, (int)StepKind.DeleteKey, (int)StepKind.Put], [false, true]);

    private EngineSettings Settings =>
        EngineSettings.Read(
            new PostgreSqlEngineOptions { ConnectionString = server.ConnectionString, Schema = schema },
            "c",
            Wait.Limit
        );

    public async ValueTask DisposeAsync()
    {
        await FlushAsync();
        opened.ForEach(static routines => routines.Dispose());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Writers_WaitForTheFlush_ButNotForEachOther(bool isBorrowed)
    {
        StoreRoutines[] writers = [Open(isBorrowed), Open(isBorrowed), Open(isBorrowed)];
        await server.LoseStandbyAsync();
        foreach (StoreRoutines writer in writers)
            await WaitsAsync(() => Put(writer));
        Assert.Equal(3L, await server.ExecuteAsync($"SELECT max(version) FROM {schema}.paxtor_kv WHERE key = 'k'"));
        await FlushAsync();
        await Task.WhenAll(calls);
        Assert.Equal(0L, await server.ExecuteAsync($"SELECT count(*) FROM {schema}.paxtor_changes WHERE topics = 0"));
    }

    [Theory]
    [MemberData(nameof(Looks))]
    public async Task Readers_WaitForTheFlush(string how, bool isBorrowed, bool hasWriterDied)
    {
        (StoreRoutines writer, StoreRoutines reader) = (Open(), Open(isBorrowed));
        if (hasWriterDied)
            await PutAndDieAsync(writer);
        await server.LoseStandbyAsync();
        if (!hasWriterDied)
            await WaitsAsync(() => Put(writer));
        await WaitsAsync(() => Assert.True(Sees(reader, how)));
        await FlushAsync();
        await Task.WhenAll(calls);
    }

    [Theory]
    [InlineData("read")]
    [InlineData("poll")]
    public async Task UserThatMayOnlyRead_WaitsToo_ButNotForWhatIsDurable(string how)
    {
        StoreRoutines writer = Open();
        await server.ExecuteAsync($"CREATE ROLE {schema} LOGIN IN ROLE pg_read_all_data");
        StoreRoutines reader = Open(user: schema);
        Put(writer);
        await server.LoseStandbyAsync();
        Assert.True(Sees(reader, how));
        await WaitsAsync(() => Put(writer));
        await WaitsAsync(() => Assert.True(Sees(reader, how)));
        await FlushAsync();
        await Task.WhenAll(calls);
    }

    [Theory]
    [InlineData("read")]
    [InlineData("poll")]
    public async Task Release_IsAnsweredBeforeItsFlush_ButShownOnlyAfterIt(string how)
    {
        (StoreRoutines writer, StoreRoutines reader) = (Open(), Open());
        Put(writer);
        Enter(writer, Entry);
        await server.LoseStandbyAsync();
        Assert.NotNull(Release(writer).DeferredRevision);
        await WaitsAsync(() => Assert.True(Sees(reader, how)));
        await FlushAsync();
        await Task.WhenAll(calls);
    }

    [Fact]
    public async Task ReleaseWithAWaiter_WaitsForItsFlush()
    {
        StoreRoutines writer = Open();
        Enter(writer, Entry);
        Enter(writer, [.. Entry[..^1], 0]);
        await server.LoseStandbyAsync();
        await WaitsAsync(() => Assert.Null(Release(writer).DeferredRevision));
        await FlushAsync();
        await Task.WhenAll(calls);
    }

    [Theory]
    [MemberData(nameof(NextBatches))]
    public async Task BatchAfterARelease_FlushesIt_WhileReadersWait(int step, bool isAlone)
    {
        (StoreRoutines writer, StoreRoutines reader) = (Open(), Open());
        long known = Enter(writer, Entry);
        await server.LoseStandbyAsync();
        long deferred = Release(writer).DeferredRevision!.Value;
        string rows = $"SELECT count(*) FROM {schema}.paxtor_changes WHERE topics = 0";

        await WaitsAsync(() => Flush(writer, deferred, (StepKind)step, isAlone ? known : 0));
        Assert.True(
            await server.ExecuteAsync($"{rows} AND revision = {deferred}") is 1L,
            "A release counted as flushed before it was durable."
        );
        await WaitsAsync(() => Sees(reader, "poll"));
        await FlushAsync();
        await Task.WhenAll(calls);
        Assert.Equal(0L, await server.ExecuteAsync(rows));
    }

    [Theory]
    [MemberData(nameof(NextBatches))]
    public async Task BatchAfterARelease_Fails_IfItsRevisionWentToAnother(int step, bool isAlone)
    {
        StoreRoutines writer = Open();
        long known = Enter(writer, Entry);
        long deferred = Release(writer).DeferredRevision!.Value;
        // As after a crash that has lost the release, and from which the server has recovered by itself.
        await server.ExecuteAsync($"UPDATE {schema}.paxtor_changes SET events = '{{other}}' WHERE topics = 0");

        PostgresException error = Assert.Throws<PostgresException>(() =>
            Flush(writer, deferred, (StepKind)step, isAlone ? known : 0)
        );
        Assert.Equal(FailureKind.Unknown, CallFailure.Of(error, Settings).Kind);
    }

    [Fact]
    public async Task WriteThatChangesNothing_WaitsForTheStandby()
    {
        StoreRoutines writer = Open();
        await server.LoseStandbyAsync();
        await WaitsAsync(() => Commit(writer, static b => b.Add(StepKind.DeleteKey, key: Key)));
    }

    [Fact]
    public async Task RevokedLease_IsVisibleOnlyWhenDurable()
    {
        StoreRoutines writer = Open();
        Commit(writer, static b => b.Add(StepKind.Grant, jump: 60, arg: 7));
        Commit(writer, static b => b.Add(StepKind.Put, arg: 7, key: Key, value: Key));
        await server.LoseStandbyAsync();
        await WaitsAsync(() => Commit(writer, static b => b.Add(StepKind.Revoke, arg: 7)));
        Assert.True(
            await server.ExecuteAsync($"SELECT ttl FROM {schema}.paxtor_leases") is 60,
            "The end of a lease was shown before it was durable."
        );
    }

    [Fact]
    public async Task ErrorAfterTheFirstCommit_IsNoRefusal()
    {
        Open();
        await server.ExecuteAsync($"CREATE ROLE {schema} LOGIN");
        await server.ExecuteAsync(PostgreSqlEngineScript.Create(schema, user: schema));
        await server.ExecuteAsync($"REVOKE DELETE ON {schema}.paxtor_changes FROM {schema}");
        StoreRoutines writer = Open(user: schema);
        CallFailure failure = CallFailure.Of(Assert.Throws<PostgresException>(() => Put(writer)), Settings);
        Assert.True(Sees(writer, "read"));
        Assert.True(failure.Kind == FailureKind.Unknown, "The write was refused, but has happened.");
    }

    [Fact]
    public async Task PollWhoseClientStalls_BlocksNoWriter()
    {
        await PutAndDieAsync(Open());
        using NpgsqlConnection stalled = Connect();
        stalled.Run(0, $"BEGIN; SELECT FROM {schema}.paxtor_poll({Settings.ClusterId}, 0, 0, 7, false)");
        Assert.NotNull(
            await server.ExecuteAsync($"SELECT 1 FROM {schema}.paxtor_changes WHERE topics = 0 FOR UPDATE NOWAIT")
        );
    }

    [Fact]
    public async Task ReadBehindARewrite_SeesAllRows()
    {
        StoreRoutines routines = Open();
        Put(routines);
        using NpgsqlConnection rewriter = Connect();
        rewriter.Run(0, $"BEGIN; ALTER TABLE {schema}.paxtor_kv ALTER version TYPE bigint USING version + 0");
        await WaitsAsync(() => Assert.True(Sees(routines, "read"), "A key was hidden by a rewrite."));
        rewriter.Run(0, "COMMIT");
        await Task.WhenAll(calls);
    }

    [Fact]
    public void OpenTransaction_DoesNotMakeAPollReadTheOldHeads()
    {
        StoreRoutines writer = Open();
        using NpgsqlConnection report = Connect(),
            reader = Connect();
        report.Run(0, "BEGIN; SELECT pg_current_xact_id()");
        for (int i = 0; i < 1_000; i++)
            Put(writer);
        reader.Run(0, $"BEGIN; SELECT FROM {schema}.paxtor_poll({Settings.ClusterId}, 0, 0, 0, false)");
        Assert.Equal(1L, reader.Run(0, $"SELECT pg_stat_get_xact_blocks_fetched('{schema}.paxtor_head'::regclass)"));
    }

    private static Batch Commit(StoreRoutines routines, Action<Batch> add, long known = 0)
    {
        Batch batch = new();
        add(batch);
        batch.JumpHere(batch.Add(StepKind.End));
        routines.Commit(batch, known);
        return batch;
    }

    /// <summary>Puts an entry into a lock's queue, and returns the revision.</summary>
    private static long Enter(StoreRoutines routines, byte[] entry) =>
        Commit(routines, b => b.Add(StepKind.Put, (int)KeyGroups.Locks, key: entry, value: Key)).Numbers[1];

    private static Batch Release(StoreRoutines routines) => Commit(routines, static b =>
        {
            b.MayDeferFlush = true;
            b.Add(StepKind.DeleteKey, (int)b.RecordChange(new(Entry), mayUnblockWaiter: true), key: Entry);
        });

    private static void Flush(StoreRoutines routines, long deferred, StepKind step, long known) =>
        Commit(
            routines,
            b =>
            {
                b.FlushedRevision = deferred;
                b.Add(StepKind.End, jump: 2, key: Entry);
                b.Add(step, key: Key, value: Key);
            },
            known
        );

    private static void Put(StoreRoutines routines) =>
        Commit(routines, static b => b.Add(StepKind.Put, (int)KeyGroups.Claims, key: Key, value: Key));

    private static bool Sees(StoreRoutines routines, string how)
    {
        try
        {
            return how == "read"
                ? Commit(routines, static b => b.Add(StepKind.GetKey, key: Key)).Found[0] is not null
                : routines.Poll(0, KeyGroups.All, withLeases: false, known: 0).Changes.Count > 0;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.LockNotAvailable)
        {
            // The routines wait for a second at a time, and nodes then ask again.
            return Sees(routines, how);
        }
    }

    /// <summary>Leaves what a writer does that is killed between its two commits.</summary>
    private Task<object?> PutAndDieAsync(StoreRoutines writer)
    {
        Put(writer);
        return server.ExecuteAsync(
            $"INSERT INTO {schema}.paxtor_changes SELECT ~cluster, revision, 0, '{{}}' FROM {schema}.paxtor_head"
        );
    }

    private NpgsqlConnection Connect(bool isBorrowed = false, string user = "postgres")
    {
        NpgsqlConnection connection = new(
            $"{PostgreSqlServer.ConnectionStringOf(server.Port, user)};Pooling={isBorrowed};Application Name={schema};"
                + "Options=-c synchronous_commit=off -c default_transaction_isolation=serializable"
        );
        connection.Open();
        return connection;
    }

    /// <summary>On a borrowed connection, as through PgBouncer, each transaction must override the settings.</summary>
    private StoreRoutines Open(bool isBorrowed = false, string user = "postgres")
    {
        opened.Add(new StoreRoutines(Settings, Connect(isBorrowed, user), NullLogger.Instance));
        opened[^1].Open(known: 0);
        return opened[^1];
    }

    private async Task WaitsAsync(Action call)
    {
        Task running = Task.Factory.StartNew(call, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        calls.Add(running);
        string allWait = $"""
            SELECT count(*) = {calls.Count} FROM pg_stat_activity
            WHERE application_name = '{schema}' AND wait_event IN ('SyncRep', 'transactionid', 'relation')
            """;
        await Wait.UntilAsync(async () => running.IsCompleted || await server.ExecuteAsync(allWait) is true);
        Assert.False(running.IsCompleted, running.Exception?.Message ?? "A write was shown before it was durable.");
    }

    private async Task FlushAsync()
    {
        await server.SetAsync("synchronous_standby_names", "");
        await Task.WhenAll(calls).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
