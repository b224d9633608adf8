using System.Globalization;
using Microsoft.Extensions.Logging;
using Npgsql;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>Checks the history of the database, and sets the schema up unless a restore may bring it.</summary>
/// <remarks>
/// Only for a new connection. An old one may lead to a former primary, which would raise its revision above that of
/// the new primary. The node would then take that one for restored, again and again.
/// </remarks>
internal sealed partial class Opening(NpgsqlConnection connection, EngineSettings settings, ILogger log)
{
    /// <summary>The time to set the schema up, or to end all sessions after a restore.</summary>
    private const int Seconds = 30;

    private readonly string schema = Statements.Quote(settings.Schema);

    /// <param name="known">The highest revision that the node has seen.</param>
    public void Run(long known)
    {
        if (known == 0)
            ClusterCheck.Run(connection, settings);
        bool isRunning = known != 0 || settings.Reset.WasOpened;
        try
        {
            Open(known);
        }
        catch (PostgresException e) when (Failure.IsMissingSchema(e))
        {
            // Tables that vanish under a node may be being restored, and new ones would be in the way.
            if (isRunning && !settings.Reset.IsRecreated(connection))
                throw;
            SetUp();
            Open(known);
        }
        // A command leaves that to the nodes.
        if (!isRunning && settings.OnAbsent is null)
            UpdateRoutines();
    }

    private void Open(long known)
    {
        using ReplicaWait replicas = new(connection);
        string? denial = CheckOrigin(known);
        bool needsNoPause = known != 0 && settings.Reset.NeedsNoPause(connection, settings);
        string call = $"CALL {schema}.paxtor_open($1, $2, $3, NULL)";
        string outcome = (string)connection.Run(Seconds, call, settings.ClusterId, settings.Cluster, known)!;
        replicas.ThrowIfCancelled();
        // If a restore has brought the cluster meanwhile, the outcome is another.
        needsNoPause &= outcome == "it lacks commits that this node has seen";
        if (denial is null)
            settings.Reset.Remember(connection);
        else
            LogSkipped(log, denial);
        if (needsNoPause)
            connection.Run(
                Seconds,
                $"DELETE FROM {schema}.paxtor_leases WHERE cluster = $1 AND id = 0",
                settings.ClusterId
            );
        if (outcome == "created" || needsNoPause)
            LogCreated(log, settings.Cluster, settings.Schema, settings.Server);
        else if (outcome is not ("current" or "restarted"))
            LogOtherHistory(log, settings.Server, outcome);
    }

    /// <summary>Returns null, or why a hardened database denies the check.</summary>
    private string? CheckOrigin(long known)
    {
        string sql = PostgreSqlEngineScript.Read("origin.sql", settings.Schema);
        double breakpoint = PauseSetting.LongestPause.TotalSeconds;
        try
        {
            connection.Run(
                Seconds,
                string.Format(CultureInfo.InvariantCulture, sql, settings.ClusterId, known, breakpoint)
            );
            return null;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            return e.MessageText;
        }
    }

    /// <summary>The routines of all releases serve the nodes of all releases, so a failure only costs speed.</summary>
    private void UpdateRoutines()
    {
        try
        {
            // The older routine takes this for a comparison that fails.
            if (connection.Run(Seconds, $"SELECT {schema}.paxtor_holds(0, NULL, NULL, -1, 0, 1, NULL)") is true)
                return;
            SetUp();
            LogUpdated(log, settings.Schema);
        }
        catch (PostgresException e) when (e.InvariantSeverity == "ERROR")
        {
            LogNotUpdated(log, e.MessageText, settings.Schema);
        }
    }

    private void SetUp()
    {
        try
        {
            connection.Run(Seconds, PostgreSqlEngineScript.Create(settings.Schema));
        }
        catch (PostgresException e)
            when (e.SqlState
                    is PostgresErrorCodes.DuplicateSchema
                        or PostgresErrorCodes.DuplicateTable
                        or PostgresErrorCodes.UniqueViolation
            )
        {
            LogSetUpByOther(log, e.MessageText);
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
        EventId = 973,
        Level = LogLevel.Information,
        Message = "Updated the routines in the schema {Schema}."
    )]
    private static partial void LogUpdated(ILogger log, string schema);

    [LoggerMessage(
        EventId = 974,
        Level = LogLevel.Warning,
        Message = "The routines in PostgreSQL are from an earlier release, and slow with many nodes. This node cannot "
            + "update them: {Reason}. Have an administrator run the output of "
            + "'paxtor postgres script --schema {Schema}'."
    )]
    private static partial void LogNotUpdated(ILogger log, string reason, string schema);

    [LoggerMessage(EventId = 952, Level = LogLevel.Debug, Message = "Another node has set the schema up: {Reason}")]
    private static partial void LogSetUpByOther(ILogger log, string reason);

    [LoggerMessage(
        EventId = 970,
        Level = LogLevel.Warning,
        Message = "Some copies of the database will be taken for the original: {Reason}. Grant that privilege."
    )]
    private static partial void LogSkipped(ILogger log, string reason);
}
