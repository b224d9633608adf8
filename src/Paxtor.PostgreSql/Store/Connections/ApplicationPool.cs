using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Paxtor.PostgreSql;

#pragma warning disable VSTHRD002 // The caller's thread exists to block.

/// <summary>The application's connection pool, which callers that wait for a lock may fill. Thread-safe.</summary>
/// <remarks>
/// The node borrows from it only if the server has no other connection, or if the <see cref="ApplicationLogin"/> is not
/// enough: Npgsql does not reveal a root certificate that was set in code, for example.
/// </remarks>
internal sealed partial class ApplicationPool(ApplicationLogin login, ILogger log)
{
    /// <summary>The SQLSTATE class of refused logins.</summary>
    private const string LoginErrorClass = "28";

    // Both waits need a connection from the pool, which may be full.
    private static readonly TimeSpan BorrowTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RoleTimeout = TimeSpan.FromSeconds(2.5);

    // The application may trust only a root that it has set in code, where the node would trust all public ones.
    private readonly bool mayHideRoot =
        new NpgsqlConnectionStringBuilder(login.Source.ConnectionString) is
        { SslMode: >= SslMode.VerifyCA, RootCertificate: null };
    private Task<object?>? lastRoleQuery;
    private bool hasWarned;

    /// <summary>How long the pool may take to report that it is full, if every connection comes from it.</summary>
    public int WaitSeconds =>
        mayHideRoot ? new NpgsqlConnectionStringBuilder(login.Source.ConnectionString).Timeout : 0;

    public static bool IsUnreachable(Exception error) =>
        error.GetBaseException() is SocketException or IOException or TimeoutException;

    /// <summary>Opens a connection outside the pool if that is possible.</summary>
    public NpgsqlConnection OpenOrBorrow(Func<NpgsqlConnection> openOwn) =>
        mayHideRoot ? Borrow("Or set Root Certificate in its connection string.") : PreferOwn(openOwn);

    public static bool IsFull(Exception error) =>
        error is PostgresException { SqlState: PostgresErrorCodes.TooManyConnections }
        || error.Message.Contains("pool has been exhausted", StringComparison.Ordinal)
        || (error.InnerException is AggregateException hosts && hosts.InnerExceptions.Any(IsFull));

    private static bool SucceedsWithin(Task task, TimeSpan timeout) =>
        Task.WaitAny([task], timeout) == 0 && task.Exception is null;

    private NpgsqlConnection PreferOwn(Func<NpgsqlConnection> openOwn)
    {
        Task<object?>? roleQuery = lastRoleQuery;
        if (roleQuery is null || roleQuery.Exception is not null)
            roleQuery = PrimaryConnector.OnThreadAsync(ReadRole);
        lastRoleQuery = roleQuery;

        NpgsqlConnection? own = null;
        try
        {
            own = openOwn();
            bool hasAnswered = SucceedsWithin(roleQuery, RoleTimeout);
            if (hasAnswered && roleQuery.Result is string name)
                own.Run(own.ConnectionTimeout, $"SET ROLE {name}");
            return own;
        }
        catch (PostgresException e) when (IsFull(e))
        {
            // The pool may have an idle connection. Otherwise the server may have a free one first.
            Task<NpgsqlConnection?> idle = PrimaryConnector.OnThreadAsync<NpgsqlConnection?>(() => Borrow(e.Message));
            bool isBorrowed = SucceedsWithin(idle, BorrowTimeout);
            if (isBorrowed)
                return idle.Result!;
            PrimaryConnector.Abandon(idle);
            throw;
        }
        catch (Exception e)
        {
            own?.Dispose();
            // The pool may know a login or a certificate that the node lacks, but cannot help with other errors.
            bool isOtherServerError =
                e is PostgresException refusal
                && !refusal.SqlState.StartsWith(LoginErrorClass, StringComparison.Ordinal);
            if (IsUnreachable(e) || isOtherServerError)
                throw;
            return Borrow(e.GetBaseException().Message);
        }
    }

    /// <summary>Returns the role that the application's connection initializer sets, if any.</summary>
    private object? ReadRole()
    {
        using NpgsqlConnection connection = Open();
        return connection.Run(connection.ConnectionTimeout, "SELECT quote_ident(nullif(current_user, session_user))");
    }

    private NpgsqlConnection Borrow(string reason)
    {
        // After one broken connection, Npgsql would avoid the primary for as long as a session lives.
        (login.Source as NpgsqlMultiHostDataSource)?.ClearDatabaseStates();
        NpgsqlConnection connection = Open();
        bool hadWarned = Interlocked.Exchange(ref hasWarned, true);
        if (!hadWarned)
            LogBorrowed(log, reason);
        return connection;
    }

    private NpgsqlConnection Open()
    {
        NpgsqlDataSource source = (login.Source as NpgsqlMultiHostDataSource)?.WithTargetSession(
            TargetSessionAttributes.Primary
        ) ?? login.Source;
        try
        {
            return source.OpenConnection();
        }
        catch (Exception e) when (e.GetBaseException() is NotSupportedException)
        {
            // The application's password provider or initializer has only an asynchronous form.
            return source.OpenConnectionAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    [LoggerMessage(
        EventId = 960,
        Level = LogLevel.Warning,
        Message = "The node has taken a connection from the application's pool, since it could not open its own. If "
            + "that is due to TLS or the login, give Paxtor a separate data source, which no request can fill. {Reason}"
    )]
    private static partial void LogBorrowed(ILogger log, string reason);
}
