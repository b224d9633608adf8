using System.Data;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Paxtor.PostgreSql;

#pragma warning disable RS0030, VSTHRD110 // Its work is not on the loop, which waits for none of it.

/// <summary>
/// The third connection, for what a node can do without: it receives notifications, and vacuums. On the thread pool.
/// </summary>
/// <remarks>
/// Through a pooler, <c>LISTEN</c> would stay on a connection that others use, so the node then connects only to
/// vacuum. <paramref name="onListening"/> is told whether notifications arrive from now on.
/// </remarks>
internal sealed partial class NotificationListener(
    EngineSettings settings,
    PrimaryConnector connector,
    TimeProvider time,
    ILogger log,
    Action<bool> onListening,
    Action<ChangeHint> onHint
) : IDisposable
{
    private const int VacuumSeconds = 600;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim vacuumRequests = new(0);
    private readonly VacuumSchedule vacuumSchedule = new(time);
    private bool isPooled;

    /// <summary>Null while the listener is stopped.</summary>
    private CancellationTokenSource? stopping;

    /// <summary>The latest run. After a stop, its result is the spare connection, if that is still open.</summary>
    private Task<NpgsqlConnection?>? run;

    /// <summary>Starts, unless it is running. On the loop.</summary>
    public void Start()
    {
        if (stopping is not null)
            return;
        stopping = new CancellationTokenSource();
        // The spare is not reused, since the primary may have changed.
        PrimaryConnector.Abandon(run, mayBlock: false);
        StartRun(stopping.Token);
    }

    /// <summary>Stops, and keeps the connection as a spare. On the loop.</summary>
    public void Stop()
    {
        if (stopping is null)
            return;
        _ = stopping.CancelAsync();
        stopping = null;
        onListening(false);
    }

    /// <summary>Returns the connection of a listener that has stopped, once. On the loop.</summary>
    public NpgsqlConnection? TakeSpare()
    {
        Task<NpgsqlConnection?>? stopped = run;
        if (stopped is null || !stopped.IsCompleted)
            return null;
        run = null;
#pragma warning disable VSTHRD002 // The task is complete.
        return stopped.Result;
#pragma warning restore VSTHRD002
    }

    /// <summary>Asks for a vacuum. Thread-safe.</summary>
    public void RequestVacuum()
    {
        if (vacuumRequests.CurrentCount == 0)
            vacuumRequests.Release();
    }

    public void Dispose()
    {
        _ = stopping?.CancelAsync();
        PrimaryConnector.Abandon(run, mayBlock: false);
    }

    private void StartRun(CancellationToken stop)
    {
        using (ExecutionContext.SuppressFlow())
            run = Task.Run(() => RunAsync(stop), CancellationToken.None);
    }

    private async Task<NpgsqlConnection?> RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            NpgsqlConnection? connection = null;
            try
            {
                if (isPooled)
                    await vacuumRequests.WaitAsync(stop).ConfigureAwait(false);
                connection = await PrimaryConnector.OnThreadAsync(connector.Open).ConfigureAwait(false);
                await ServeAsync(connection, stop).ConfigureAwait(false);
                await connection.DisposeAsync().ConfigureAwait(false);
            }
#pragma warning disable CA1031 // The other connections report what is wrong with the server or the login.
            catch (Exception e)
#pragma warning restore CA1031
            {
                if (stop.IsCancellationRequested && connection?.State == ConnectionState.Open)
                    return connection;
                if (connection is not null)
                    await connection.DisposeAsync().ConfigureAwait(false);
                if (stop.IsCancellationRequested)
                    break;
                LogFailed(log, e.Message);
                onListening(false);
                await Task.Delay(RetryPause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        return null;
    }

    private async Task ServeAsync(NpgsqlConnection connection, CancellationToken stop)
    {
        if (isPooled)
        {
            await VacuumAsync(connection, stop).ConfigureAwait(false);
            return;
        }

        // A pooler makes up the process id.
        int? backend = await ReadBackendIdAsync(connection, stop).ConfigureAwait(false);
        if (backend != connection.ProcessID)
        {
            isPooled = true;
            LogPooled(log, settings.Server);
            return;
        }

        connection.Notification += (_, e) => onHint(ChangeHint.Parse(e.Payload));
        await ExecuteAsync(connection, $"LISTEN paxtor_{settings.ClusterId:x}", stop).ConfigureAwait(false);
        onListening(true);
        while (true)
        {
            bool isVacuumRequested = await ListenAsync(connection, stop).ConfigureAwait(false);
            // Reading the id detects a dead connection, which listening alone never would.
            if (isVacuumRequested)
                await VacuumAsync(connection, stop).ConfigureAwait(false);
            else
                await ReadBackendIdAsync(connection, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Receives notifications until a vacuum is asked for (true), or the connection must be checked.</summary>
    private async Task<bool> ListenAsync(NpgsqlConnection connection, CancellationToken stop)
    {
        using CancellationTokenSource stopReceiving = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task<bool> vacuumRequest = vacuumRequests.WaitAsync(CheckInterval, stopReceiving.Token);
        Task receiving = ReceiveAsync(connection, stopReceiving.Token);
        await Task.WhenAny(vacuumRequest, receiving).ConfigureAwait(false);
        await stopReceiving.CancelAsync().ConfigureAwait(false);
        await receiving.ConfigureAwait(false);
        return await vacuumRequest.ConfigureAwait(false);
    }

    private static async Task ReceiveAsync(NpgsqlConnection connection, CancellationToken stopReceiving)
    {
        try
        {
            // Npgsql can miss a cancellation that comes just as the wait begins. Only the timeout ends that wait.
            while (true)
                await connection.WaitAsync(CheckInterval * 2, stopReceiving).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopReceiving.IsCancellationRequested)
        {
            // The connection stays usable.
        }
    }

    private async Task<int?> ReadBackendIdAsync(NpgsqlConnection connection, CancellationToken stop) =>
        await ExecuteAsync(connection, "SELECT pg_backend_pid()", stop).ConfigureAwait(false) as int?;

    /// <summary>Only the owner of a table may vacuum it. For other users this does nothing but warn.</summary>
    private async Task VacuumAsync(NpgsqlConnection connection, CancellationToken stop)
    {
        if (vacuumSchedule.IsCoolingDown)
            return;
        long startedAt = time.GetTimestamp();
        string schema = Statements.Quote(settings.Schema);
        string tables = $"{schema}.paxtor_kv, {schema}.paxtor_changes, {schema}.paxtor_head, {schema}.paxtor_leases";
        await ExecuteAsync(connection, $"VACUUM (SKIP_LOCKED, PARALLEL 0) {tables}", stop, VacuumSeconds)
            .ConfigureAwait(false);
        vacuumSchedule.OnVacuumed(startedAt);
    }

    private async Task<object?> ExecuteAsync(
        NpgsqlConnection connection,
        string sql,
        CancellationToken stop,
        int seconds = 0
    )
    {
        NpgsqlCommand command = connection.Command(Math.Max(seconds, settings.CommandSeconds), sql);
        await using (command.ConfigureAwait(false))
            return await command.ExecuteScalarAsync(stop).ConfigureAwait(false);
    }

    [LoggerMessage(
        EventId = 955,
        Level = LogLevel.Debug,
        Message = "The connection for notifications has failed, so watches poll until it is back: {Reason}"
    )]
    private static partial void LogFailed(ILogger log, string reason);

    [LoggerMessage(
        EventId = 956,
        Level = LogLevel.Information,
        Message = "{Server} is a connection pooler, which passes no notifications. Waiters poll instead."
    )]
    private static partial void LogPooled(ILogger log, string server);
}
