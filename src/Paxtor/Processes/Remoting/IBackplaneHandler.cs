using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>Receives the events of all links for the SignalR backplane, which shares them.</summary>
[OnLoop]
internal interface IBackplaneHandler
{
    /// <summary>Called when a link has a new connection, whether or not the other node has a backplane.</summary>
    void OnConnected(NodeLink link);

    /// <summary>Called when that connection has ended.</summary>
    /// <param name="link">The link.</param>
    /// <param name="hasStopped">Whether the other node has said that it shuts down.</param>
    void OnLost(NodeLink link, bool hasStopped);

    /// <summary>Called when an attempt to connect has failed.</summary>
    /// <param name="link">The link.</param>
    /// <param name="reason">Why, as a sentence.</param>
    void OnUnreachable(NodeLink link, string reason);

    /// <summary>Called with a frame of the backplane, which is valid only during the call.</summary>
    void OnFrame(NodeLink link, ReadOnlySpan<byte> frame);
}
