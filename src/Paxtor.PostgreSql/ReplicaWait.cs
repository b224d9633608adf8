using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>
/// Notices commits on a connection whose wait for the synchronous replicas was cancelled. PostgreSQL reports them as a
/// success, with only a warning.
/// </summary>
internal sealed class ReplicaWait : IDisposable
{
    /// <summary>
    /// Makes the server send that warning, whatever the settings of the session are. It must run in the transaction
    /// that commits, and applies to no other, so it also works through a connection pooler.
    /// </summary>
    public const string ShowWarnings =
        "CASE WHEN current_setting('client_min_messages') = 'error' THEN set_config('client_min_messages', 'warning', true) END";

    private readonly NpgsqlConnection connection;
    private string? warning;

    public ReplicaWait(NpgsqlConnection connection)
    {
        this.connection = connection;
        connection.Notice += Note;
    }

    /// <exception cref="NpgsqlException">The commit may not have reached the replicas.</exception>
    public void ThrowIfCancelled()
    {
        if (warning is not null)
            throw new NpgsqlException(
                $"PostgreSQL committed the write, but it can be lost in a failover: {warning}. "
                    + "Check its synchronous replicas."
            );
    }

    public void Dispose() => connection.Notice -= Note;

    /// <summary>Goes by the routine: the text depends on <c>lc_messages</c> and the SQLSTATE is generic.</summary>
    private void Note(object sender, NpgsqlNoticeEventArgs e)
    {
        if (e.Notice is { Routine: "SyncRepWaitForLSN", InvariantSeverity: "WARNING" })
            warning = e.Notice.MessageText;
    }
}
