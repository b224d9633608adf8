using Paxtor.Foundation.Loop;
using Paxtor.Transport;

namespace Paxtor.Processes;

/// <summary>Connects a <see cref="NodeLink"/> whose frames wait, or tells it why that failed.</summary>
[OnLoop]
internal sealed class LinkDialer(Remoting remoting, NodeLink link)
{
    /// <summary>Runs only while the link is in <see cref="Remoting.Connecting"/>.</summary>
    private LoopTimer? timer;

    /// <summary>The connection that it has opened and not closed. There is at most one.</summary>
    private PeerId? opened;

    /// <summary>The member that is being connected to. Null if the node was no member at that time.</summary>
    private Member? target;

    /// <summary>Why the last attempt to dial has failed. Null after a hello.</summary>
    public string? LastFailure { get; set; }

    /// <summary>Whether this node opened the present connection for its processes, and so may close it.</summary>
    public bool OwnsConnection => opened is not null && link.Epoch != 0;

    private string Name => link.Name;

    /// <summary>Begins to connect, or fails the waiting frames with a reason.</summary>
    public void Connect()
    {
        if (!link.IsConnecting)
            return;
        if (remoting.IsClosed)
        {
            link.Close(inOrder: false);
            return;
        }

        if (remoting.Access.Role == AccessRole.Viewer)
        {
            link.Abandon(KeyAccess.ViewerOnlyReads(remoting.Network.LocalName));
            return;
        }

        remoting.Connecting.Add(link);
        timer ??= remoting.Loop.CreateTimer(static s => ((LinkDialer)s!).OnTimeout(), this);
        TimeSpan timeout = remoting.Loop.Timeouts.PeerConnection;
        target = remoting.Members.Find(Name);
        if (link.Peer is null && opened is null && !remoting.IsKeptByQuorum(Name))
        {
            if (target?.Endpoint is { } endpoint)
            {
                if (!TryOpen(endpoint))
                    return;
            }
            else if (target is not null)
            {
                link.Abandon(
                    $"{Name} is unreachable, because it is not listening and has not connected to this node: "
                        + EndpointAdvice.ToListen(Name, remoting.Listens ? null : remoting.Section)
                );
                return;
            }
            else if (remoting.Members.IsLoaded)
            {
                timeout = remoting.Options.UnknownNodeTimeout;
            }
        }
        else if (link.Peer is null && target is not null)
        {
            // The node may have started again. Then the next attempt would come late.
            remoting.Network.DialNow(Name);
        }

        timer.Arm(timeout);
    }

    /// <summary>Called when an attempt to dial has failed.</summary>
    public void OnDialFailed(string reason)
    {
        LastFailure = reason;
        if (!link.IsConnecting)
            return;
        string advice = EndpointAdvice.For(opened is not null ? target?.Endpoint : null, remoting.Section);
        link.Abandon($"{Name} is unreachable: {reason.TrimEnd('.')}.{advice}");
    }

    /// <summary>
    /// Called when the list of members has changed. Connects only while the node is a member. Each attempt has its own
    /// time-out, and other nodes may join and leave all the time.
    /// </summary>
    public void OnMembersChanged()
    {
        if (!link.IsConnecting)
            return;
        Member? member = remoting.Members.Find(Name);
        if (member is null && target is { HasLeft: true })
            link.Abandon($"{Name} is unreachable: its session has ended.");
        else if (member is not null && !ReferenceEquals(member, target) && link.Peer is null && opened is null)
            Connect();
    }

    public void Stop()
    {
        timer?.Cancel();
        remoting.Connecting.Remove(link);
    }

    public void CloseIfOwned()
    {
        if (opened is not { } own)
            return;
        opened = null;
        if (!remoting.IsKeptByQuorum(Name)) // it may vote by now
            remoting.Network.Close(own);
    }

    private bool TryOpen(string endpoint)
    {
        Invariants.Assert(opened is null);
        try
        {
            opened = remoting.Network.Open(Name, endpoint);
            return true;
        }
        catch (TransportException e)
        {
            link.Abandon($"Cannot connect to {Name}: {e.Message}");
            return false;
        }
    }

    private void OnTimeout()
    {
        if (!link.IsConnecting)
            return;
        double seconds = remoting.Loop.Timeouts.PeerConnection.TotalSeconds;
        string why =
            link.Peer is not null ? "it is connected, but sends nothing; it is paused, or uses another database or etcd"
            : remoting.IsKeptByQuorum(Name) || opened is not null
                ? $"no connection within {seconds} s{(LastFailure is null ? "" : $" ({LastFailure})")}"
            : remoting.Members.IsLoaded ? "no node with this name has a session"
            : "the nodes of the cluster are not known yet";
        string advice = EndpointAdvice.For(
            link.Peer is null && opened is not null ? target?.Endpoint : null,
            remoting.Section
        );
        link.Abandon($"{Name} is unreachable: {why}.{advice}");
    }
}
