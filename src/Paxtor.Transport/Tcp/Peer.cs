using Paxtor.Foundation.Loop;

namespace Paxtor.Transport;

/// <summary>
/// A peer of this node. As a loop item, it notifies the handler of a lost connection. So the handler is never called
/// within its own call.
/// </summary>
internal sealed class Peer(PeerTable table, PeerId id, string name, bool isArbiter) : LoopItem
{
    private bool disconnectPending;
    private bool queued;

    public PeerId Id => id;

    public string Name => name;

    /// <summary>Whether this node decides which connection is used. The node whose name comes first does.</summary>
    public bool IsArbiter => isArbiter;

    /// <summary>The address to dial; null if it is not dialed.</summary>
    public Endpoint? Endpoint { get; set; }

    /// <summary>The addresses that are tried in turn.</summary>
    public Endpoint[] Endpoints { get; set; } = [];

    /// <summary>Goes on to the next address, because the present one has failed.</summary>
    /// <returns>False if all were tried, and it begins again with the first.</returns>
    public bool TryNextEndpoint()
    {
        int next = (Array.IndexOf(Endpoints, Endpoint) + 1) % Endpoints.Length;
        Endpoint = Endpoints[next];
        return next > 0;
    }

    public Connection? Connection { get; set; }

    public DialAttempt? Dial { get; set; }

    /// <summary>Whether the last attempt to dial has failed in a way that a pause does not explain.</summary>
    public bool IsUnreachable { get; set; }

    /// <summary>The timer for the next attempt to dial. The first <see cref="PeerTable.Open"/> makes it.</summary>
    public LoopTimer? Retry { get; set; }

    /// <summary>The timestamp of its last lost connection; 0 if it never had one.</summary>
    public long LostAt { get; set; }

    /// <summary>
    /// Whether another peer may get its id: it is not connected, the handler knows that, and this node does not dial
    /// it.
    /// </summary>
    public bool IsForgettable => Connection is null && Retry is null && Dial is null && !disconnectPending && !queued;

    /// <summary>The delayed attempts to dial so far. Null if the next attempt needs no delay.</summary>
    public int? Redials { get; set; } = 0;

    /// <summary>The last decision that the arbiter made, or that the other node received.</summary>
    public ulong Decision { get; set; }

    /// <summary>The incarnation of the arbiter that made <see cref="Decision"/>, on the other node.</summary>
    public ulong DecisionIncarnation { get; set; }

    /// <summary>Posts the notification of a lost connection. The handler gets it before the next connection.</summary>
    public void PostDisconnected()
    {
        disconnectPending = true;
        if (queued)
            return;
        queued = true;
        table.Loop.Post(this);
    }

    public void NotifyDisconnected()
    {
        if (!disconnectPending)
            return;
        disconnectPending = false;
        table.Handler.OnDisconnected(id);
    }

    public override void Run()
    {
        queued = false;
        if (table.IsStopped)
            return;
        NotifyDisconnected();
        table.DialSoon(this);
    }
}

/// <summary>An attempt to connect to a peer. As a loop item, it reports its end to the table.</summary>
internal sealed class DialAttempt(
    PeerTable table,
    Peer peer,
    Endpoint endpoint,
    Hello hello,
    CancellationToken stopping
) : LoopItem, IDisposable
{
    private readonly CancellationTokenSource cancelled = CancellationTokenSource.CreateLinkedTokenSource(stopping);

    public Peer Peer => peer;

    public Endpoint Endpoint => endpoint;

    /// <summary>The hello of this node.</summary>
    public Hello Hello => hello;

    /// <summary>The reason of its failure, for people; null without one. Set before it is posted.</summary>
    public string? Failure { get; set; }

    /// <summary>Whether the peer's system has accepted the socket, but the handshake has timed out.</summary>
    public bool IsUnanswered { get; set; }

    public CancellationToken Cancelled => cancelled.Token;

    /// <summary>Ends the attempt, because there is another connection, or the peer was closed. On the loop.</summary>
    public void Cancel() => cancelled.Cancel();

    public override void Run() => table.DialEnded(this);

    public void Dispose() => cancelled.Dispose();
}
