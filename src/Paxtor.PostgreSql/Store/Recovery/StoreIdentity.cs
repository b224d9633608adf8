using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Identifies the server, database and schema of a node. Thread-safe.</summary>
/// <remarks>The server is asked, because host names, poolers and standbys give one database many addresses.</remarks>
internal sealed class StoreIdentity
{
    private ulong id;

    /// <summary>0 until a connection has opened.</summary>
    public ulong Id => Volatile.Read(ref id);

    /// <summary>Reads it from a connection that has passed its <see cref="HistoryCheck"/>.</summary>
    public void Read(NpgsqlConnection connection, EngineSettings settings)
    {
        // A failover changes the timeline in the history, but not the system identifier before it.
        string sql =
            "SELECT concat_ws('/', split_part(history, '/', 1), current_database()) "
            + $"FROM {Statements.Quote(settings.Schema)}.paxtor_head WHERE cluster = $1";
        if (connection.Run(settings.CommandSeconds, sql, settings.ClusterId) is string database)
            Volatile.Write(ref id, Fnv1a.Hash($"{database}/{settings.Schema}"));
    }
}
