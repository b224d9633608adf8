using System.ComponentModel;

namespace Paxtor.Raft;

/// <summary>The term and vote of a node. They must survive a restart; else a term could get two leaders.</summary>
/// <param name="Term">The latest term that the node has seen.</param>
/// <param name="Vote">The candidate that it voted for in that term; 0 if it has not voted.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct RaftHardState(ulong Term, ulong Vote);
