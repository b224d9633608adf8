using Microsoft.Extensions.Logging;
using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Creates the tables and updates the routines with <c>schema.sql</c>, which nodes may race to run.</summary>
internal sealed partial class SchemaSetup(NpgsqlConnection connection, EngineSettings settings, ILogger log)
{
    private const int TimeoutSeconds = 30;

    /// <summary>Indexing a table of this size holds up the cluster's writes for well under a second.</summary>
    private const int MaxIndexedMebibytes = 64;

    private const string TooLarge = "the update pauses all writes while it indexes paxtor_kv, which is large";

    /// <summary>The routines of all releases serve the nodes of all releases, so a failure only costs speed.</summary>
    public void UpdateRoutines()
    {
        try
        {
            string schema = Statements.Quote(settings.Schema);
            // An older routine takes this for a comparison that fails.
            object? isCurrent = connection.Run(
                TimeoutSeconds,
                $"SELECT {schema}.paxtor_holds(0, NULL, NULL, -3, 0, {PostgreSqlEngineScript.Version}, NULL)"
            );
            if (isCurrent is true)
                return;
            object? isLarge = connection.Run(
                TimeoutSeconds,
                $"SELECT pg_relation_size('{schema}.paxtor_kv') > {MaxIndexedMebibytes << 20} "
                    + $"AND to_regclass('{schema}.paxtor_kv_queue') IS NULL"
            );
            if (isLarge is true)
            {
                LogNotUpdated(log, TooLarge, settings.Schema);
                return;
            }

            RunScript();
            LogUpdated(log, settings.Schema);
        }
        catch (PostgresException e) when (e.InvariantSeverity == "ERROR")
        {
            LogNotUpdated(log, e.MessageText, settings.Schema);
        }
    }

    public void RunScript()
    {
        try
        {
            connection.Run(TimeoutSeconds, PostgreSqlEngineScript.Create(settings.Schema));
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
        EventId = 973,
        Level = LogLevel.Information,
        Message = "Updated the routines in the schema {Schema}."
    )]
    private static partial void LogUpdated(ILogger log, string schema);

    [LoggerMessage(
        EventId = 974,
        Level = LogLevel.Warning,
        Message = "The routines in PostgreSQL are from an earlier release, and slower. This node cannot "
            + "update them: {Reason}. Have an administrator run the output of "
            + "'paxtor postgres script --schema {Schema}'."
    )]
    private static partial void LogNotUpdated(ILogger log, string reason, string schema);

    [LoggerMessage(EventId = 952, Level = LogLevel.Debug, Message = "Another node has set the schema up: {Reason}")]
    private static partial void LogSetUpByOther(ILogger log, string reason);
}
