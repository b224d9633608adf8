namespace Paxtor.Raft;

/// <summary>
/// Identifies a snapshot of the state machine. The driver stores and transfers its bytes; the core never sees them.
/// </summary>
/// <param name="Index">The last entry that the snapshot contains; 0 if it contains none.</param>
/// <param name="Term">The term of that entry.</param>
/// <param name="Configuration">The configuration as of that entry.</param>
internal sealed record RaftSnapshot(ulong Index, ulong Term, RaftConfiguration Configuration);
