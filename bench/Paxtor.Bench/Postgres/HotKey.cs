using System.Data;
using Npgsql;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Postgres;

/// <summary>The pages that the server reads to acquire and release one lock.</summary>
/// <param name="Load">Who uses the lock.</param>
/// <param name="Usual">Pages per pair without an open transaction.</param>
/// <param name="Open">Pages per pair once an open transaction has kept many dead entries.</param>
internal sealed record HotKeyRow(string Load, double Usual, double Open)
{
    public static Column<HotKeyRow>[] Columns { get; } =
    [
        new("load", static r => r.Load),
        new("usual pages", static r => r.Usual, "N1"),
        new("beside the transaction", static r => r.Open, "N1"),
        new("ratio", static r => r.Open / r.Usual, "N2"),
    ];
}

/// <summary>Counts the pages per pair on one key, before and while another transaction stays open.</summary>
internal static class HotKey
{
    private const int DeadEntries = 2_000;
    private const int MeasuredPairs = 240;

    /// <summary>A server process publishes its counts with a call that comes a second after it last did.</summary>
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1.1);

    public static async IAsyncEnumerable<HotKeyRow> MeasureAsync()
    {
        yield return await MeasureAsync("one node", nodeCount: 1, callers: 1);
        yield return await MeasureAsync("three nodes in turn", nodeCount: 3, callers: 1);
        yield return await MeasureAsync("three nodes at once", nodeCount: 3, callers: 3);
        yield return await MeasureAsync("one node, shared", nodeCount: 1, callers: 1, LockMode.Shared);
        yield return await MeasureAsync("one node, semaphore", nodeCount: 1, callers: 1, LockMode.Semaphore(5));
    }

    private static async Task<HotKeyRow> MeasureAsync(string load, int nodeCount, int callers, LockMode mode = default)
    {
        await using Database database = await Database.StartAsync();
        PaxtorNode[] nodes = await Task.WhenAll(Enumerable.Range(0, nodeCount).Select(database.StartNodeAsync));
        try
        {
            await RunAsync(MeasuredPairs);
            double usual = await CountAsync();

            await using NpgsqlConnection connection = await database.ConnectAsync();
            await using NpgsqlTransaction open = await connection.BeginTransactionAsync(IsolationLevel.RepeatableRead);
            await using NpgsqlCommand takeSnapshot = new("SELECT 1", connection, open);
            await takeSnapshot.ExecuteNonQueryAsync();
            await RunAsync(DeadEntries);
            return new HotKeyRow(load, usual, await CountAsync());
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static n => n.DisposeAsync().AsTask()));
        }

        Task RunAsync(int pairs) =>
            Task.WhenAll(
                Enumerable
                    .Range(0, callers)
                    .Select(async caller =>
                    {
                        for (int i = caller; i < pairs; i += callers)
                            await (await nodes[i % nodeCount].Locks.AcquireAsync("hot", mode)).DisposeAsync();
                    })
            );

        async Task<double> CountAsync()
        {
            long before = await ReadPagesAsync();
            await RunAsync(MeasuredPairs - nodeCount);
            return (await ReadPagesAsync() - before) / (double)MeasuredPairs;
        }

        async Task<long> ReadPagesAsync()
        {
            await Task.Delay(PublishInterval);
            await RunAsync(nodeCount);
            return await database.CountPagesAsync();
        }
    }
}
