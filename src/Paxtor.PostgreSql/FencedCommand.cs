using System.Data;
using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Runs a command that is conditional on <c>@token</c>, and finds out whether the token was refused.</summary>
/// <remarks>
/// A trial shows that: the command runs with the greatest token, and is rolled back. If it writes less with the owner's
/// token, a row has refused that. The writes are those that the server counts for each table, because the row count of
/// a command misses what CTEs, functions and triggers do.
/// </remarks>
internal sealed class FencedCommand
{
    /// <summary>Stands for the row count of the command among the counts of the tables.</summary>
    private const string RowCount = "";

    /// <summary>The writes of the transaction so far, also undone ones, without system and temporary tables.</summary>
    private const string CountWrites = """
        SELECT oid::regclass::text, n FROM pg_catalog.pg_class, LATERAL (SELECT
            pg_stat_get_xact_tuples_inserted(oid) + pg_stat_get_xact_tuples_updated(oid)
              + pg_stat_get_xact_tuples_deleted(oid) AS n) AS counted
          WHERE relkind = 'r' AND relpersistence <> 't' AND oid >= 16384 AND n > 0
        UNION ALL SELECT NULL, 0 WHERE NOT current_setting('track_counts')::bool
        """;

    private readonly NpgsqlCommand command;
    private readonly NpgsqlConnection connection;
    private readonly long token;
    private readonly bool isByKey;

    /// <summary>Undoes what a run does to the parameters.</summary>
    private readonly Action? resetParameters;

    /// <exception cref="ArgumentException">The command cannot be guarded.</exception>
    private FencedCommand(NpgsqlCommand command, GuardedSql sql, long token)
    {
        if (!sql.UsesToken)
            throw new ArgumentException(
                "The statement does not use @token, so a stale token would not be rejected. Inside a DO block, a "
                    + "string or a comment, @token is not a parameter. Write the statement as: "
                    + "UPDATE … SET …, token = @token WHERE … AND token <= @token",
                nameof(command)
            );
        if (sql.ControlsTransaction)
            throw EndsTransaction(command, null);
        this.command = command;
        this.token = token;
        connection = command.Connection
            ?? throw new InvalidOperationException("The command has no connection. Set its Connection.");
        isByKey = sql.IsByKey;
        if (!command.Parameters.Contains("token"))
            command.Parameters.Add(new NpgsqlParameter { ParameterName = "token" });
        command.Parameters["token"].Value = token;
        foreach (NpgsqlParameter parameter in command.Parameters)
        {
            object? value = parameter.Value;
            if (parameter.Direction == ParameterDirection.InputOutput)
                resetParameters += () => parameter.Value = value;
            if (value is not Stream stream)
                continue;
            long position = stream.Position;
            resetParameters += () => stream.Position = position;
        }
    }

