namespace Paxtor.Processes;

/// <summary>The limits of the connections between processes of different nodes.</summary>
internal sealed record RemotingOptions
{
    /// <summary>How long calls wait for a node that is not a member. It may have joined just now.</summary>
    public TimeSpan UnknownNodeTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long a connection that this node has opened for its processes can be idle before it is closed.
    /// </summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The most bytes collected for one node. Then calls and messages wait.</summary>
    public int MaxGatheredBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The most bytes of calls and messages that wait for one node. Above this limit, calls and messages are refused.
    /// Above twice the limit, the connection is closed.
    /// </summary>
    public int MaxWaitingBytes { get; init; } = 64 << 20;

    /// <summary>The most requests to other nodes without a reply.</summary>
    public int MaxRequests { get; init; } = 1 << 20;
}
