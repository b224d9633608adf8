using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using Npgsql;
using Paxtor.Foundation.Unix;

namespace Paxtor.PostgreSql;

#pragma warning disable VSTHRD002, VSTHRD110 // The caller's thread exists to block, and Abandon waits for nothing.

/// <summary>Opens the node's connections to the primary, without the thread pool. Thread-safe.</summary>
/// <remarks>
/// Npgsql tries several hosts in turn, and waits for the timeout of each silent one. So each host has its own data
/// source here, and the attempts overlap.
/// </remarks>
internal sealed class Connector(EngineSettings settings, TimeProvider time, ILogger log) : IDisposable
{
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan DeadlockTime = TimeSpan.FromSeconds(10);

    private readonly NpgsqlDataSource[] hosts = [.. settings.Hosts.Select(static create => create())];
    private readonly ApplicationPool? pool = settings.Login is { } login ? new(login, log) : null;
    private volatile int primary;
    private long fullSince;

    /// <summary>Whether the node has one already, so that a full server cannot deadlock it.</summary>
    public bool HasConnection { get; set; }

    public int PoolSeconds => pool?.WaitSeconds ?? 0;

    public static Task<T> OnThreadAsync<T>(Func<T> blocking) =>
        Task.Factory.StartNew(blocking, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Closes a connection that is not needed as soon as it is open, or observes its failure.</summary>
    public static void Abandon(Task<NpgsqlConnection?>? attempt, bool mayBlock = true) =>
        _ = attempt?.ContinueWith(
            static a => (a.Exception is null ? a.Result : null)?.Dispose(),
            CancellationToken.None,
            mayBlock ? TaskContinuationOptions.ExecuteSynchronously : TaskContinuationOptions.None,
            TaskScheduler.Default
        );

    /// <exception cref="PaxtorConfigurationException">The application may hold all connections.</exception>
    public NpgsqlConnection Open()
    {
        long since = Volatile.Read(ref fullSince) is not 0 and var earlier ? earlier : time.GetTimestamp();
        bool isFull = false;
        try
        {
            return pool?.Avoid(OpenOwn) ?? OpenOwn();
        }
        // A denial fails the callers that wait for a session, so that they return their connections.
        catch (NpgsqlException e) when (ApplicationPool.IsFull(e))
        {
            isFull = !HasConnection;
            TimeSpan shutOut = isFull ? time.GetElapsedTime(since) : default;
            if (pool is null && shutOut >= DeadlockTime / 2 && (!OwnSockets.AreListed || HasOtherConnections()))
            {
                NpgsqlConnection.ClearAllPools();
                since = OwnSockets.AreListed ? since : 0; // Otherwise every further attempt would clear them.
            }

            if (shutOut < DeadlockTime || (pool is null && !HasOtherConnections()))
                throw;
            throw new PaxtorConfigurationException(
                "PostgreSQL or the application's pool has no free connection for Paxtor. Acquire locks before opening "
                    + "a connection, and keep Maximum Pool Size below the server's limit."
            );
        }
        finally
        {
            Volatile.Write(ref fullSince, isFull ? since : 0);
        }
    }

    public void Dispose() => Array.ForEach(hosts, static host => host.Dispose());

    /// <summary>Whether this process has more than the node's attempts.</summary>
    private bool HasOtherConnections()
    {
        int[] ports = [.. hosts.Select(static host => new NpgsqlConnectionStringBuilder(host.ConnectionString).Port)];
        return OwnSockets.AreListed && OwnSockets.To(ports).Count() > 2 * hosts.Length;
    }

    /// <summary>Begins with the last primary. While one host is silent, the others are asked again and again.</summary>
    private NpgsqlConnection OpenOwn()
    {
        if (hosts is [var only])
            return OpenIfPrimary(only)!;
        var attempts = new Task<NpgsqlConnection?>?[hosts.Length];
        Dictionary<int, Exception?> refusals = [];
        try
        {
            for (int turn = primary; refusals.Count < hosts.Length; turn = (turn + 1) % hosts.Length)
            {
                NpgsqlDataSource host = hosts[turn];
                attempts[turn] ??= OnThreadAsync(() => OpenIfPrimary(host));
                Task.WaitAny([.. attempts.OfType<Task>()], HeadStart);
                for (int i = 0; i < hosts.Length; i++)
                {
                    if (attempts[i] is not { IsCompleted: true } ended)
                        continue;
                    attempts[i] = null;
                    refusals[i] = ended.Exception?.InnerException;
                    ObjectDisposedException.ThrowIf(refusals[i] is ObjectDisposedException, this);
                    if (refusals[i] is null && ended.Result is { } connection)
                    {
                        primary = i;
                        return connection;
                    }
                }
            }
        }
        finally
        {
            Array.ForEach(attempts, static attempt => Abandon(attempt));
        }

        // A server's answer says more than a host that is down.
        if (refusals.Values.OfType<Exception>().MinBy(ApplicationPool.IsUnreachable) is { } error)
            ExceptionDispatchInfo.Throw(error);
        throw new NpgsqlException("Each host is a standby.");
    }

    private NpgsqlConnection? OpenIfPrimary(NpgsqlDataSource host)
    {
        NpgsqlConnection connection = host.CreateConnection();
        bool isPrimary = false;
        try
        {
            settings.Login?.CopyTlsCallbacks(connection);
            connection.Open();
            isPrimary =
                hosts.Length == 1 || connection.Run(settings.CommandSeconds, "SELECT pg_is_in_recovery()") is false;
            return isPrimary ? connection : null;
        }
        finally
        {
            if (!isPrimary)
                connection.Dispose();
        }
    }
}
