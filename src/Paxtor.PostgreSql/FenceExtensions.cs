using System.Data.Common;
using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Extension methods that reject PostgreSQL writes from a former lock owner.</summary>
public static class FenceExtensions
{
    /// <summary>
    /// Guards all subsequent reads and writes of a transaction with a lock's fencing token. Call it first in each
    /// transaction, before any read.
    /// </summary>
    /// <param name="transaction">
    /// The Npgsql transaction. With Entity Framework Core, it is <c>transaction.GetDbTransaction()</c>.
    /// </param>
    /// <param name="held">The lock that guards the data. It must be exclusive.</param>
    /// <param name="table">
    /// The table that stores the tokens, optionally schema-qualified. The default is <c>paxtor_fences</c>. Do not share
    /// it between clusters.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <remarks>
    /// <para>The next owner's guard waits for this transaction, and from then on all earlier owners are rejected. Set
    /// <c>idle_in_transaction_session_timeout</c>, or a paused owner blocks the next one. Under <c>REPEATABLE READ</c>
    /// or <c>SERIALIZABLE</c>, the next owner may have to retry on error 40001.</para>
    /// <para>If the user has the privilege, the first call creates the table in the caller's transaction. Other callers
    /// wait until that completes, so prefer to create it in a migration. An unqualified name is resolved by
    /// <c>search_path</c>, which must lead all users to the same table. You can delete rows whose <c>used</c> is older
    /// than any possible pause.</para>
    /// <para>The commit is up to the caller. If it is cancelled while it waits for a synchronous replica, PostgreSQL
    /// reports success with only a warning (<c>NpgsqlConnection.Notice</c>), and a failover can undo the transaction
    /// together with its token.</para>
    /// <para>With EF Core's <c>EnableRetryOnFailure</c>, run the transaction in an execution strategy. That retries the
    /// whole function, so if it tracks entities, start it with <c>ChangeTracker.Clear()</c> and reload them.</para>
    /// </remarks>
    /// <exception cref="StaleTokenException">
    /// A later owner has acquired the lock. The transaction can only be rolled back.
    /// </exception>
    /// <exception cref="LockLostException">The lock is no longer held. Nothing was sent.</exception>
    /// <exception cref="InvalidOperationException">The table does not exist, and the user cannot create it.</exception>
    /// <exception cref="ArgumentException">
    /// A key does not fit the table's index, which takes 2,692 bytes of text unless they compress, or the database's
    /// encoding. The transaction can only be rolled back.
    /// </exception>
    public static Task GuardAsync(
        this DbTransaction transaction,
        LockHandle held,
        string table = FenceTable.DefaultName,
        CancellationToken cancellationToken = default
    )
    {
        Check(held);
        return GuardAsync(transaction, held.Keys, held.Token, table, cancellationToken);
    }

    /// <summary>Guards a transaction with the fence of a remote owner, a virtual actor, a singleton or a job.</summary>
    /// <param name="transaction">The Npgsql transaction.</param>
    /// <param name="fence">The owner's key and fencing token.</param>
    /// <param name="table">The table that stores the tokens. The default is <c>paxtor_fences</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StaleTokenException">
    /// A later owner has acquired the lock. The transaction can only be rolled back.
    /// </exception>
    /// <exception cref="InvalidOperationException">The table does not exist, and the user cannot create it.</exception>
    /// <exception cref="ArgumentException">
    /// A key does not fit the table's index, which takes 2,692 bytes of text unless they compress, or the database's
    /// encoding. The transaction can only be rolled back.
    /// </exception>
    /// <remarks>
    /// <para>For an actor or singleton, pass <c>new LockFence(tenure.Key, tenure.Token)</c>. For details, see
    /// <see cref="GuardAsync(DbTransaction, LockHandle, string, CancellationToken)"/>.</para>
    /// <para>For a queued job, pass <c>attempt.Fence</c>. Each job id gets a row, which rejects stale attempts for at
    /// least 7 days after its last use. If the user has the DELETE privilege, one such call per hour starts to delete
    /// older rows of jobs, in the background and on another connection of the same pool.</para>
    /// </remarks>
    public static Task GuardAsync(
        this DbTransaction transaction,
        LockFence fence,
        string table = FenceTable.DefaultName,
        CancellationToken cancellationToken = default
    ) => GuardAsync(transaction, fence.Keys, fence.Token, table, cancellationToken);

