using System.Collections.Concurrent;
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
internal sealed class PrimaryConnector(EngineSettings settings, TimeProvider time, ILogger log) : IDisposable
{
    /// <summary>How long one host may take before the next is tried too.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(300);

    /// <summary>After this long without a free connection, waiters for locks are suspected of holding all.</summary>
    private static readonly TimeSpan DeadlockTime = TimeSpan.FromSeconds(10);

    private readonly NpgsqlDataSource[] hosts = [.. settings.Hosts.Select(static create => create())];
    private readonly ApplicationPool? pool = settings.Login is null ? null : new(settings.Login, log);
    private readonly ConcurrentDictionary<(string Host, int Port), ServerContact> contacts = new();
    private volatile int primary;
    private long fullSince;

    /// <summary>Whether the node has one already, so that a full server cannot deadlock it.</summary>
    public bool HasConnection { get; set; }

    public int PoolSeconds => pool?.WaitSeconds ?? 0;

    /// <summary>The names for <see cref="OwnSockets"/> of the servers that leave the node without an answer.</summary>
    public string[] SilentPeers => [.. contacts.Values.Where(static c => c.IsSilent).SelectMany(static c => c.Peers)];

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
        long since = Volatile.Read(ref fullSince);
        if (since == 0)
            since = time.GetTimestamp();
        bool isFull = false;
        try
        {
            NpgsqlConnection connection = pool?.OpenOrBorrow(OpenOwn) ?? OpenOwn();
            _ = ContactOf(connection).LocateAsync();
            return connection;
        }
        // A denial fails the callers that wait for a session, so that they return their connections.
        catch (NpgsqlException e) when (ApplicationPool.IsFull(e))
        {
            isFull = !HasConnection;
            bool staysFull = isFull && time.GetElapsedTime(since) >= DeadlockTime;
            bool mayBeDeadlock = staysFull && (pool is not null || HasOtherConnections());
            if (!mayBeDeadlock)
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

    /// <summary>Returns the server of an open connection.</summary>
    public ServerContact ContactOf(NpgsqlConnection connection) => ContactOf(connection.Host!, connection.Port);

    /// <summary>Called while the node has a session. It no longer asks a former primary, which may be back.</summary>
    public void ForgetSilence()
    {
        foreach (ServerContact contact in contacts.Values)
            contact.EndWait();
    }

    public void Dispose() => Array.ForEach(hosts, static host => host.Dispose());

    private ServerContact ContactOf(string host, int port) =>
        contacts.GetOrAdd((host, port), key => new ServerContact(key.Host, key.Port, time, log));

    /// <summary>Whether this process has more than the node's attempts.</summary>
    private bool HasOtherConnections()
    {
        string[] peers = [.. contacts.Values.SelectMany(static contact => contact.Peers)];
        return OwnSockets.AreListed && OwnSockets.To(peers).Count() > 2 * hosts.Length;
    }

    /// <summary>Begins with the last primary. While one host is silent, the others are asked again and again.</summary>
    private NpgsqlConnection OpenOwn()
    {
        if (hosts.Length == 1)
            return OpenIfPrimary(hosts[0])!;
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
                    Task<NpgsqlConnection?>? attempt = attempts[i];
                    if (attempt is null || !attempt.IsCompleted)
                        continue;
                    attempts[i] = null;
                    refusals[i] = attempt.Exception?.InnerException;
                    ObjectDisposedException.ThrowIf(refusals[i] is ObjectDisposedException, this);
                    if (refusals[i] is null && attempt.Result is not null)
                    {
                        primary = i;
                        return attempt.Result;
                    }
                }
            }
        }
        finally
        {
            Array.ForEach(attempts, static attempt => Abandon(attempt));
        }

        // A server's answer says more than a host that is down.
        Exception? error = refusals.Values.OfType<Exception>().MinBy(ApplicationPool.IsUnreachable);
        if (error is not null)
            ExceptionDispatchInfo.Throw(error);
        throw new NpgsqlException("Each host is a standby.");
    }

    private NpgsqlConnection? OpenIfPrimary(NpgsqlDataSource host)
    {
        NpgsqlConnectionStringBuilder keywords = new(host.ConnectionString);
        ServerContact contact = ContactOf(keywords.Host!, keywords.Port);
        NpgsqlConnection connection = host.CreateConnection();
        bool isPrimary = false;
        try
        {
            settings.Login?.CopyTlsCallback(connection);
            contact.BeginWait();
            connection.Open();
            contact.EndWait();
            isPrimary =
                hosts.Length == 1 || connection.Run(settings.CommandSeconds, "SELECT pg_is_in_recovery()") is false;
            return isPrimary ? connection : null;
        }
        catch (Exception e) when (ServerContact.IsAnswer(e))
        {
            contact.EndWait();
            if (ApplicationPool.IsFull(e))
                _ = contact.LocateAsync();
            throw;
        }
        finally
        {
            if (!isPrimary)
                connection.Dispose();
        }
    }
}
