using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Npgsql;
using NpgsqlTypes;
using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>One connection, and the calls of the routines in <c>schema.sql</c>. It blocks its thread.</summary>
/// <remarks>Each command is one statement, since Npgsql sends further ones from the thread pool.</remarks>
internal sealed class Link : IDisposable
{
    private const int OldestServer = 14;

    private readonly EngineSettings settings;
    private readonly ILogger log;
    private readonly NpgsqlConnection connection;
    private readonly string schema;
    private readonly bool prepares;
    private NpgsqlCommand? commit;
    private NpgsqlCommand? readFiles;
    private NpgsqlCommand? renew;
    private NpgsqlCommand? poll;
    private string? files;

    public Link(EngineSettings settings, NpgsqlConnection connection, ILogger log)
    {
        this.settings = settings;
        this.log = log;
        schema = Statements.Quote(settings.Schema);
        this.connection = connection;
        try
        {
            if (connection.PostgreSqlVersion.Major < OldestServer)
                throw new NotSupportedException(
                    $"The server has version {connection.PostgreSqlVersion}; Paxtor needs {OldestServer} or later."
                );
            // Only with a backend of its own. A pooler makes up the process id.
            prepares = Run("SELECT pg_backend_pid()") is int backend && backend == connection.ProcessID;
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
    private string Files =>
        $"pg_relation_filenode('{schema}.paxtor_kv') || ' ' || pg_relation_filenode('{schema}.paxtor_changes')";

    /// <summary>See <see cref="Opening"/>.</summary>
    public void Open(long known)
    {
        new Opening(connection, settings, log).Run(known);
        if (prepares && !IsBorrowed)
            Run($"SELECT {schema}.paxtor_configure(false)");
    }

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
        Set(commit, 8, batch.Args);
        Set(commit, 9, batch.Keys);
        Set(commit, 10, batch.Stops);
        Set(commit, 11, batch.Values);

        do
        {
            (batch.Numbers, batch.Found) = Run(commit, known, static row =>
                (row.GetFieldValue<long[]>(0), row.GetFieldValue<byte[]?[]>(1))
            );
        } while (
            batch.MayMissRows
            && IsOvertaken(Run(readFiles ??= Command($"SELECT {Files}, $1, $2"), known, static row => row.GetString(0)))
        );
    }

    /// <summary>Returns the TTL in seconds, or 0 if the lease has ended.</summary>
    public int Renew(LeaseId lease, long known)
    {
        renew ??= Command($"CALL {schema}.paxtor_renew($1, $2, $3, NULL)", new NpgsqlParameter<long>());
        Set(renew, 2, lease.Value);
        return Run(renew, known, static row => row.IsDBNull(0) ? 0 : row.GetInt32(0));
    }

    public PollResult Poll(long first, Topics topics, bool withLeases, long known)
    {
        poll ??= Command(
            $"SELECT *, {Files} FROM {schema}.paxtor_poll($1, $2, $3, $4, $5)",
            new NpgsqlParameter<long>(),
            new NpgsqlParameter<int>(),
            new NpgsqlParameter<bool>()
        );
        Set(poll, 2, first);
        Set(poll, 3, (int)topics);
        Set(poll, 4, withLeases);
        (PollResult result, string found) = Run(poll, known, static row =>
        {
            List<KeyValue> changes = [];
            for (; !row.IsDBNull(0); row.Read())
            {
                foreach (byte[] events in row.GetFieldValue<byte[][]>(0))
                    Items.Read(events, changes);
            }

            byte[]? leases = row.IsDBNull(4) ? null : row.GetFieldValue<byte[]>(4);
            PollResult read = new(changes, row.GetInt64(1), row.GetInt64(2), row.GetInt64(3), leases);
            return (read, row.GetString(5));
        });
        return IsOvertaken(found) ? Poll(first, topics, withLeases, known) : result;
    }

    public List<Silence> Exchange(Silence[] seen) => SilenceNotes.Exchange(connection, settings, seen);

    /// <summary>Fails unless the server has the known history.</summary>
    public void Check(long known) => Poll(long.MaxValue, Topics.None, withLeases: false, known);

    /// <summary>Takes over the connection of the <see cref="Listener"/>, which may lead to a former primary.</summary>
    public void Adopt(long known)
    {
        Run("UNLISTEN *");
        Check(known);
        Open(known);
    }

    /// <summary>Breaks a borrowed connection, and then throws. Its pool would otherwise hand it out again.</summary>
    public void Spoil()
    {
        if (IsBorrowed)
            Run("SELECT set_config('role', 'none', true), pg_terminate_backend(pg_backend_pid())");
    }

    public void Dispose()
    {
        commit?.Dispose();
        readFiles?.Dispose();
        renew?.Dispose();
        poll?.Dispose();
        connection.Dispose();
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
        if (prepares)
            command.Prepare();
        return command;
    }

    private object? Run(string sql) => connection.Run(settings.CommandSeconds, sql);

    /// <remarks>
    /// A snapshot misses rows of a table that pg_repack or ALTER TABLE rewrites meanwhile, so a read is repeated until
    /// it finds the same files as the one before.
    /// </remarks>
    private bool IsOvertaken(string found) => Interlocked.Exchange(ref files, found) != found;

    private T Run<T>(NpgsqlCommand command, long known, Func<NpgsqlDataReader, T> parse)
    {
        Set(command, 1, known);
        using Activity? untraced = NewerNpgsql.SuppressTracing();
        using ReplicaWait replicas = new(connection);
        T result;
        using (NpgsqlDataReader row = command.ExecuteReader())
        {
            row.Read();
            result = parse(row);
            // Rows can precede the commit that makes them durable, and disposal would hide its timeout.
            row.NextResult();
        }

        replicas.ThrowIfCancelled();
        return result;
    }
}

/// <summary>The answer of <c>paxtor_poll</c>.</summary>
/// <param name="Changes">The changes up to <paramref name="Reached"/>, in order.</param>
/// <param name="Reached">The revision up to which no change is missing.</param>
/// <param name="Revision">The revision of the store.</param>
/// <param name="Compacted">The last revision whose changes are no longer kept.</param>
/// <param name="Leases">The leases, if they were asked for.</param>
internal sealed record PollResult(List<KeyValue> Changes, long Reached, long Revision, long Compacted, byte[]? Leases);
