using Npgsql;
using Paxtor.Coordination;
using Paxtor.Store;

namespace Paxtor.PostgreSql;

/// <summary>What a failed call says about its outcome and its connection.</summary>
internal enum FailureKind
{
    /// <summary>It may have been committed. The connection is closed.</summary>
    Unknown,

    /// <summary>Nothing happened, because this server cannot be used. The connection is closed.</summary>
    Unusable,

    /// <summary>Nothing happened, and the server works.</summary>
    Rejected,

    /// <summary>Nothing happened, because of the login or the privileges.</summary>
    Denied,
}

/// <summary>Why a call has failed, with the remedy.</summary>
internal sealed record CallFailure(string Message, FailureKind Kind)
{
    /// <summary>Raised by a routine that finds the head not current.</summary>
    public const string MustOpen = "PX001";

    /// <summary>Raised by <c>origin.sql</c> and <c>paxtor_open</c>.</summary>
    private const string IndexMissing = "PX002";

    /// <summary>Whether the database or the tables do not exist.</summary>
    public bool IsAbsence { get; init; }

    /// <summary>Whether a node must not start, since the routines are outdated.</summary>
    public bool StopsStart { get; init; }

    public bool ClosesConnection => Kind is FailureKind.Unknown or FailureKind.Unusable;

    /// <summary>Whether the error says that the schema, a table or a routine does not exist.</summary>
    public static bool IsMissingSchema(PostgresException error) =>
        error.SqlState
            is PostgresErrorCodes.InvalidSchemaName
                or PostgresErrorCodes.UndefinedFunction
                or PostgresErrorCodes.UndefinedTable;

    /// <summary>Explains an error. Only those that cannot follow a commit are known to have changed nothing.</summary>
    public static CallFailure Of(Exception error, EngineSettings settings)
    {
        string server = $"PostgreSQL at {settings.Server}";
        if (error is PaxtorConfigurationException)
            return new CallFailure(error.Message, FailureKind.Denied);
        if (error is OutdatedRoutinesException)
            return new CallFailure(error.Message, FailureKind.Denied) { StopsStart = true };
        PostgresException? refusal = error as PostgresException ?? Inner(error);
        if (refusal is null)
            return new CallFailure($"The connection to {server} failed: {Sentence(error)}", FailureKind.Unknown);
        string said = $"{refusal.MessageText.TrimEnd('.')} ({refusal.SqlState}).";
        // ERROR rolls the transaction back. FATAL or PANIC can also follow its commit.
        bool isAborted = refusal.InvariantSeverity == "ERROR";
        return refusal.SqlState switch
        {
            PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification => DeniedLogin(),
            // PgBouncer has one code for all its errors.
            PostgresErrorCodes.ProtocolViolation
                when said.Contains("authentication failed", StringComparison.Ordinal) => DeniedLogin(),
            PostgresErrorCodes.InsufficientPrivilege => new(
                $"{server} denied a request: {said} Have an administrator run the output of 'paxtor postgres script "
                    + $"--schema {settings.Schema} --user USER' in this database, or grant the privilege.",
                FailureKind.Denied
            ),
            PostgresErrorCodes.InvalidCatalogName => NoDatabase(),
            PostgresErrorCodes.ProtocolViolation
                when said.Contains("database \"", StringComparison.Ordinal)
                    && said.Contains("does not exist", StringComparison.Ordinal) => NoDatabase(),
            PostgresErrorCodes.ReadOnlySqlTransaction => new(
                $"{server} is a standby, or is read-only. Connect to the primary.",
                FailureKind.Unusable
            ),
            MustOpen => new($"{server} has restarted or was replaced. The node reconnects.", FailureKind.Unusable),
            PostgresErrorCodes.TooManyConnections => new(
                $"{server} has no free connection: {said} Each node needs three. Raise the limit, or use PgBouncer.",
                FailureKind.Unusable
            ),
            _ when refusal.SqlState == IndexMissing || IsMissingSchema(refusal) => new(
                $"Paxtor's tables in the schema {settings.Schema} of {server} are missing or incomplete: {said} "
                    + "If a restore is running, wait for it. To start empty, drop the rest and restart all nodes.",
                FailureKind.Unusable
            )
            {
                IsAbsence = IsMissingSchema(refusal),
            },
            PostgresErrorCodes.DiskFull when isAborted => new(
                $"The disk of {server} is full: {said} Free space or enlarge it.",
                FailureKind.Rejected
            ),
            PostgresErrorCodes.LockNotAvailable when isAborted => new(
                $"{server} is blocked: {said} Look for a slow disk, an absent synchronous standby, or a session that "
                    + "locks Paxtor's tables.",
                FailureKind.Rejected
            ),
            PostgresErrorCodes.SerializationFailure or PostgresErrorCodes.DeadlockDetected when isAborted => new(
                $"{server} rolled back a request: {said}",
                FailureKind.Rejected
            ),
            _ => new($"{server} reported an error: {said}", FailureKind.Unknown),
        };

        CallFailure NoDatabase() =>
            new(
                $"{server} lacks the database: {said} Create it, or correct Database in the connection string.",
                FailureKind.Unusable
            )
            {
                IsAbsence = true,
            };

        CallFailure DeniedLogin() =>
            new($"{server} refused the login: {said} Correct the user and the password.", FailureKind.Denied);
    }

    /// <param name="mayHaveRun">Whether the request writes, and was sent.</param>
    public StoreException ToException(bool mayHaveRun) =>
        Kind switch
        {
            FailureKind.Denied => new PermissionDeniedException(Message),
            FailureKind.Rejected => StoreObstacle.Rejection(Message),
            FailureKind.Unknown when mayHaveRun => new OutcomeUnknownException(Message),
            _ => new NoQuorumException(Message),
        };

    /// <summary>A connection string with several hosts wraps their errors.</summary>
    private static PostgresException? Inner(Exception error) =>
        (error.InnerException as AggregateException)?.InnerExceptions.OfType<PostgresException>().FirstOrDefault();

    private static string Sentence(Exception error)
    {
        string message = FaultInfo.MessageOf(error).TrimEnd('.');
        Exception cause = error.GetBaseException();
        return cause == error ? $"{message}." : $"{message} ({FaultInfo.MessageOf(cause).TrimEnd('.')}).";
    }
}
