using System.Text.Json;
using System.Threading.Channels;
using Npgsql;
using Paxtor.Bench.Queues;

namespace Paxtor.Bench.QueuePeers;

/// <summary>
/// The queue that a team would write itself. Each worker has a connection, and claims one row in a transaction that
/// stays open while the handler runs: two round trips and one durable commit per job. It counts no attempts.
/// </summary>
internal sealed class TableQueue(string connectionString) : IBenchQueue
{
    private const string Create =
        "CREATE TABLE jobs (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, argument text NOT NULL)";

    /// <summary>
    /// One round trip. A transaction that notifies holds a global lock while it commits, so with the NOTIFY inside it,
    /// concurrent inserts could not share a sync.
    /// </summary>
    private const string Insert = "BEGIN; INSERT INTO jobs (argument) VALUES (@argument); COMMIT; NOTIFY jobs";

    private const string Claim = """
        DELETE FROM jobs WHERE id = (SELECT id FROM jobs ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
          RETURNING argument
        """;

    private readonly NpgsqlDataSource source = NpgsqlDataSource.Create(connectionString);

    public static async Task<TableQueue> StartAsync(string connectionString, int workers)
    {
        TableQueue queue = new(connectionString);
        if (workers > 0)
        {
            await queue.StartWorkersAsync(workers);
        }
        else
        {
            await using NpgsqlCommand create = queue.source.CreateCommand(Create);
            await create.ExecuteNonQueryAsync();
        }

        return queue;
    }

    public async Task EnqueueAsync(BenchJob job)
    {
        await using NpgsqlCommand insert = source.CreateCommand(Insert);
        insert.Parameters.AddWithValue("argument", JsonSerializer.Serialize(job));
        await insert.ExecuteNonQueryAsync();
    }

    public Task<long> CountUnfinishedAsync() => Tables.CountRowsAsync(connectionString, "jobs");

    private async Task StartWorkersAsync(int workers)
    {
        // Each notification wakes one idle worker of each process.
        Channel<bool> wakeUps = Channel.CreateBounded<bool>(workers);
        NpgsqlConnection listener = await source.OpenConnectionAsync();
        listener.Notification += (_, _) => wakeUps.Writer.TryWrite(true);
        await using NpgsqlCommand listen = new("LISTEN jobs", listener);
        await listen.ExecuteNonQueryAsync();
        _ = RepeatAsync(() => listener.WaitAsync());
        for (int i = 0; i < workers; i++)
        {
            NpgsqlCommand claim = new(Claim, await source.OpenConnectionAsync());
            await claim.PrepareAsync();
            _ = RepeatAsync(() => RunOrWaitAsync(claim, wakeUps.Reader));
        }
    }

    private static async Task RunOrWaitAsync(NpgsqlCommand claim, ChannelReader<bool> wakeUps)
    {
        await using NpgsqlTransaction transaction = await claim.Connection!.BeginTransactionAsync();
        string? argument = (string?)await claim.ExecuteScalarAsync();
        if (argument is not null)
            await JobTally.RunAsync(JsonSerializer.Deserialize<BenchJob>(argument)!);
        await transaction.CommitAsync();
        if (argument is null)
            await wakeUps.ReadAsync();
    }

    private static async Task RepeatAsync(Func<Task> step)
    {
        try
        {
            while (true)
                await step();
        }
        catch (Exception e)
        {
            Console.Error.WriteLine($"A worker or the listener of the plain table failed: {e}");
        }
    }
}
