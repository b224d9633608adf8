using Paxtor.Foundation.Loop;

namespace Paxtor.Transport;

/// <summary>
/// Ends the use of secrets and certificates that this node no longer accepts, on the open connections.
/// </summary>
/// <remarks>
/// Most peers have the new secret too. So both nodes prove it on a new socket, to which the connection moves, and its
/// user notices nothing. What cannot be renewed is closed. Both happens to one connection after the other: a voter that
/// closed all at once would lose its quorum, and a thousand handshakes at once would delay its heartbeats. The
/// connections of revoked certificates are closed at once. Moving is preferred because closing a connection can trigger
/// an election, and breaks the links between actors.
/// </remarks>
[OnLoop]
internal sealed class CredentialSweep
{
    /// <summary>The longest wait for one peer, before the next one is asked or closed.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    private readonly PeerTable table;
    private readonly TlsIdentities identities;
    private readonly TimeSpan patience;
    private readonly LoopTimer timer;
    private Queue<Connection> toRenew = [],
        toClose = [];
    private long begunAt;
    private TimeSpan pause;
    private Peer? current;

    /// <param name="table">The peers.</param>
    /// <param name="identities">The present credentials of this node.</param>
    /// <param name="patience">The time in which peers can prove a new credential.</param>
    public CredentialSweep(PeerTable table, TlsIdentities identities, TimeSpan patience)
    {
        this.table = table;
        this.identities = identities;
        this.patience = patience;
        timer = table.Loop.CreateTimer(static s => ((CredentialSweep)s!).Next(), this);
    }

    /// <summary>Begins, or begins again, because the credentials of this node have changed.</summary>
    public void Begin()
    {
        List<Connection> refused = [.. table.Connections.Where(c => IsRefused(c.Info))];
        foreach (Connection connection in refused.Where(c => identities.HaveRevoked(c.Info.Proof!)))
            table.ConnectionLost(connection, "its certificate was revoked", isFault: false);
        toRenew = new Queue<Connection>(refused);
        toClose = new Queue<Connection>(refused);
        begunAt = table.Loop.Time.GetTimestamp();
        pause = patience / Math.Max(1, refused.Count);
        if (pause > LongestPause)
            pause = LongestPause;
        Next();
    }

    /// <summary>Whether this node does not accept a peer any more.</summary>
    public bool IsRefused(PeerInfo peer) => peer.Proof is { } proof && !identities.Accept(proof);

    /// <summary>
    /// Called when a connection has a new socket. Goes on, if the sweep waits for that peer. Begins, if the credential
    /// on that socket was deleted or revoked during its handshake.
    /// </summary>
    public void OnProven(Connection connection)
    {
        if (table.IsStopped)
            return;
        // A connection that is to be closed already must not gain time by a move.
        if (
            IsRefused(connection.Info)
            && (identities.HaveRevoked(connection.Info.Proof!) || !toClose.Contains(connection))
        )
            Begin();
        else if (connection.Peer == current)
            Next();
    }

    public void Stop() => timer.Cancel();

    private void Next()
    {
        timer.Cancel();
        current = null;
        TimeSpan left = patience - table.Loop.Time.GetElapsedTime(begunAt);
        Connection? old = Take(toRenew);
        // Peers are asked again, in turn. One may have been busy with an earlier renewal, or get the new secret late.
        if (old is null && left > pause && (old = Take(toClose)) is not null)
            toClose.Enqueue(old);
        if (old is not null)
        {
            current = old.Peer;
            timer.Arm(pause);
            if (old.IsDialed)
                table.DialAgain(old.Peer);
            else
                old.AskToRenew();
            return;
        }

        if (left > TimeSpan.Zero)
        {
            if (toClose.Count > 0)
                timer.Arm(left);
        }
        else if (Take(toClose) is { } kept)
        {
            current = kept.Peer;
            timer.Arm(pause);
            table.ConnectionLost(kept, "its secret or CA is no longer accepted", isFault: false);
        }
    }

    /// <summary>
    /// Takes the next connection that is still refused. One may be renewed by now, or the secret may be back.
    /// </summary>
    private Connection? Take(Queue<Connection> queue)
    {
        while (queue.TryDequeue(out Connection? next))
        {
            if (!next.IsClosed && IsRefused(next.Info))
                return next;
        }

        return null;
    }
}
