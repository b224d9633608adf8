using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Recognizes a database that was recreated or emptied under a node, as tests do. Thread-safe.</summary>
/// <param name="isDevelopment">Whether the host runs in Development.</param>
internal sealed class DatabaseReset(bool isDevelopment)
{
    private const string ReadOid = "SELECT oid::bigint FROM pg_database WHERE datname = current_database()";

    private long opened;

    public bool WasOpened => Volatile.Read(ref opened) != 0;

    /// <summary>Whether the last poll showed no session of another node.</summary>
    public bool IsAlone { get; set; } = true;

    /// <summary>Whether the cluster is gone, and locks need not pause for owners on other nodes.</summary>
    public bool NeedsNoPause(NpgsqlConnection connection, EngineSettings settings) =>
        isDevelopment && IsAlone && !ClusterCheck.ReadNames(connection, settings).Contains(settings.Cluster);

    public void Remember(NpgsqlConnection connection) =>
        Volatile.Write(ref opened, (long)connection.Run(connection.ConnectionTimeout, ReadOid)!);

    /// <summary>Whether this is a new database, into which no restore is about to bring Paxtor's tables.</summary>
    /// <remarks>A restore creates all tables before the first index. Objects below 16384 are the system's.</remarks>
    public bool IsRecreated(NpgsqlConnection connection) =>
        connection.Run(
            connection.ConnectionTimeout,
            $"""
            {ReadOid} AND EXISTS (
              SELECT FROM pg_class c
              WHERE c.oid >= 16384 AND relkind IN ('r', 'p') AND relpersistence <> 't' AND relhasindex
                AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e'))
            """
        )
            is long oid
        && oid != Volatile.Read(ref opened);
}
