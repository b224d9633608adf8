using System.Globalization;
using Microsoft.Extensions.Logging;
using Npgsql;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>
/// Finds out whether the database may have lost commits, as after a failover or restore. If so, <c>paxtor_open</c> ends
/// all sessions, raises the fencing tokens, and starts the <see cref="ObservedLeases.PauseSeconds">pause</see>.
/// </summary>
/// <remarks>
/// Only for a new connection. An old one may lead to a former primary, which would raise its revision above that of
/// the new primary. The node would then take that one for restored, again and again.
/// </remarks>
internal sealed partial class HistoryCheck(NpgsqlConnection connection, EngineSettings settings, ILogger log)
{
    /// <summary>The time to end all sessions after a restore.</summary>
    private const int TimeoutSeconds = 30;

    private readonly string schema = Statements.Quote(settings.Schema);
    private readonly SchemaSetup setup = new(connection, settings, log);

    /// <param name="known">The highest revision that the node has seen.</param>
    public void Run(long known)
    {
        if (known == 0)
            ClusterCheck.Run(connection, settings);
        bool isReconnect = known != 0 || settings.Reset.WasOpened;
        try
        {
            Open(known);
        }
        catch (PostgresException e) when (CallFailure.IsMissingSchema(e))
        {
            // Tables that vanish under a node may be being restored, and new ones would be in the way.
            if (isReconnect && !settings.Reset.IsRecreated(connection))
                throw;
            setup.RunScript();
            Open(known);
        }
    }

    private void Open(long known)
    {
        using ReplicaWait replicas = new(connection);
        string? denial = CheckOrigin(known);
        // A restore can bring old routines back. The check above waits for its end, and until the call below, the
        // connections that are still open cannot use them.
        setup.RequireRoutines();
        bool wasReset = known != 0 && settings.Reset.NeedsNoPause(connection, settings);
        string call = $"CALL {schema}.paxtor_open($1, $2, $3, NULL)";
        string outcome = (string)connection.Run(TimeoutSeconds, call, settings.ClusterId, settings.Cluster, known)!;
        replicas.ThrowIfCancelled();

        // A restore may have brought the cluster back since the check. That has another outcome, and needs its pause.
        bool skipsPause = wasReset && outcome == "it lacks commits that this node has seen";
        if (denial is null)
            settings.Reset.Remember(connection);
        else
            LogSkipped(log, denial);
        if (skipsPause)
            connection.Run(
                TimeoutSeconds,
                $"DELETE FROM {schema}.paxtor_leases WHERE cluster = $1 AND id = 0",
                settings.ClusterId
            );
        if (outcome == "created" || skipsPause)
            LogCreated(log, settings.Cluster, settings.Schema, settings.Server);
        else if (outcome is not ("current" or "restarted"))
            LogOtherHistory(log, settings.Server, outcome);
    }

    /// <summary>Runs <c>origin.sql</c>. Returns null, or why a hardened database denies the check.</summary>
    private string? CheckOrigin(long known)
    {
        string sql = PostgreSqlEngineScript.Read("origin.sql", settings.Schema);
        double breakpoint = PauseSetting.LongestPause.TotalSeconds;
        try
        {
            connection.Run(
                TimeoutSeconds,
                string.Format(CultureInfo.InvariantCulture, sql, settings.ClusterId, known, breakpoint)
            );
            return null;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            return e.MessageText;
        }
    }

    [LoggerMessage(
        EventId = 950,
        Level = LogLevel.Information,
        Message = "Created the cluster {Cluster} in the schema {Schema} of PostgreSQL at {Server}."
    )]
    private static partial void LogCreated(ILogger log, string cluster, string schema, string server);

    [LoggerMessage(
        EventId = 951,
        Level = LogLevel.Warning,
        Message = "PostgreSQL at {Server} may have lost commits: {Cause}. All sessions were ended and the fencing "
            + "tokens were raised. Locks and actors resume after one session TTL and its grace."
    )]
    private static partial void LogOtherHistory(ILogger log, string server, string cause);

    [LoggerMessage(
        EventId = 970,
        Level = LogLevel.Warning,
        Message = "Some copies of the database will be taken for the original: {Reason}. Grant that privilege."
    )]
    private static partial void LogSkipped(ILogger log, string reason);
}
