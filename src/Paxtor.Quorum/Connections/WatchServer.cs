using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Connections;

/// <summary>The watches of all connections. They get the changes that this voter has applied.</summary>
internal sealed class WatchServer
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// How long changes of a range that very many watch wait for more. Well below the time for which calls wait for a
    /// node that is not a member yet.
    /// </summary>
    private static readonly TimeSpan CrowdPause = TimeSpan.FromMilliseconds(200);

    private readonly StoreLimits limits;
    private readonly int maxPerConnection;
    private readonly Outbox outbox;
    private readonly StoreStateMachine machine;
    private readonly LoopTimer retry;
    private readonly LoopTimer crowd;
    private readonly List<PeerConnection> watching = [];
    private bool retryArmed;
    private bool crowdArmed;
    private bool refusing = true;

    public WatchServer(
        StoreLimits limits,
        int maxPerConnection,
        EventLoop loop,
        Outbox outbox,
        StoreStateMachine machine
    )
    {
        this.limits = limits;
        this.maxPerConnection = maxPerConnection;
        this.outbox = outbox;
        this.machine = machine;
        retry = loop.CreateTimer(static s => ((WatchServer)s!).Retry(), this);
        crowd = loop.CreateTimer(static s => ((WatchServer)s!).DeliverWaiting(), this);
        machine.Watches.OnWaiting = ArmCrowd;
    }

    /// <summary>Opens a watch for a client.</summary>
    public void Open(PeerConnection connection, in WatchOpenFrame frame)
    {
        if (!connection.IsConnected)
            return; // the frame came before the connection was lost
        if (connection.Watches is null)
        {
            connection.Watches = new ConnectionWatches(connection, outbox, machine, ArmRetry);
            watching.Add(connection);
        }

        ConnectionWatches watches = connection.Watches;
        if (frame.Watch == 0 || watches.Has(frame.Watch))
            throw new WireFormatException("the id of a watch is 0 or already in use");
        if (refusing)
            watches.End(frame.Watch, WatchEndReason.NoQuorum, "This voter has no quorum.");
        else if (watches.Count >= maxPerConnection)
            watches.End(
                frame.Watch,
                WatchEndReason.Overloaded,
                $"A connection may have at most {maxPerConnection} watches."
            );
        else if (TryRead(frame.Target, out WatchRequest? request, out string refusal))
            watches.Open(frame.Watch, request!);
        else
            watches.End(frame.Watch, WatchEndReason.Invalid, refusal);
    }

    /// <summary>Closes a watch for a client.</summary>
    public static void Close(PeerConnection connection, in WatchCloseFrame frame) =>
        connection.Watches?.Close(frame.Watch);

    /// <summary>Closes the watches of a lost connection.</summary>
    public void Forget(PeerConnection connection)
    {
        if (connection.Watches is null)
            return;
        connection.Watches.CloseAll();
        connection.Watches = null;
        watching.Remove(connection);
    }

    /// <summary>
    /// Ends all watches, and refuses new ones until <see cref="Resume"/>, because this voter has no quorum. So clients
    /// open their watches on other voters.
    /// </summary>
    public void Suspend()
    {
        if (refusing)
            return;
        refusing = true;
        foreach (PeerConnection connection in watching)
            connection.Watches!.EndAll(WatchEndReason.NoQuorum, "This voter has lost the quorum.");
    }

    /// <summary>Accepts watches again, because this voter has a quorum.</summary>
    public void Resume() => refusing = false;

    /// <summary>Closes all watches, because the voter stops.</summary>
    public void Stop()
    {
        retry.Cancel();
        crowd.Cancel();
        foreach (PeerConnection connection in watching)
        {
            connection.Watches!.CloseAll();
            connection.Watches = null;
        }

        watching.Clear();
    }

    private bool TryRead(ReadOnlySpan<byte> target, out WatchRequest? request, out string refusal)
    {
        try
        {
            request = StoreCodec.ReadWatchRequest(target, limits);
            refusal = "";
            return true;
        }
        catch (StoreException e)
        {
            request = null;
            refusal = e.Message;
            return false;
        }
    }

    private void ArmRetry()
    {
        if (retryArmed)
            return;
        retryArmed = true;
        retry.Arm(RetryPause);
    }

    private void ArmCrowd()
    {
        if (crowdArmed)
            return;
        crowdArmed = true;
        crowd.Arm(CrowdPause);
    }

    private void DeliverWaiting()
    {
        crowdArmed = false;
        machine.Watches.DeliverWaiting();
    }

    private void Retry()
    {
        retryArmed = false;
        foreach (PeerConnection connection in watching)
        {
            connection.Watches!.Retry();
            if (connection.Watches.IsBehind)
                ArmRetry();
        }
    }
}
