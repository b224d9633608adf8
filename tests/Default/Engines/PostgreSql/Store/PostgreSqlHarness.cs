using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Tests.Conformance;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>Two stores of a new cluster on a real server.</summary>
public sealed class PostgreSqlHarness : StoreHarness
{
    private static int clusters;

    private readonly TaskCompletionSource<Exception> failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PostgreSqlServer server;
    private readonly CuttingProxy? proxy;
    private readonly SerialLoop loop;
    private readonly EngineSettings settings;
    private PostgreSqlStore[] stores = [];
    private volatile bool isCut;

    private PostgreSqlHarness(PostgreSqlServer server, TimeSpan? refusedAfter)
    {
        this.server = server;
        int number = Interlocked.Increment(ref clusters);
        loop = new SerialLoop(TimeProvider.System, number, e => failure.TrySetResult(e));
        proxy = refusedAfter is null ? null : new CuttingProxy(server.Port, () => isCut);
        settings = EngineSettings.Read(
            new PostgreSqlEngineOptions
            {
                ConnectionString = PostgreSqlServer.ConnectionStringOf(proxy?.Port ?? server.Port),
            },
            $"conformance-{number}",
            refusedAfter ?? TestOptions.RequestTimeout
        );
    }

    internal override ICoordinationStore Store => stores[0];

    internal override ICoordinationStore Other => stores[1];

    public override Task<Exception> Failure => failure.Task;

    public override bool CanLoseQuorum => proxy is not null;

    /// <summary>The condition for the rows of this cluster.</summary>
    public string Rows => $"cluster = {settings.ClusterId}";

    /// <param name="server">The server.</param>
    /// <param name="refusedAfter">The request time-out of stores whose quorum a test takes away.</param>
    public static async ValueTask<StoreHarness> StartAsync(PostgreSqlServer server, TimeSpan? refusedAfter = null)
    {
        PostgreSqlHarness harness = new(server, refusedAfter);
        await harness.loop.RunOnLoopAsync(() =>
        {
            harness.stores = [harness.NewStore(), harness.NewStore()];
            return harness.UntilQuorumAsync(true);
        });
        return harness;
    }

    public override ValueTask SetQuorumAsync(bool hasQuorum)
    {
        isCut = !hasQuorum;
        return UntilQuorumAsync(hasQuorum);
    }

    public override async ValueTask CompactAsync(long revision)
    {
        // A watch that has caught up has polled since.
        WatchRecorder watch = new(Store, new WatchRequest(KeyRange.Prefix(default), revision));
        await watch.Await(1, Wait.Limit);
        watch.Handle.Dispose();
        await ExecuteAsync(
            $"""
            DELETE FROM paxtor.paxtor_changes WHERE {Rows} AND revision < {revision};
            UPDATE paxtor.paxtor_head SET compacted = {revision - 1}, writer = pg_current_xact_id()::xid WHERE {Rows}
            """
        );
    }

    /// <summary>Runs a statement as the administrator. Awaited on the loop.</summary>
    public async ValueTask<object?> ExecuteAsync(string sql)
    {
        LoopCompletion<Task<object?>> done = new(loop);
        _ = server
            .ExecuteAsync(sql)
            .ContinueWith(task => loop.Post(t => done.TrySetResult(t), task), TaskScheduler.Default);
        return await await done.Task;
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (PostgreSqlStore store in failure.Task.IsCompleted ? [] : stores)
            await loop.RunOnLoopAsync(store.DisposeAsync);
        loop.Dispose();
        proxy?.Dispose();
    }

    private PostgreSqlStore NewStore() => new(loop, settings, NullLogger.Instance);

    private async ValueTask UntilQuorumAsync(bool hasQuorum)
    {
        long began = loop.Time.GetTimestamp();
        LoopAutoResetEvent pause = new(loop);
        // Without a quorum, wait for the proxy to cut the connection of the batches, so that no request is sent.
        while (Array.Find(stores, s => s.HasQuorum != hasQuorum || s.Commits != hasQuorum) is { } other)
        {
            Assert.True(loop.Time.GetElapsedTime(began) < Wait.Limit, $"HasQuorum is not {hasQuorum}. {other.Problem}");
            await pause.WaitAsync(TimeSpan.FromMilliseconds(10));
        }
    }
}
