using System.Diagnostics;
using Npgsql;
using Paxtor.JobQueues;

namespace Paxtor.PostgreSql;

/// <summary>Deletes old rows of queued jobs from a fence table, which would otherwise grow with each job.</summary>
/// <remarks>
/// It works in the background, on another connection. In the caller's transaction, the scan would delay the job and
/// could cause serialization failures, and the deleted rows would stay locked until the commit.
/// </remarks>
internal sealed class JobFenceExpiry(TimeProvider time)
{
    private const string KeyPrefix = $"(\"{JobFence.Kind}\", ";
    private const int RowsPerCommit = 10_000;

    /// <summary>The table has no index by age, so a statement may read all of it.</summary>
    private const int TimeoutSeconds = 600;

    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly Dictionary<(string Connection, string Table), long> startedAt = [];

    public static JobFenceExpiry Shared { get; } = new(TimeProvider.System);

    public static bool IsOfJob(string key) => key.StartsWith(KeyPrefix, StringComparison.Ordinal);

    /// <summary>Starts a deletion if one is due. The caller can use its connection again at once.</summary>
    public Task RunIfDueAsync(NpgsqlConnection caller, string table)
    {
        lock (startedAt)
        {
            (string, string) place = (caller.ConnectionString, table);
            if (startedAt.TryGetValue(place, out long last) && time.GetElapsedTime(last) < Interval)
                return Task.CompletedTask;
            startedAt[place] = time.GetTimestamp();
        }

        // Unlike the connection string, a clone has the password and the data source.
        NpgsqlConnection connection = (NpgsqlConnection)((ICloneable)caller).Clone();
        // It must join neither the caller's trace nor an ambient transaction.
        using (ExecutionContext.SuppressFlow())
            return Task.Run(() => RunAsync(connection, Statements.Quote(table)));
    }

    private static async Task RunAsync(NpgsqlConnection connection, string table)
    {
        await using (connection.ConfigureAwait(false))
        {
            try
            {
                await connection.OpenAsync().ConfigureAwait(false);
                bool hasMore = await MayDeleteAsync(connection, table).ConfigureAwait(false);
                while (hasMore)
                    hasMore = await DeleteAsync(connection, table).ConfigureAwait(false) == RowsPerCommit;
            }
            catch (Exception e) when (e is NpgsqlException or ObjectDisposedException)
            {
                // The rows do no harm until the next try. A guard has no logger.
                Trace.TraceWarning($"Paxtor could not delete old jobs' rows from {table}: {e.Message}");
            }
        }
    }

    private static async Task<bool> MayDeleteAsync(NpgsqlConnection connection, string table)
    {
        NpgsqlCommand command = new("SELECT has_table_privilege(to_regclass($1), 'DELETE')", connection)
        {
            Parameters = { new() { Value = table } },
        };
        await using (command.ConfigureAwait(false))
            return await command.ExecuteScalarAsync().ConfigureAwait(false) is true;
    }

    private static async Task<int> DeleteAsync(NpgsqlConnection connection, string table)
    {
        NpgsqlBatchCommand delete = new(
            $"""
            DELETE FROM {table} WHERE key = ANY(ARRAY(
              SELECT key FROM {table} WHERE key LIKE '{KeyPrefix}%' AND used < now() - interval '7 days'
                LIMIT {RowsPerCommit} FOR UPDATE SKIP LOCKED))
            """
        );
        // One round trip, so that a paused process keeps no row locked.
        NpgsqlBatch batch = new(connection)
        {
            BatchCommands = { new("BEGIN ISOLATION LEVEL READ COMMITTED"), delete, new("COMMIT") },
            Timeout = TimeoutSeconds,
        };
        await using (batch.ConfigureAwait(false))
            await batch.ExecuteNonQueryAsync().ConfigureAwait(false);
        return delete.RecordsAffected;
    }
}