    /// <returns>The row count of the command. Null if the token was refused.</returns>
    /// <exception cref="ArgumentException">The command cannot be guarded.</exception>
    public static async Task<int?> ExecuteAsync(
        NpgsqlCommand command,
        LockHandle held,
        CancellationToken cancellationToken
    )
    {
        await BufferStreamsAsync(command, cancellationToken).ConfigureAwait(false);
        string text = command.CommandText;
        GuardedSql sql = new(text);
        if (sql.FindCommitted() is not var (begin, body))
            return await new FencedCommand(command, sql, held.Token)
                .ExecuteAsync(cancellationToken)
                .ConfigureAwait(false);
        FencedCommand guarded = new(command, new GuardedSql(text[body]), held.Token);
        held.WarnOfGuardedWrite(
            "A statement of ExecuteNonQueryAsync(held) ends with COMMIT, which takes further round trips. Remove BEGIN "
                + "and COMMIT, since the statement is atomic without them, or guard a transaction with GuardAsync."
        );
        command.CommandText = text[body];
        try
        {
            return await guarded.ExecuteAndCommitAsync(text[begin], cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            command.CommandText = text;
        }
    }

    /// <summary>The command may run twice, and then reads its streams twice.</summary>
    private static async Task BufferStreamsAsync(NpgsqlCommand command, CancellationToken cancellationToken)
    {
        foreach (NpgsqlParameter parameter in command.Parameters)
        {
            if (parameter.Value is not Stream { CanSeek: false } stream)
                continue;
            MemoryStream copy = new();
            await stream.CopyToAsync(copy, cancellationToken).ConfigureAwait(false);
            copy.Position = 0;
            parameter.Value = copy;
        }
    }

    /// <summary>Sends the caller's BEGIN and COMMIT separately, so that the trial is never committed.</summary>
    private async Task<int?> ExecuteAndCommitAsync(string begin, CancellationToken cancellationToken)
    {
        int? rows = null;
        if (begin.Length > 0)
            await RunAsync(begin).ConfigureAwait(false);
        try
        {
            rows = await ExecuteAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (rows is null && begin.Length > 0 && connection.State == ConnectionState.Open)
                await RunAsync("ROLLBACK").ConfigureAwait(false);
        }

        if (rows is null)
            return null;
        using ReplicaWait replicas = new(connection);
        await RunAsync("COMMIT").ConfigureAwait(false);
        replicas.ThrowIfCancelled();
        return rows;
    }

    private async Task<int?> ExecuteAsync(CancellationToken cancellationToken)
    {
        using ReplicaWait replicas = new(connection);
        if (isByKey)
        {
            int changed = await ExecuteOnceAsync(cancellationToken).ConfigureAwait(false);
            replicas.ThrowIfCancelled();
            if (changed > 0)
                return changed;
        }

        int? rows = await ExecuteInSavepointAsync(cancellationToken).ConfigureAwait(false);
        replicas.ThrowIfCancelled();
        return rows;
    }

    private static ArgumentException EndsTransaction(NpgsqlCommand command, Exception? cause) =>
        new(
            "A guarded statement must not begin or end a transaction, because a rejected write could not be rolled "
                + "back. Remove the transaction control, or guard a transaction with GuardAsync: "
                + $"{command.CommandText}",
            nameof(command),
            cause
        );

    private async Task<int> ExecuteOnceAsync(CancellationToken cancellationToken)
    {
        string text = command.CommandText;
        // One command is one round trip and one transaction. A SELECT does not change its row count.
        command.CommandText = $"{text}\n;SELECT {ReplicaWait.ShowWarnings}";
        try
        {
            return await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            command.CommandText = text;
        }
    }

    private async Task<int?> ExecuteInSavepointAsync(CancellationToken cancellationToken)
    {
        NpgsqlTransaction? own = await TryBeginAsync(cancellationToken).ConfigureAwait(false);
        string? undo = null;
        try
        {
            // Npgsql begins with READ COMMITTED. A plain BEGIN has the isolation that the statement alone would have.
            await RunAsync(own is null ? "SAVEPOINT paxtor" : "ROLLBACK; BEGIN; SAVEPOINT paxtor")
                .ConfigureAwait(false);
            undo = "ROLLBACK TO SAVEPOINT paxtor; RELEASE SAVEPOINT paxtor";
            Dictionary<string, long> possible = await TryAsync(cancellationToken).ConfigureAwait(false);
            if (isByKey)
                return possible[RowCount] == 0 ? 0 : null;
            await RunAsync("ROLLBACK TO SAVEPOINT paxtor").ConfigureAwait(false);
            Dictionary<string, long> written = await MeasureAsync(token, cancellationToken).ConfigureAwait(false);
            if (possible.Any(p => written.GetValueOrDefault(p.Key) < p.Value))
                return null;
            undo = null;
            await RunAsync($"RELEASE SAVEPOINT paxtor; SELECT {ReplicaWait.ShowWarnings}").ConfigureAwait(false);
            if (own is not null)
                await own.CommitAsync(cancellationToken).ConfigureAwait(false);
            return (int)written[RowCount];
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InvalidTransactionTermination)
        {
            throw EndsTransaction(command, e);
        }
        finally
        {
            // Also after a cancellation. Otherwise the caller could commit the greatest token.
            command.Parameters["token"].Value = token;
            if (own is not null)
                await own.DisposeAsync().ConfigureAwait(false);
            else if (undo is not null && connection.State == ConnectionState.Open)
                await RunAsync(undo).ConfigureAwait(false);
        }
    }

    /// <returns>Null if the connection is in a transaction of the caller. Npgsql has no property that tells.</returns>
    private async Task<NpgsqlTransaction?> TryBeginAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException) when (connection.State == ConnectionState.Open)
        {
            return null;
        }
    }

    /// <summary>Runs the command with the greatest token that its column can hold.</summary>
    private async Task<Dictionary<string, long>> TryAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await MeasureAsync(long.MaxValue, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e)
            when (e.SqlState == PostgresErrorCodes.NumericValueOutOfRange && token < int.MaxValue)
        {
            await RunAsync("ROLLBACK TO SAVEPOINT paxtor").ConfigureAwait(false);
            return await MeasureAsync(int.MaxValue, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>The number of rows that the command writes with a token, by table.</returns>
    private async Task<Dictionary<string, long>> MeasureAsync(long value, CancellationToken cancellationToken)
    {
        resetParameters?.Invoke();
        command.Parameters["token"].Value = value;
        Dictionary<string, long> before = await CountWritesAsync(cancellationToken).ConfigureAwait(false);
        int rows = await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        Dictionary<string, long> after = await CountWritesAsync(cancellationToken).ConfigureAwait(false);
        after[RowCount] = rows;
        return after.ToDictionary(static a => a.Key, a => a.Value - before.GetValueOrDefault(a.Key), after.Comparer);
    }

    private async Task<Dictionary<string, long>> CountWritesAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, long> counts = new(StringComparer.Ordinal);
        if (isByKey)
            return counts;
        NpgsqlCommand count = new(CountWrites, connection);
        await using (count.ConfigureAwait(false))
        {
            NpgsqlDataReader reader = await count.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
            await using (reader.ConfigureAwait(false))
            {
                while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
                {
                    string table =
                        reader.GetValue(0) as string
                        ?? throw new InvalidOperationException(
                            "PostgreSQL has track_counts = off, so a rejection of this statement would go "
                                + "undetected. Turn it on, or guard a transaction with GuardAsync."
                        );
                    counts[table] = reader.GetInt64(1);
                }
            }
        }

        return counts;
    }

    private Task RunAsync(string sql) => Statements.RunAsync(connection, sql);
}
