using System.Security.Cryptography;
using System.Transactions;
using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Stores the durable states of virtual actors in a PostgreSQL table. Thread-safe.</summary>
/// <remarks>
/// <para>Set it when you register the actor class:
/// <c>AddProcess&lt;Cart&gt;(o =&gt; o.StateStore = new PostgreSqlStateStore(connectionString))</c>. The first use
/// creates the table, if the user has the privilege. Never delete its rows, since they also fence late saves.</para>
/// <para>A save waits for synchronous replicas. Without one, a database failover can lose acknowledged saves. With
/// several hosts in the connection string, add <c>Target Session Attributes=primary</c>.</para>
/// <para>The text of an actor's class and key must fit the table's index: 2,692 bytes, or more if it compresses.
/// Otherwise <see cref="OpenAsync"/> throws <see cref="StateStoreException"/>, and the activation fails.</para>
/// <para>The state of an actor with such a key stays in the cluster's store if it was saved there, so move it to a
/// shorter key before you give the class this store.</para>
/// <para>If the cluster's data is lost, run <c>paxtor tokens raise --above N</c> with the result of
/// <c>SELECT max(token) FROM paxtor_state</c>. If the database is lost, restore its backup. To start empty instead, set
/// the former id, which the error names, and restart the nodes:
/// <c>UPDATE paxtor_state SET record = decode('5f0c…', 'hex') WHERE name = 'id of this table'</c>.</para>
/// </remarks>
public sealed class PostgreSqlStateStore : IStateStore, IDisposable
{
    /// <summary>
    /// The time for a new connection. A process waits longer for its save, so that it learns that nothing was sent.
    /// </summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The seconds for a statement. After 10 s no process waits for it any more. The limit frees connections to servers
    /// that have disappeared.
    /// </summary>
    private const int StatementTimeout = 15;

    private readonly NpgsqlDataSource dataSource;
    private readonly bool ownsDataSource;
    private readonly Statements sql = new("paxtor_state");
    private readonly Lock gate = new();
    private Task<string>? id;

