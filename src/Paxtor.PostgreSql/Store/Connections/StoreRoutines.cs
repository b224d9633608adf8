using Microsoft.Extensions.Logging;
using Npgsql;
using NpgsqlTypes;
using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>Calls the routines of <c>schema.sql</c> on one connection, which it owns. Every call blocks.</summary>
/// <remarks>
/// The parameter <c>known</c> is the highest revision that the node has seen; a server that lacks it fails the call.
/// Each command is one statement, since Npgsql sends further ones from the thread pool.
/// </remarks>
internal sealed class StoreRoutines : IDisposable
{
    private const int OldestServer = 14;

    private readonly EngineSettings settings;
    private readonly ILogger log;
    private readonly NpgsqlConnection connection;
    private readonly string schema;
    private readonly bool hasOwnBackend;
    private readonly FloorIndex floorIndex;
    private NpgsqlCommand? commit;
    private NpgsqlCommand? renew;
    private NpgsqlCommand? poll;

    /// <summary>The latest result of <see cref="TableFilesSql"/>.</summary>
    private string? tableFiles;

    public StoreRoutines(EngineSettings settings, NpgsqlConnection connection, ILogger log)
    {
        this.settings = settings;
        this.log = log;
        schema = Statements.Quote(settings.Schema);
        this.connection = connection;
        floorIndex = new FloorIndex(schema, Run);
        try
        {
            if (connection.PostgreSqlVersion.Major < OldestServer)
                throw new NotSupportedException(
                    $"The server has version {connection.PostgreSqlVersion}; Paxtor needs {OldestServer} or later."
                );
            // A pooler makes up the process id. Prepared statements and session settings do not survive one.
            hasOwnBackend = Run("SELECT pg_backend_pid()") is int backend && backend == connection.ProcessID;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    public string Endpoint => $"{connection.Host}:{connection.Port}";

    /// <summary>Npgsql closes the connection after some errors that the server survives, such as a full disk.</summary>
    public bool IsClosed => connection.State == System.Data.ConnectionState.Closed;

    /// <summary>Whether the connection returns to the application's pool.</summary>
    private bool IsBorrowed => new NpgsqlConnectionStringBuilder(connection.ConnectionString).Pooling;

    /// <summary>Identifies the files of the keys and changes. A rewritten head fails the call by itself.</summary>
    /// <remarks>
    /// A snapshot misses rows of a table that pg_repack or ALTER TABLE rewrites meanwhile, so a poll is repeated until
    /// it finds the same files as the one before.
    /// </remarks>
    private string TableFilesSql =>
        $"pg_relation_filenode('{schema}.paxtor_kv') || ' ' || pg_relation_filenode('{schema}.paxtor_changes')";

    /// <summary>Makes a new connection usable, with a <see cref="HistoryCheck"/>.</summary>
    public void Open(long known)
    {
        new HistoryCheck(connection, settings, log).Run(known);
        settings.Identity.Read(connection, settings);
        if (hasOwnBackend && !IsBorrowed)
            Run($"SELECT {schema}.paxtor_configure(false)");
    }

    /// <summary>Runs a batch and stores its results in it. They are durable, unless it deferred its flush.</summary>
    /// <remarks>
    /// <para>No node may see a revision that a crash could take back, or a lock would be granted twice. Flushing the
    /// WAL under the cluster's lock ensures that, and <c>paxtor_commit</c> does so for changes of leases and for a sole
    /// writer that notifies nobody and needs the flush. Other batches release the lock first, so that nodes share
    /// flushes:</para>
    /// <list type="number">
    /// <item>The writer commits asynchronously, with a row in <c>paxtor_changes</c> that marks its revision as pending.
    /// The revision is now visible in SQL, but not durable.</item>
    /// <item>It deletes that row in a synchronous commit, and only then answers. The WAL is flushed in order, so this
    /// makes the first commit and all earlier revisions durable, also on synchronous standbys.</item>
    /// <item>A read or <see cref="Poll"/> that finds a new revision tries to lock its pending row
    /// (<c>paxtor_holds</c>, target -1), and so waits for step 2. If the writer has died, taking the lock is a write,
    /// so the reader's own commit flushes the WAL.</item>
    /// <item><see cref="Execute"/> returns nothing until the server has confirmed that final commit.</item>
    /// </list>
    /// <para>A batch of releases for which nobody waits ends after step 1, and the node's next batch does step 2 for
    /// both: see <see cref="DeferredFlush"/>. Step 3 covers the time between them.</para>
    /// <para>Notifications leave in step 1, so that a waiter's poll overlaps the flush. That is why a
    /// <see cref="ChangeHint"/> only ever triggers a poll.
    /// <c>paxtor_configure</c> overrides a <c>synchronous_commit</c> of <c>off</c> or <c>local</c>.</para>
    /// </remarks>
    public void Commit(Batch batch, long known)
    {
        commit ??= Command(
            $"CALL {schema}.paxtor_commit($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, NULL, NULL)",
            new NpgsqlParameter<bool>(),
            new NpgsqlParameter<int> { TypedValue = PostgreSqlStore.RequestLimits.MaxResponseBytes },
            new NpgsqlParameter<string> { NpgsqlDbType = NpgsqlDbType.Text },
            ArrayOf<int>(NpgsqlDbType.Integer),
            ArrayOf<int>(NpgsqlDbType.Integer),
            ArrayOf<int>(NpgsqlDbType.Integer),
            ArrayOf<long>(NpgsqlDbType.Bigint),
            ArrayOf<byte[]?>(NpgsqlDbType.Bytea),
            ArrayOf<byte[]?>(NpgsqlDbType.Bytea),
            ArrayOf<byte[]?>(NpgsqlDbType.Bytea)
        );
        Set(commit, 2, batch.Writes);
        Set(commit, 4, ChangeHint.Format(batch.ChangedKeys));
        Set(commit, 5, batch.Kinds);
        Set(commit, 6, batch.Modes);
        Set(commit, 7, batch.Jumps);
        if (!floorIndex.MayUse(batch))
            batch.Floors.Clear();
        Set(commit, 8, batch.AllArgs());
        Set(commit, 9, batch.Keys);
        Set(commit, 10, batch.Stops);
        Set(commit, 11, batch.Values);

        (batch.Numbers, batch.Found) = Execute(commit, known, static row =>
            (row.GetFieldValue<long[]>(0), row.GetFieldValue<byte[]?[]>(1))
        );
    }

    /// <summary>Returns the TTL in seconds, or 0 if the lease has ended.</summary>
    public int Renew(LeaseId lease, long known)
    {
        renew ??= Command($"CALL {schema}.paxtor_renew($1, $2, $3, NULL)", new NpgsqlParameter<long>());
        Set(renew, 2, lease.Value);
        return Execute(renew, known, static row => row.IsDBNull(0) ? 0 : row.GetInt32(0));
    }

    /// <summary>Reads the changes from a revision on. They are durable: see <see cref="Commit"/>.</summary>
    public PollResult Poll(long first, KeyGroups groups, bool withLeases, long known)
    {
        poll ??= Command(
            $"SELECT *, {TableFilesSql} FROM {schema}.paxtor_poll($1, $2, $3, $4, $5)",
            new NpgsqlParameter<long>(),
            new NpgsqlParameter<int>(),
            new NpgsqlParameter<bool>()
        );
        Set(poll, 2, first);
        Set(poll, 3, (int)groups);
        Set(poll, 4, withLeases);
        while (true)
        {
            (PollResult result, string files) = Execute(poll, known, ReadPoll);
            if (files == tableFiles)
                return result;
            tableFiles = files;
        }
    }

    public List<LeaseAge> ExchangeLeaseAges(LeaseAge[] ages) => SharedLeaseAges.Exchange(connection, settings, ages);

    /// <summary>Fails unless the server has the known history.</summary>
    public void CheckHistory(long known) => Poll(long.MaxValue, KeyGroups.None, withLeases: false, known);

    /// <summary>Takes over the connection of the <see cref="NotificationListener"/>.</summary>
    public void OpenSpare(long known)
    {
        Run("UNLISTEN *");
        // The connection is old and may lead to a former primary, on which Open must not run.
        CheckHistory(known);
        Open(known);
    }

    /// <summary>Breaks a borrowed connection, and then throws. Its pool would otherwise hand it out again.</summary>
    public void TerminateIfBorrowed()
    {
        if (IsBorrowed)
            Run("SELECT set_config('role', 'none', true), pg_terminate_backend(pg_backend_pid())");
    }

    public void Dispose()
    {
        commit?.Dispose();
        renew?.Dispose();
        poll?.Dispose();
        connection.Dispose();
    }

    /// <summary>Reads the rows with events, and then the last row, which has the other columns.</summary>
    private static (PollResult Result, string TableFiles) ReadPoll(NpgsqlDataReader row)
    {
        List<KeyValue> changes = [];
        while (!row.IsDBNull(0))
        {
            foreach (byte[] events in row.GetFieldValue<byte[][]>(0))
                KeyValueReader.Read(events, changes);
            row.Read();
        }

        PollResult result = new(
            changes,
            Reached: row.GetInt64(1),
            Revision: row.GetInt64(2),
            Compacted: row.GetInt64(3),
            Leases: row.IsDBNull(4) ? null : row.GetFieldValue<byte[]>(4)
        );
        return (result, row.GetString(5));
    }

    private static NpgsqlParameter<List<T>> ArrayOf<T>(NpgsqlDbType element) =>
        new() { NpgsqlDbType = NpgsqlDbType.Array | element };

    private static void Set<T>(NpgsqlCommand command, int index, T value) =>
        ((NpgsqlParameter<T>)command.Parameters[index]).TypedValue = value;

    /// <summary>Makes a command whose first parameters are the cluster and the known revision.</summary>
    private NpgsqlCommand Command(string sql, params NpgsqlParameter[] more)
    {
        NpgsqlCommand command = connection.Command(settings.CommandSeconds, sql, settings.ClusterId);
        command.Parameters.Add(new NpgsqlParameter<long>());
        command.Parameters.AddRange(more);
        if (hasOwnBackend)
            command.Prepare();
        return command;
    }

    private object? Run(string sql) => connection.Run(settings.CommandSeconds, sql);

    /// <summary>Runs a command, and returns its result once its transaction is durably committed.</summary>
    private T Execute<T>(NpgsqlCommand command, long known, Func<NpgsqlDataReader, T> parse)
    {
        Set(command, 1, known);
        using ReplicaWait replicas = new(connection);
        T result;
        using (NpgsqlDataReader row = command.ExecuteReader())
        {
            row.Read();
            result = parse(row);
            // Rows can precede the commit that makes them durable, and disposal would hide its timeout.
            row.NextResult();
        }

        // PostgreSQL reports success even if its wait for a synchronous standby was cancelled.
        replicas.ThrowIfCancelled();
        return result;
    }
}
