using Microsoft.Extensions.Logging;
using Npgsql;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;

namespace Paxtor.PostgreSql;

/// <summary>Keeps one connection open, and runs one call at a time on it. On the loop.</summary>
/// <remarks>
/// The connection has a thread of its own, so a starved thread pool ends no session. After a time-out, Npgsql waits
/// without limit for the server to confirm the cancellation. So the thread of a call that does not return is left to
/// end by itself, and a new one connects.
/// </remarks>
internal sealed class Lane : IDisposable
{
    private static readonly Backoff ConnectBackoff = Backoff.FromSeconds(0.04, 1);

    /// <summary>Finds a dead connection before a request does, and keeps gateways from dropping an idle one.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    private readonly EventLoop loop;
    private readonly EngineSettings settings;
    private readonly Connector connector;
    private readonly ILogger log;
    private readonly Func<long> known;
    private readonly LoopTimer timer;
    private Worker? worker;
    private Action<Failure?>? onEnded;
    private bool isConnected;
    private int failures;
    private int silences;

    /// <param name="loop">The loop.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="connector">Makes the connections.</param>
    /// <param name="log">The log.</param>
    /// <param name="known">Returns the highest revision that the node has seen.</param>
    public Lane(EventLoop loop, EngineSettings settings, Connector connector, ILogger log, Func<long> known)
    {
        this.loop = loop;
        this.settings = settings;
        this.connector = connector;
        this.log = log;
        this.known = known;
        timer = loop.CreateTimer(static s => ((Lane)s!).OnTimer(), this);
        worker = new Worker(this);
        timer.Arm(TimeSpan.Zero);
    }

    /// <summary>Called after each call, with its failure or null.</summary>
    public Action<Failure?>? OnAnswer { get; set; }

    /// <summary>Returns an open connection for a lane that has failed to get a new one, or null.</summary>
    public required Func<NpgsqlConnection?> TakeSpare { get; init; }

    /// <summary>The node's other lane.</summary>
    public Lane Other { get; set; } = null!;

    /// <summary>See <see cref="LeaseExpiry.PaceWith"/>.</summary>
    public double Pace { get; set; } = 1;

    /// <summary>The lane that can take a call now, preferably this one, or null.</summary>
    public Lane? Free =>
        IsIdle ? this
        : Other.IsIdle ? Other
        : null;

    /// <summary>Why the node has no connection; null if either lane has one.</summary>
    public Failure? Outage => isConnected || Other.isConnected ? null : Failure ?? Other.Failure;

    /// <summary>Why there is no connection; null if there is one, and before the first attempt has ended.</summary>
    public Failure? Failure { get; private set; }

    public bool IsConnected => isConnected;

    /// <summary>The server of the last connection.</summary>
    public string? Endpoint { get; private set; }

    public string Silence => $"PostgreSQL at {settings.Server} has not answered in time.";

    private bool IsIdle => isConnected && onEnded is null;

    /// <summary>Runs a call on the thread of the connection, with the known revision. The lane must be idle.</summary>
    public void Send(Action<Link, long> call, Action<Failure?> ended, NpgsqlConnection? spare = null)
    {
        onEnded = ended;
        // A server that is slow to connect gets twice the time with each attempt.
        long seconds = (settings.CommandSeconds + 2L) << silences;
        timer.Arm(TimeSpan.FromSeconds(isConnected ? seconds : seconds + connector.PoolSeconds));
        worker!.Start(call, known(), spare);
    }

    /// <summary>Checks an idle connection, because another one has failed.</summary>
    public void Check()
    {
        if (IsIdle)
            Send(static (link, revision) => link.Check(revision), Ignore);
    }

    public void Dispose()
    {
        timer.Dispose();
        worker?.End();
        worker = null;
        SetConnected(false);
    }

    private static void Ignore(Failure? failure) { }

    private void SetConnected(bool connected)
    {
        if (connected != isConnected)
            EngineMetrics.Connections.Add(connected ? 1 : -1);
        isConnected = connected;
        silences = connected ? 0 : silences;
    }

    private void OnTimer()
    {
        if (onEnded is not null)
        {
            silences = isConnected ? 0 : Math.Min(silences + 1, 3);
            worker!.End();
            worker = new Worker(this);
            Ended(new Failure(Silence, FailureKind.Unknown), null);
        }
        else if (isConnected)
            Check();
        else if (failures > 1 && TakeSpare() is { } spare)
            Send(static (link, revision) => link.Adopt(revision), Ignore, spare);
        else
            Send(static (link, revision) => link.Open(revision), Ignore);
    }