    /// <summary>Creates a store that uses a data source, which the caller remains responsible for disposing.</summary>
    /// <param name="dataSource">The data source.</param>
    public PostgreSqlStateStore(NpgsqlDataSource dataSource)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        this.dataSource = dataSource;
        EnsureCreatedFilter.Shared.Install();
    }

    /// <summary>Creates a store that opens its own connections.</summary>
    /// <param name="connectionString">
    /// An Npgsql connection string, such as <c>Host=db.example;Database=shop;Username=shop;Password=…</c>.
    /// </param>
    public PostgreSqlStateStore(string connectionString)
        : this(NpgsqlDataSource.Create(connectionString)) => ownsDataSource = true;

    /// <summary>
    /// The table name, optionally schema-qualified, such as <c>shop.carts</c>. The default is <c>paxtor_state</c>.
    /// </summary>
    /// <remarks>Do not share a table between clusters.</remarks>
    public string Table
    {
        get => sql.Table;
        init
        {
            ArgumentException.ThrowIfNullOrWhiteSpace(value);
            TableText.ThrowIfInvalid(value, nameof(value));
            sql = new Statements(value);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<string> GetIdAsync()
    {
        Task<string> reading;
        lock (gate)
        {
            if (id is null or { IsFaulted: true })
                id = ReadIdAsync();
            reading = id;
        }

        return await reading.ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public ValueTask<StoredState?> OpenAsync(LockKey name, long token) =>
        RunAsync(
            sql.Open,
            static r => new StoredState(r.GetInt64(0), r.GetFieldValue<byte[]>(1)),
            name.ToString(),
            token
        );

    /// <inheritdoc/>
    public ValueTask<bool> SaveAsync(LockKey name, long token, long number, ReadOnlyMemory<byte> state) =>
        RunAsync(sql.Save, static r => r.GetBoolean(0), name.ToString(), token, number, state);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<LockKey>> ListNamesAsync(
        string prefix,
        string? after,
        int limit,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        TableText.ThrowIfInvalid(prefix, nameof(prefix));
        TableText.ThrowIfInvalid(after, nameof(after));
        string[]? names = await RunAsync(
                sql.List,
                static r => r.GetFieldValue<string[]>(0),
                prefix,
                TableText.EndOf(prefix),
                after ?? "",
                limit
            )
            .AsTask()
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        return [.. names!.Select(LockKey.Parse)];
    }

    /// <summary>Closes the store's connections, unless it was created with a data source.</summary>
    public void Dispose()
    {
        if (ownsDataSource)
            dataSource.Dispose();
    }

    private async Task<string> ReadIdAsync()
    {
        (byte[] Id, string Commit) row;
        try
        {
            row = await ReadIdRowAsync().ConfigureAwait(false);
        }
        catch (StateStoreException e) when (e.InnerException is PostgresException { SqlState: "42P01" }) // undefined_table
        {
            await CreateTableAsync().ConfigureAwait(false);
            row = await ReadIdRowAsync().ConfigureAwait(false);
        }

        return row.Commit is "off" or "local"
            ? throw new StateStoreException(
                $"PostgreSQL has synchronous_commit = {row.Commit} for this user, so it would acknowledge saves that "
                    + "can be lost in a crash. Run ALTER ROLE … SET synchronous_commit = on, and restart the node."
            )
            : $"PostgreSQL table {Convert.ToHexStringLower(row.Id)}";
    }

    private ValueTask<(byte[], string)> ReadIdRowAsync() =>
        RunAsync(
            sql.ReadId,
            static r => (r.GetFieldValue<byte[]>(0), r.GetString(1)),
            Statements.IdRow,
            RandomNumberGenerator.GetBytes(16)
        );

    private async ValueTask CreateTableAsync()
    {
        try
        {
            await RunAsync(sql.Create, static _ => true).ConfigureAwait(false);
        }
        // unique_violation, duplicate_table, duplicate_object: another node has created it at the same time.
        catch (StateStoreException e)
            when (e.InnerException is PostgresException { SqlState: "23505" or "42P07" or "42710" }) { }
        catch (StateStoreException e)
        {
            throw new StateStoreException(
                $"The table {Table} does not exist, and this user cannot create it: {e.Message} Create it as another user, and grant SELECT, INSERT and UPDATE:\n{sql.Create};",
                e
            );
        }
    }

    /// <summary>Runs a statement. Completes when it has committed.</summary>
    /// <returns>What is read from the row that the statement returns. The default value when there is none.</returns>
    /// <exception cref="StateStoreException">It has not committed, and never will.</exception>
    private async ValueTask<T?> RunAsync<T>(string text, Func<NpgsqlDataReader, T> read, params object[] parameters)
    {
        NpgsqlConnection connection = await ConnectAsync().ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
        {
            using ReplicaWait replicas = new(connection);
            NpgsqlBatchCommand command = new(text);
            NpgsqlBatch batch = new(connection)
            {
                BatchCommands = { command, new(Statements.CommitDurably) },
                Timeout = StatementTimeout,
            };
            await using (batch.ConfigureAwait(false))
            {
                foreach (object parameter in parameters)
                    command.Parameters.Add(new NpgsqlParameter { Value = parameter });
                T? result = default;
                try
                {
                    NpgsqlDataReader reader = await batch.ExecuteReaderAsync().ConfigureAwait(false);
                    await using (reader.ConfigureAwait(false))
                    {
                        if (await reader.ReadAsync().ConfigureAwait(false))
                            result = read(reader);
                        // The server sends the row before it commits.
                        while (await reader.NextResultAsync().ConfigureAwait(false)) { }
                    }
                }
                catch (PostgresException e) when (IsRefusal(e))
                {
                    // Only opening a state adds its name to the table.
                    string[] names = text == sql.Open ? [(string)parameters[0]] : [];
                    throw new StateStoreException(
                        TableText.ExplainRefusal(e, Table, names)
                            ?? $"PostgreSQL rejected the request: {e.MessageText} ({e.SqlState})."
                                + (e.SqlState == "42P01" ? " Restore the table, or restart to create it." : ""),
                        e
                    );
                }

                replicas.ThrowIfCancelled();
                return result;
            }
        }
    }

    private async ValueTask<NpgsqlConnection> ConnectAsync()
    {
        // A transaction of the application must not contain the save.
        using TransactionScope? none = Transaction.Current is null
            ? null
            : new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
        using CancellationTokenSource timeout = new(ConnectTimeout);
        try
        {
            return await dataSource.OpenConnectionAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            throw new StateStoreException(
                timeout.IsCancellationRequested
                    ? $"Could not connect to PostgreSQL within {ConnectTimeout.TotalSeconds} s: "
                        + "the server is not responding, or all pooled connections are in use (Maximum Pool Size)."
                    : $"Could not connect to PostgreSQL: {e.Message}",
                e
            );
        }
    }

    /// <summary>
    /// Whether the transaction has certainly not committed. Errors that end the connection, and those of a proxy
    /// (class 08), can come after the commit.
    /// </summary>
    private static bool IsRefusal(PostgresException error) =>
        error.InvariantSeverity == "ERROR"
        && error.SqlState != "40003" // statement_completion_unknown
        && !error.SqlState.StartsWith("08", StringComparison.Ordinal);
}
