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
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // The application may trust only a root that it has set in code, where the node would trust all public ones.
    private readonly bool mayHideRoot =
        new NpgsqlConnectionStringBuilder(login.Source.ConnectionString) is
        { SslMode: >= SslMode.VerifyCA, RootCertificate: null };
    private Task<object?>? role;
    private bool hasWarned;

    /// <summary>How long the pool may take to report that it is full, if every connection comes from it.</summary>
    public int WaitSeconds =>
        mayHideRoot ? new NpgsqlConnectionStringBuilder(login.Source.ConnectionString).Timeout : 0;

    public static bool IsUnreachable(Exception error) =>
        error.GetBaseException() is SocketException or IOException or TimeoutException;

    /// <summary>Opens a connection outside the pool if that is possible.</summary>
    public NpgsqlConnection Avoid(Func<NpgsqlConnection> openOwn) =>
        mayHideRoot ? Borrow("Or set Root Certificate in its connection string.") : OpenOrBorrow(openOwn);

    public static bool IsFull(Exception error) =>
        error is PostgresException { SqlState: PostgresErrorCodes.TooManyConnections }
        || error.Message.Contains("pool has been exhausted", StringComparison.Ordinal)
        || (error.InnerException is AggregateException hosts && hosts.InnerExceptions.Any(IsFull));

    private NpgsqlConnection OpenOrBorrow(Func<NpgsqlConnection> openOwn)
    {
        Task<object?> asked = role = role is { Exception: null } known ? known : Connector.OnThreadAsync(ReadRole);
        NpgsqlConnection? own = null;
        try
        {
            own = openOwn();
            if (Task.WaitAny([asked], 2.5 * Patience) == 0 && asked is { Exception: null, Result: string name })
                own.Run(own.ConnectionTimeout, $"SET ROLE {name}");
            return own;
        }
        catch (PostgresException e) when (IsFull(e))
        {
            // The pool may have an idle connection. Otherwise the server may have a free one first.
            Task<NpgsqlConnection?> idle = Connector.OnThreadAsync<NpgsqlConnection?>(() => Borrow(e.Message));
            if (Task.WaitAny([idle], Patience) == 0 && idle.Exception is null)
                return idle.Result!;
            Connector.Abandon(idle);
            throw;
        }
        catch (Exception e)
        {
            own?.Dispose();
            // The class 28 has the refused logins.
            if (IsUnreachable(e) || e is PostgresException { SqlState: not ['2', '8', ..] })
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
        if (!Interlocked.Exchange(ref hasWarned, true))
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