    private void Ended(Failure? failure, string? endpoint)
    {
        Action<Failure?> ended = onEnded!;
        onEnded = null;
        bool wasConnected = isConnected;
        SetConnected(endpoint is not null);
        if (failure is not null)
            EngineMetrics.Failures.Add(1);
        Endpoint = endpoint ?? Endpoint;
        Failure = isConnected ? null : failure;
        // A server may accept connections, and fail every call.
        if (wasConnected && (isConnected || failure?.Kind == FailureKind.Rejected))
            failures = 0;
        else if (!isConnected)
            failures = Math.Min(failures + 1, 10);
        // At once, then after 40 ms, 80 ms and so on.
        TimeSpan pause = failures > 1 ? ConnectBackoff.Delay(failures - 2) : TimeSpan.Zero;
        timer.Arm(isConnected ? CheckInterval : Backoff.Jitter(pause * Pace, loop.Random));
        ended(failure);
        OnAnswer?.Invoke(failure);
    }

    /// <summary>The thread and its connection.</summary>
#pragma warning disable CA1001 // The thread disposes what it owns.
    private sealed class Worker : LoopItem
#pragma warning restore CA1001
    {
        private readonly Lane lane;

        /// <summary>A semaphore would spin, and take the processor from the next caller.</summary>
        private readonly AutoResetEvent signal = new(initialState: false);
        private Action<Link, long>? call;
        private long known;
        private NpgsqlConnection? spare;
        private volatile bool ends;
        private Link? link;
        private ServerContact contact = null!;
        private string? endpoint;
        private Failure? failure;

        public Worker(Lane lane)
        {
            this.lane = lane;
            new Thread(Work) { IsBackground = true, Name = "Paxtor PostgreSQL" }.UnsafeStart();
        }

        public void Start(Action<Link, long> next, long revision, NpgsqlConnection? connection)
        {
            (call, known, spare) = (next, revision, connection);
            signal.Set();
        }

        public void End()
        {
            ends = true;
            signal.Set();
        }

        public override void Run()
        {
            if (lane.worker == this)
                lane.Ended(failure, endpoint);
        }

        private void Work()
        {
            for (signal.WaitOne(); !ends; signal.WaitOne())
            {
                failure = Try(Call);
                lane.loop.PostInline(this);
            }

            Try(Close);
        }

        private void Call()
        {
            if (link is null)
            {
                NpgsqlConnection connection = spare ?? lane.connector.Open();
                contact = lane.connector.ContactOf(connection);
                link = new Link(lane.settings, connection, lane.log);
            }

            long begun = lane.loop.Time.GetTimestamp();
            while (true)
            {
                try
                {
                    contact.BeginWait();
                    call!(link, known);
                    contact.EndWait();
                    endpoint ??= link.Endpoint;
                    return;
                }
                catch (PostgresException e)
                {
                    contact.EndWait();
                    // The stored routines fix the lock timeout, so only a repetition lengthens it.
                    bool repeats =
                        e is { SqlState: PostgresErrorCodes.LockNotAvailable, InvariantSeverity: "ERROR" }
                        && !ends
                        && lane.loop.Time.GetElapsedTime(begun) < lane.loop.StallAllowance;
                    if (!repeats)
                        throw;
                }
            }
        }

        private void Close()
        {
            Link? closed = link;
            (link, endpoint) = (null, null);
            closed?.Dispose();
            spare?.Dispose();
        }

        private Failure? Try(Action action)
        {
            try
            {
                action();
                return null;
            }
#pragma warning disable CA1031 // Password providers and certificate callbacks of the application run here too.
            catch (Exception e)
#pragma warning restore CA1031
            {
                Failure failed = Failure.Of(e, lane.settings);
                if (link is not null && (failed.ClosesConnection || link.IsClosed || endpoint is null))
                {
                    // The server may no longer be the primary.
                    if (
                        e is PostgresException
                        {
                            SqlState: PostgresErrorCodes.ReadOnlySqlTransaction or Failure.MustOpen
                        }
                    )
                        Try(link.Spoil);
                    Try(Close);
                }

                return failed;
            }
        }
    }
}
