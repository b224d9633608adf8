using Microsoft.Extensions.Logging;
using Npgsql;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.PostgreSql;

/// <summary>Keeps one connection open, and runs one call at a time on it.</summary>
/// <remarks>A node has two, and each stands in for the other while that is busy or down.</remarks>
[OnLoop]
internal sealed class StoreConnection : IDisposable
{
    /// <summary>Finds a dead connection before a request does, and keeps gateways from dropping an idle one.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    private readonly EventLoop loop;
    private readonly EngineSettings settings;
    private readonly PrimaryConnector connector;
    private readonly ILogger log;
    private readonly ReconnectSchedule reconnects = new();

    /// <summary>Times a call out. Between calls, it starts the next check or connection attempt.</summary>
    private readonly LoopTimer timer;
    private ConnectionThread thread;

    /// <summary>The callback of the call in flight; null if there is none.</summary>
    private Action<CallFailure?>? pendingCallback;

    public StoreConnection(EventLoop loop, EngineSettings settings, PrimaryConnector connector, ILogger log)
    {
        this.loop = loop;
        this.settings = settings;
        this.connector = connector;
        this.log = log;
        timer = loop.CreateTimer(static s => ((StoreConnection)s!).OnTimer(), this);
        thread = StartThread();
        timer.Arm(TimeSpan.Zero);
    }

    /// <summary>Returns the highest revision that the node has seen.</summary>
    public required Func<long> KnownRevision { get; init; }

    /// <summary>Returns an open connection to use when the server accepts no new one, or null.</summary>
    public required Func<NpgsqlConnection?> TakeSpare { get; init; }

    /// <summary>Called after each call and connection attempt, with its failure or null.</summary>
    public required Action<StoreConnection, CallFailure?> AfterEachCall { get; init; }

    /// <summary>The node's other connection.</summary>
    public StoreConnection Other { get; set; } = null!;

    /// <summary>See <see cref="ObservedLeases.IntervalScale"/>.</summary>
    public double IntervalScale { get; set; } = 1;

    public bool IsConnected { get; private set; }

    /// <summary>Why it is not connected; null if it is, and during the first attempt.</summary>
    public CallFailure? Failure { get; private set; }

    /// <summary>Why the node has no connection at all; null if it has one.</summary>
    public CallFailure? Outage => IsConnected || Other.IsConnected ? null : Failure ?? Other.Failure;

    /// <summary>The server that it was last connected to.</summary>
    public string? Endpoint { get; private set; }

    public string TimeoutMessage => $"PostgreSQL at {settings.Server} has not answered in time.";

    private bool IsIdle => IsConnected && pendingCallback is null;

    /// <summary>Returns the connection that can take a call now, preferably this one; null if neither can.</summary>
    public StoreConnection? FindIdle()
    {
        if (IsIdle)
            return this;
        return Other.IsIdle ? Other : null;
    }

    public RequestQueue<T> CreateQueue<T>()
        where T : Request => new(loop, settings.RequestTimeout, TimeoutMessage, () => Outage);

    /// <summary>Runs a call on the connection's thread, and then its callback on the loop. It must be idle.</summary>
    public void Send(RoutineCall call, Action<CallFailure?> onEnded) => Start(call, onEnded, spare: null);

    /// <summary>Finds out whether an idle connection still works. A busy one finds out from its call.</summary>
    public void Check()
    {
        if (IsIdle)
            Send(static (routines, known) => routines.CheckHistory(known), NoCallback);
    }

    public void Dispose()
    {
        timer.Dispose();
        thread.Abandon();
        SetConnected(false);
    }

    /// <summary>For the connection's own calls, whose failures <see cref="AfterEachCall"/> reports.</summary>
    private static void NoCallback(CallFailure? failure) { }

    private ConnectionThread StartThread() => new(loop, settings, connector, log, OnCallEnded);

    private void Start(RoutineCall call, Action<CallFailure?> onEnded, NpgsqlConnection? spare)
    {
        pendingCallback = onEnded;
        // Longer than Npgsql's own timeout, so this one only catches a call that hangs.
        long seconds = settings.CommandSeconds + 2L;
        if (!IsConnected)
            seconds = (seconds * reconnects.TimeoutFactor) + connector.PoolSeconds;
        timer.Arm(TimeSpan.FromSeconds(seconds));
        thread.Start(call, KnownRevision(), spare);
    }

    private void OnTimer()
    {
        if (pendingCallback is not null)
            AbandonCall();
        else if (IsConnected)
            Check();
        else
            Connect();
    }

    private void Connect()
    {
        NpgsqlConnection? spare = reconnects.KeepsFailing ? TakeSpare() : null;
        if (spare is null)
            Send(static (routines, known) => routines.Open(known), NoCallback);
        else
            Start(static (routines, known) => routines.OpenSpare(known), NoCallback, spare);
    }

    /// <remarks>
    /// After a timeout, Npgsql waits without limit for the server to confirm the cancellation. So the blocked thread
    /// is left to exit by itself, and a new one connects.
    /// </remarks>
    private void AbandonCall()
    {
        if (!IsConnected)
            reconnects.OnConnectTimedOut();
        thread.Abandon();
        thread = StartThread();
        OnCallEnded(new CallFailure(TimeoutMessage, FailureKind.Unknown), connectedTo: null);
    }

    private void OnCallEnded(CallFailure? failure, string? connectedTo)
    {
        Action<CallFailure?> callback = pendingCallback!;
        pendingCallback = null;

        bool wasConnected = IsConnected;
        SetConnected(connectedTo is not null);
        Endpoint = connectedTo ?? Endpoint;
        Failure = IsConnected ? null : failure;
        if (failure is not null)
            EngineMetrics.Failures.Add(1);

        reconnects.OnCallEnded(wasConnected, IsConnected, failure?.Kind);
        timer.Arm(IsConnected ? CheckInterval : Backoff.Jitter(reconnects.Delay * IntervalScale, loop.Random));

        callback(failure);
        AfterEachCall(this, failure);
    }

    private void SetConnected(bool isConnected)
    {
        if (isConnected != IsConnected)
            EngineMetrics.Connections.Add(isConnected ? 1 : -1);
        IsConnected = isConnected;
    }
}
