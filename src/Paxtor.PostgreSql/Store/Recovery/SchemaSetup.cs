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

    private readonly string schema = Statements.Quote(settings.Schema);

    /// <summary>Updates the routines if they are older than <see cref="PostgreSqlEngineScript.Version"/>.</summary>
    /// <exception cref="OutdatedRoutinesException">That is left to an administrator.</exception>
    public void RequireRoutines()
    {
        if (HasVersion())
            return;
        object? isLarge = connection.Run(
            TimeoutSeconds,
            $"SELECT pg_relation_size('{schema}.paxtor_kv') > {MaxIndexedMebibytes << 20} "
                + $"AND to_regclass('{schema}.paxtor_kv_queue') IS NULL"
        );
        if (isLarge is true)
            throw new OutdatedRoutinesException(settings, TooLarge);

        try
        {
            connection.Run(TimeoutSeconds, PostgreSqlEngineScript.Create(settings.Schema));
            LogUpdated(log, settings.Schema);
        }
        catch (PostgresException e) when (e.InvariantSeverity == "ERROR")
        {
            // Another node, or a restore that was about to end, may have been faster.
            if (!HasVersion())
                throw new OutdatedRoutinesException(settings, e.MessageText);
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

    /// <summary>Routines that do not know this question take it for a comparison that fails.</summary>
    private bool HasVersion() =>
        connection.Run(
            TimeoutSeconds,
            $"SELECT {schema}.paxtor_holds(0, NULL, NULL, -3, 0, {PostgreSqlEngineScript.Version}, NULL)"
        )
            is true;

    [LoggerMessage(
        EventId = 973,
        Level = LogLevel.Information,
        Message = "Updated the routines in the schema {Schema}."
    )]
    private static partial void LogUpdated(ILogger log, string schema);

    [LoggerMessage(EventId = 952, Level = LogLevel.Debug, Message = "Another node has set the schema up: {Reason}")]
    private static partial void LogSetUpByOther(ILogger log, string reason);
}
