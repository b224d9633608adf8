using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>
/// The table that has the greatest token of each lock. A transaction raises it first, and keeps the row locked until it
/// ends. So the transactions of two owners of one lock never run side by side.
/// </summary>
internal sealed class FenceTable
{
    public const string DefaultName = "paxtor_fences";

    private const string Savepoint = "paxtor";

    private readonly string name;
    private readonly string create;
    private readonly string raise;

    public FenceTable(string name)
    {
        this.name = name;
        string quoted = Statements.Quote(name);
        create = $"""
            CREATE TABLE IF NOT EXISTS {quoted} (
              key text COLLATE "C" PRIMARY KEY,
              token bigint NOT NULL,
              used timestamptz NOT NULL
            )
            """;
        raise = $"""
            INSERT INTO {quoted} AS f (key, token, used) SELECT k, $2, now() FROM unnest($1) AS k ORDER BY k
              ON CONFLICT (key) DO UPDATE SET token = excluded.token, used = excluded.used
              WHERE f.token <= excluded.token
            """;
    }

    /// <summary>Raises the tokens of locks in a transaction. Creates the table if there is none.</summary>
    /// <returns>False when a greater token was there.</returns>
    /// <exception cref="InvalidOperationException">There is no table, and the user cannot create it.</exception>
    public async Task<bool> RaiseAsync(
        NpgsqlTransaction transaction,
        IEnumerable<LockKey> keys,
        long token,
        CancellationToken cancellationToken
    )
    {
        string[] names = [.. keys.Select(static k => k.ToString())];
        object[] parameters = [names, token];
        if (transaction.Connection is not null && names.Any(JobFenceExpiry.IsOfJob))
            _ = JobFenceExpiry.Shared.RunIfDueAsync(transaction.Connection, name);
        try
        {
            return await RunAsync(transaction, raise, parameters, cancellationToken).ConfigureAwait(false)
                == names.Length;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UndefinedTable)
        {
            await transaction.RollbackAsync(Savepoint, cancellationToken).ConfigureAwait(false);
            await CreateAsync(transaction, cancellationToken).ConfigureAwait(false);
            return await RunAsync(transaction, raise, parameters, cancellationToken).ConfigureAwait(false)
                == names.Length;
        }
    }

    private async Task CreateAsync(NpgsqlTransaction transaction, CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(transaction, create, [], cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e)
            when (e.SqlState
                    is PostgresErrorCodes.UniqueViolation
                        or PostgresErrorCodes.DuplicateTable
                        or PostgresErrorCodes.DuplicateObject
            )
        {
            // Another transaction has created it at the same time, and has committed.
            await transaction.RollbackAsync(Savepoint, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            throw new InvalidOperationException(
                $"The table {name} does not exist, and this user cannot create it: {e.MessageText}. Create it as another user, and grant SELECT, INSERT and UPDATE:\n{create};",
                e
            );
        }
    }

    /// <summary>
    /// Runs a statement after a savepoint, in one round trip. So a missing table does not end the transaction.
    /// </summary>
    /// <returns>The number of rows that it has changed.</returns>
    private static async Task<int> RunAsync(
        NpgsqlTransaction transaction,
        string statement,
        object[] parameters,
        CancellationToken cancellationToken
    )
    {
        NpgsqlBatchCommand command = new(statement);
        foreach (object parameter in parameters)
            command.Parameters.Add(new NpgsqlParameter { Value = parameter });
        NpgsqlBatch batch = new(transaction.Connection, transaction)
        {
            BatchCommands = { new($"SAVEPOINT {Savepoint}"), command, new($"RELEASE SAVEPOINT {Savepoint}") },
        };
        await using (batch.ConfigureAwait(false))
            await batch.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        return command.RecordsAffected;
    }
}
