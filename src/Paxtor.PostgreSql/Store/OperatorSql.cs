using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Paxtor.Store;

namespace Paxtor.PostgreSql;

/// <summary>The statements that only the command runs, each on a connection of its own. Not on the loop.</summary>
internal sealed class OperatorSql(EngineSettings settings)
{
    private readonly string schema = Statements.Quote(settings.Schema);
    private readonly string cluster = FormattableString.Invariant($"{settings.ClusterId}");

    /// <summary>Reads the time that each lease has left by the server's clock; negative if overdue.</summary>
    public Task<Dictionary<long, TimeSpan>> ReadTimeLeftAsync() =>
        RunAsync(
            $"""
            SELECT id, (1000 * (ttl + extract(epoch FROM renewed_at - clock_timestamp())))::bigint
            FROM {schema}.paxtor_leases WHERE cluster = {cluster}
            """
        );

    /// <summary>Ends the pause, forgets the TTLs of past sessions, and returns whether there was a pause.</summary>
    /// <remarks>A head that another transaction wrote stays as it is, so that it still counts as restored.</remarks>
    public async Task<bool> ResumeAsync()
    {
        string sql = $"""
            BEGIN ISOLATION LEVEL READ COMMITTED;
            DO $$ BEGIN PERFORM {schema}.paxtor_lock({cluster}); END $$;
            DELETE FROM {schema}.paxtor_leases WHERE cluster = {cluster} AND id = 0 RETURNING id, ttl * 1000::bigint;
            UPDATE {schema}.paxtor_head h SET writer = pg_current_xact_id()::xid, longest_ttl = (
                SELECT coalesce(max(ttl), 0) FROM {schema}.paxtor_leases
                WHERE cluster = h.cluster AND ttl <= h.longest_ttl)
              WHERE cluster = {cluster} AND writer = xmin;
            COMMIT
            """;
        return (await RunAsync(sql).ConfigureAwait(false)).Count > 0;
    }

    /// <summary>Runs statements, and returns their rows, which are leases with milliseconds.</summary>
    /// <exception cref="PaxtorException">The server cannot be used, or denies them.</exception>
    public async Task<Dictionary<long, TimeSpan>> RunAsync(string sql, string? ifDenied = null)
    {
        try
        {
            using PrimaryConnector connector = new(settings, TimeProvider.System, NullLogger.Instance);
            using NpgsqlConnection connection = await PrimaryConnector
                .OnThreadAsync(connector.Open)
                .ConfigureAwait(false);
            using NpgsqlCommand command = connection.Command(connection.CommandTimeout, sql);
            using NpgsqlDataReader rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
            Dictionary<long, TimeSpan> read = [];
            while (await rows.ReadAsync().ConfigureAwait(false))
                read[rows.GetInt64(0)] = TimeSpan.FromMilliseconds(rows.GetInt64(1));
            await rows.CloseAsync().ConfigureAwait(false);
            return read;
        }
        catch (Exception e) when (e is not PaxtorException)
        {
            if (ifDenied is not null && e is PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege })
                throw new AccessDeniedException($"{e.Message}. {ifDenied}");
            throw StoreErrors.ToPublic(CallFailure.Of(e, settings).ToException(mayHaveRun: false));
        }
    }
}
