using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Options for the PostgreSQL engine, read from the configuration section <c>Paxtor:PostgreSql</c>.</summary>
/// <remarks>
/// <para>Each node keeps three connections: for requests, for session renewals and polls, and for notifications.
/// PgBouncer in transaction mode passes no notifications, so waiters then detect a release by polling, within
/// 100 ms.</para>
/// <para>If the server has no free connection for 10 s, the node fails its lock requests with
/// <see cref="AccessDeniedException"/>, so that their callers return theirs. With a connection string, it does
/// so only on Linux, if its process has connections to that server. Idle ones count until Npgsql closes them, after
/// <c>Connection Idle Lifetime</c>.</para>
/// <para>Nodes vacuum the tables every 20,000 changes if their user owns them. They update outdated routines if it
/// owns those; otherwise they do not start until an administrator has run the setup script again.</para>
/// <para>A node overrides the isolation level, and raises <c>synchronous_commit</c> to <c>on</c>, for its own
/// transactions only. Reads wait until the last write is durable, so they too can fail while a synchronous standby is
/// missing. A node whose writes fail for a TTL gives up its session.</para>
/// <para>After a failover or restore, locks pause for the longest TTL of any session so far. The two hours of a
/// debugged node count only if its lease is still in the promoted or restored database. A user that may not call
/// <c>pg_control_system</c> and <c>pg_walfile_name</c> pauses after a restart too. Tokens then exceed all earlier ones,
/// unless the server's clock has gone back.</para>
/// </remarks>
public sealed class PostgreSqlEngineOptions
{
    /// <summary>The name of the configuration section, <c>Paxtor:PostgreSql</c>.</summary>
    public const string SectionName = "Paxtor:PostgreSql";

    internal const string DefaultSchema = "paxtor";

    /// <summary>
    /// An Npgsql connection string, a <c>postgres://</c> URL or, with a generic host, the name of a
    /// <c>ConnectionStrings</c> entry. The default is <c>ConnectionStrings:paxtor</c>.
    /// </summary>
    /// <remarks>
    /// <para>All nodes must use the same database. The node opens its own connections, and ignores the pooling
    /// keywords. If several hosts are listed, it uses the primary; <c>Target Session Attributes</c> must not ask for a
    /// standby. The limit is 16,384 characters.</para>
    /// <para>After a configuration reload, the next connection uses the new password. A different host, database or
    /// user takes effect only after a restart.</para>
    /// </remarks>
    public string? ConnectionString { get; set; }

    /// <summary>
    /// A data source to use instead of <see cref="ConnectionString"/>. It can be set only in code, and the node does
    /// not dispose it.
    /// </summary>
    /// <remarks>
    /// The node opens its own connections with the data source's password or token, TLS callbacks and role. It borrows
    /// pooled ones instead, with a warning, if the server is full, or if <c>VerifyCA</c> or <c>VerifyFull</c> has no
    /// <c>Root Certificate</c> keyword. The pool must therefore allow three connections. While the node borrows, a
    /// blocked logger of the data source can cost it its session.
    /// </remarks>
    public NpgsqlDataSource? DataSource { get; set; }

    /// <summary>
    /// The schema of Paxtor's tables, which must be the same on all nodes. The default is <c>paxtor</c>.
    /// </summary>
    /// <remarks>
    /// The name is case-sensitive, has up to 63 letters, digits, <c>_</c> and <c>-</c>, and must not start with
    /// <c>pg_</c>. Clusters with different names can share a schema.
    /// </remarks>
    public string Schema { get; set; } = DefaultSchema;

    /// <summary>
    /// A file that contains the password, instead of <see cref="ConnectionString"/>. The default is null.
    /// </summary>
    /// <remarks>
    /// The file is read for each connection, and must not be readable by other users. Spaces on the password's line are
    /// part of it.
    /// </remarks>
    public string? PasswordFile { get; set; }
}
