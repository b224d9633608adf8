using System.Data;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Paxtor.PostgreSql;

#pragma warning disable RS0030, VSTHRD110 // Its work is not on the loop, which waits for none of it.

/// <summary>
/// The third connection, for what a node can do without: it receives notifications, and vacuums. On the thread pool.
/// </summary>
/// <remarks>
/// Autovacuum comes once a minute at most, by when a busy cluster has left a million dead rows. Through a pooler,
/// <c>LISTEN</c> would stay on a connection that others use, so the node then connects only to vacuum.
/// </remarks>
/// <param name="settings">The settings.</param>
/// <param name="connector">Makes the connection.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The log.</param>
/// <param name="onListening">Called with whether notifications arrive from now on.</param>
/// <param name="onHint">Called for each notification.</param>
internal sealed partial class Listener(
    EngineSettings settings,
    Connector connector,
    TimeProvider time,
    ILogger log,
    Action<bool> onListening,
    Action<ChangeHint> onHint
) : IDisposable
{
    private const int VacuumSeconds = 600;

    /// <summary>Vacuuming takes at most this part of the time, however large the tables are.</summary>
    private const int VacuumShare = 20;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim vacuums = new(0);
    private (long At, TimeSpan Pause) vacuumed;
    private bool isPooled;
    private CancellationTokenSource? stopping;
    private Task<NpgsqlConnection?>? run;

    /// <summary>
    /// Stops and keeps the connection as a spare, or starts with a new one, since the primary may have changed. On the
    /// loop.
    /// </summary>
    public void SetRunning(bool runs)
    {
        if (runs == stopping is not null)
            return;
        _ = stopping?.CancelAsync();
        stopping = runs ? new CancellationTokenSource() : null;
        if (stopping?.Token is not { } stop)
        {
            onListening(false);
            return;
        }

        Connector.Abandon(run, mayBlock: false);
        using (ExecutionContext.SuppressFlow())
            run = Task.Run(() => RunAsync(stop), CancellationToken.None);
    }

    /// <summary>Returns the connection of a listener that has stopped, once. On the loop.</summary>
#pragma warning disable VSTHRD002 // The task is complete.
    public NpgsqlConnection? TakeSpare() =>
        run is { IsCompleted: true } ? Interlocked.Exchange(ref run, null).Result : null;
#pragma warning restore VSTHRD002

    /// <summary>Asks for a vacuum. Thread-safe.</summary>
    public void Vacuum()
    {
        if (vacuums.CurrentCount == 0)
            vacuums.Release();
    }

    public void Dispose()
    {
        _ = stopping?.CancelAsync();
        Connector.Abandon(run, mayBlock: false);
    }

    private async Task<NpgsqlConnection?> RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            NpgsqlConnection? connection = null;
            try
            {
                if (isPooled)
                    await vacuums.WaitAsync(stop).ConfigureAwait(false);
                connection = await Connector.OnThreadAsync(connector.Open).ConfigureAwait(false);
                await ServeAsync(connection, stop).ConfigureAwait(false);
                await connection.DisposeAsync().ConfigureAwait(false);
            }
#pragma warning disable CA1031 // The other connections report what is wrong with the server or the login.
            catch (Exception e)
#pragma warning restore CA1031
            {
                if (stop.IsCancellationRequested && connection?.State == ConnectionState.Open)
                    return connection;
                await (connection?.DisposeAsync() ?? default).ConfigureAwait(false);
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

        if (!await IsDirectAsync(connection, stop).ConfigureAwait(false))
        {
            isPooled = true;
            LogPooled(log, settings.Server);
            return;
        }

        connection.Notification += (_, e) => onHint(ChangeHint.Parse(e.Payload));
        await RunAsync(connection, $"LISTEN paxtor_{settings.ClusterId:x}", stop).ConfigureAwait(false);
        onListening(true);
        while (true)
        {
            if (await ListenAsync(connection, stop).ConfigureAwait(false))
                await VacuumAsync(connection, stop).ConfigureAwait(false);
            else
                await IsDirectAsync(connection, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Receives notifications until a vacuum is asked for (true), or the connection must be checked.</summary>
    private async Task<bool> ListenAsync(NpgsqlConnection connection, CancellationToken stop)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task<bool> asked = vacuums.WaitAsync(CheckInterval, over.Token);
        Task receiving = ReceiveAsync(connection, over.Token);
        await Task.WhenAny(asked, receiving).ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        await receiving.ConfigureAwait(false);
        return await asked.ConfigureAwait(false);
    }

    private static async Task ReceiveAsync(NpgsqlConnection connection, CancellationToken over)
    {
        try
        {
            // Npgsql can miss a cancellation that comes just as the wait begins. Only the timeout ends that wait.
            while (true)
                await connection.WaitAsync(CheckInterval * 2, over).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // The connection stays usable.
        }
    }

    private async Task<bool> IsDirectAsync(NpgsqlConnection connection, CancellationToken stop) =>
        await RunAsync(connection, "SELECT pg_backend_pid()", stop).ConfigureAwait(false) is int pid
        && pid == connection.ProcessID;

    /// <summary>Only the owner of a table may vacuum it. For other users this does nothing but warn.</summary>
    private async Task VacuumAsync(NpgsqlConnection connection, CancellationToken stop)
    {
        long began = time.GetTimestamp();
        if (time.GetElapsedTime(vacuumed.At, began) < vacuumed.Pause)
            return;
        string schema = Statements.Quote(settings.Schema);
        string tables = $"{schema}.paxtor_kv, {schema}.paxtor_changes, {schema}.paxtor_head, {schema}.paxtor_leases";
        await RunAsync(connection, $"VACUUM (SKIP_LOCKED, PARALLEL 0) {tables}", stop, VacuumSeconds)
            .ConfigureAwait(false);
        vacuumed = (began, time.GetElapsedTime(began) * VacuumShare);
    }

    private async Task<object?> RunAsync(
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
