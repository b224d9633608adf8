namespace Paxtor.Raft;

/// <summary>A node's term and vote, which must survive a restart so that no term has two leaders.</summary>
/// <param name="Term">The latest term that the node has seen.</param>
/// <param name="Vote">The candidate that it voted for in that term; 0 if it has not voted.</param>
internal readonly record struct RaftHardState(ulong Term, ulong Vote);
