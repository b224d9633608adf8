namespace Paxtor.Raft;

/// <summary>The outcome of a <see cref="RaftNode.RequestReadIndex"/>.</summary>
/// <param name="Context">The context that the driver passed with the request.</param>
/// <param name="Index">
/// If confirmed: a read is linearizable when the state machine has applied all entries up to this index.
/// </param>
/// <param name="Confirmed">
/// False if the node lost the leadership first. Nothing was read, and the request may be sent to another node.
/// </param>
internal readonly record struct RaftReadState(ulong Context, ulong Index, bool Confirmed);

/// <summary>The result of <see cref="RaftNode.RequestReadIndex"/>.</summary>
internal enum RaftReadResult
{
    /// <summary>The request was accepted, and will produce exactly one <see cref="RaftReadState"/>.</summary>
    Accepted,

    /// <summary>This node is not the leader.</summary>
    NotLeader,

    /// <summary>Too many reads are waiting; see <see cref="RaftOptions.MaxPendingReads"/>.</summary>
    TooManyReads,
}