    private static async Task GuardAsync(
        DbTransaction transaction,
        IReadOnlyList<LockKey> keys,
        long token,
        string table,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(transaction);
        ArgumentException.ThrowIfNullOrWhiteSpace(table);
        TableText.ThrowIfInvalid(table, nameof(table));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(token);
        if (transaction is not NpgsqlTransaction ours)
            throw new ArgumentException($"{transaction.GetType()} is not an Npgsql transaction.", nameof(transaction));
        try
        {
            if (await new FenceTable(table).RaiseAsync(ours, keys, token, cancellationToken).ConfigureAwait(false))
                return;
        }
        catch (PostgresException e)
            when (TableText.ExplainRefusal(e, table, keys.Select(static k => k.ToString())) is { } refusal)
        {
            throw new ArgumentException(refusal, e);
        }

        await AbortAsync(ours.Connection!).ConfigureAwait(false);
        throw Stale(string.Join(", ", keys), token);
    }

    /// <summary>
    /// Makes a transaction fail for good. Otherwise a caller that catches the exception and goes on could commit.
    /// </summary>
    private static async Task AbortAsync(NpgsqlConnection connection)
    {
        try
        {
            await Statements
                .RunAsync(
                    connection,
                    "DO $$ BEGIN RAISE EXCEPTION 'Paxtor rejected this transaction: its lock has another owner'; END $$"
                )
                .ConfigureAwait(false);
        }
        catch (NpgsqlException)
        {
            // PostgreSQL accepts nothing but a rollback after any error. If the connection is lost, it rolls back too.
        }
    }

    /// <summary>
    /// Sets the <c>@token</c> parameter and executes a statement that is conditional on it, such as
    /// <c>UPDATE invoices SET sent = true, token = @token WHERE number = 7 AND token &lt;= @token</c>.
    /// </summary>
    /// <param name="command">The command. It must be created from a connection, not a data source.</param>
    /// <param name="held">The lock that guards the rows. It must be exclusive.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The number of rows affected, as Npgsql reports it. A missing row causes no exception.</returns>
    /// <remarks>
    /// <para>A trial run distinguishes a stale token from a missing row: the statement runs with the greatest token and
    /// is rolled back. An UPDATE or DELETE by key, as in the example, needs the trial only if it has changed no
    /// row.</para>
    /// <para>That shortcut is chosen by the form of the condition, <c>column = value AND …</c>, so the columns must be
    /// a unique key. If they match several rows, those with a greater token are skipped and the others are written,
    /// without an exception.</para>
    /// <para>Any other statement, such as a CTE, function, <c>CALL</c>, <c>MERGE</c> or upsert, runs after the trial in
    /// one transaction or savepoint. It is rolled back and rejected if it writes fewer rows to any table than the trial
    /// did. A stale token must therefore skip the write: an update that keeps the old values, as with <c>CASE</c> or
    /// <c>RETURN OLD</c>, counts as a write.</para>
    /// <para>The trial costs several round trips and needs <c>track_counts</c>, which is on by default. Its rollback
    /// does not undo <c>nextval</c> or effects outside the database. <c>GuardAsync</c> has none of these costs, and
    /// also covers earlier reads, <c>DO</c> blocks, readers, scalars and <c>NpgsqlBatch</c>.</para>
    /// <para>After a commit that was cancelled while it waited for a synchronous replica, the write is on the primary,
    /// but a failover can undo it.</para>
    /// </remarks>
    /// <exception cref="StaleTokenException">A later lock owner has written the rows.</exception>
    /// <exception cref="LockLostException">The lock is no longer held. Nothing was sent.</exception>
    /// <exception cref="ArgumentException">
    /// The statement does not use <c>@token</c> as a parameter, or has transaction control other than an enclosing
    /// <c>BEGIN</c> and <c>COMMIT</c>.
    /// </exception>
    /// <exception cref="NpgsqlException">
    /// The statement has failed, or its commit was cancelled while it waited for a synchronous replica.
    /// </exception>
    public static async Task<int> ExecuteNonQueryAsync(
        this NpgsqlCommand command,
        LockHandle held,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(command);
        Check(held);
        return await FencedCommand.ExecuteAsync(command, held, cancellationToken).ConfigureAwait(false)
            ?? throw Stale(held.Key.ToString(), held.Token);
    }

    private static void Check(LockHandle held)
    {
        ArgumentNullException.ThrowIfNull(held);
        if (held.Mode != LockMode.Exclusive)
            throw new ArgumentException(
                $"The lock {held.Key} is held in {held.Mode} mode, so other owners can access the data too. "
                    + "Acquire it exclusively, or upgrade it.",
                nameof(held)
            );
        held.ThrowIfLost();
    }

    private static StaleTokenException Stale(string key, long token) =>
        new(
            $"PostgreSQL has seen a higher fencing token than {token} for the lock {key}: "
                + "another owner has since acquired it.",
            token
        );
}
