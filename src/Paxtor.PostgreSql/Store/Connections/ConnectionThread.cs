using Microsoft.Extensions.Logging;
using Npgsql;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>A blocking call to the database, given the highest revision that the node has seen.</summary>
internal delegate void RoutineCall(StoreRoutines routines, long known);

/// <summary>
/// Runs the calls of a <see cref="StoreConnection"/> on a dedicated thread, so that a starved thread pool cannot make
/// a session expire.
/// </summary>
/// <remarks>
/// The fields need no lock, since the loop and the thread take turns: <see cref="Start"/> hands over to the thread,
/// which posts this object to the loop to hand back.
/// </remarks>
#pragma warning disable CA1001 // The thread disposes what it owns.
internal sealed class ConnectionThread : LoopItem
#pragma warning restore CA1001
{
    private readonly EventLoop loop;
    private readonly EngineSettings settings;
    private readonly PrimaryConnector connector;
    private readonly ILogger log;
    private readonly Action<CallFailure?, string?> onCallEnded;

    /// <summary>Not a semaphore, which would spin and take the processor from the next caller.</summary>
    private readonly AutoResetEvent signal = new(initialState: false);
    private volatile bool isAbandoned;

    // Written by the loop.
    private RoutineCall? call;
    private long known;
    private NpgsqlConnection? spare;

    // Written by the thread.
    private StoreRoutines? routines;
    private ServerContact contact = null!;
    private CallFailure? failure;

    /// <summary>The server's endpoint, from the first successful call until the connection is closed.</summary>
    private string? connectedTo;

    public ConnectionThread(
        EventLoop loop,
        EngineSettings settings,
        PrimaryConnector connector,
        ILogger log,
        Action<CallFailure?, string?> onCallEnded
    )
    {
        this.loop = loop;
        this.settings = settings;
        this.connector = connector;
        this.log = log;
        this.onCallEnded = onCallEnded;
        new Thread(ServeCalls) { IsBackground = true, Name = "Paxtor PostgreSQL" }.UnsafeStart();
    }

    /// <summary>Starts a call. Without a connection, the thread first takes the spare or opens one.</summary>
    public void Start(RoutineCall nextCall, long knownRevision, NpgsqlConnection? spareConnection)
    {
        call = nextCall;
        known = knownRevision;
        spare = spareConnection;
        signal.Set();
    }

    /// <summary>Makes the thread close its connection and exit. A call in flight is never reported.</summary>
    public void Abandon()
    {
        isAbandoned = true;
        signal.Set();
    }

    /// <summary>Reports the result of a call. On the loop.</summary>
    public override void Run()
    {
        if (!isAbandoned)
            onCallEnded(failure, connectedTo);
    }

    private void ServeCalls()
    {
        signal.WaitOne();
        while (!isAbandoned)
        {
            failure = Try(Call);
            loop.PostInline(this);
            signal.WaitOne();
        }

        Try(Close);
    }

    private void Call()
    {
        if (routines is null)
        {
            NpgsqlConnection connection = spare ?? connector.Open();
            contact = connector.ContactOf(connection);
            routines = new StoreRoutines(settings, connection, log);
        }

        contact.BeginWait();
        try
        {
            call!(routines, known);
        }
        catch (PostgresException)
        {
            // An error is an answer too, so the server is not silent.
            contact.EndWait();
            throw;
        }

        contact.EndWait();
        connectedTo ??= routines.Endpoint;
    }

    private CallFailure? Try(Action action)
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
            CallFailure failed = CallFailure.Of(e, settings);
            CloseIfUnusable(failed, (e as PostgresException)?.SqlState);
            return failed;
        }
    }

    private void CloseIfUnusable(CallFailure failed, string? sqlState)
    {
        if (routines is null)
            return;
        bool isUsable = !failed.ClosesConnection && !routines.IsClosed && connectedTo is not null;
        if (isUsable)
            return;
        bool mayBeFormerPrimary = sqlState is PostgresErrorCodes.ReadOnlySqlTransaction or CallFailure.MustOpen;
        if (mayBeFormerPrimary)
            Try(routines.TerminateIfBorrowed);
        Try(Close);
    }

    private void Close()
    {
        // The fields are cleared first, since disposal can throw.
        StoreRoutines? closing = routines;
        routines = null;
        connectedTo = null;
        closing?.Dispose();
        spare?.Dispose();
    }
}
