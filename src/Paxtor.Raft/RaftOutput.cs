using System.Runtime.InteropServices;

namespace Paxtor.Raft;

/// <summary>
/// The work that a <see cref="RaftNode"/> hands to its driver through <see cref="RaftNode.TakeOutput"/>.
/// </summary>
/// <remarks>
/// The driver owns and reuses this object, whose contents are valid until the next turn. In each turn, it must:
/// <list type="number">
/// <item>send <see cref="Messages"/> immediately, since none of them depends on a pending write;</item>
/// <item>start writing <see cref="Persist"/>, and call <see cref="RaftNode.Persisted"/> when it is durable;</item>
/// <item>restore <see cref="RestoreSnapshot"/> into the state machine, then apply <see cref="Committed"/>;</item>
/// <item>complete the reads in <see cref="ReadStates"/>.</item>
/// </list>
/// </remarks>
internal sealed class RaftOutput
{
    internal List<RaftMessage> MessageList = [];
    internal List<RaftReadState> ReadStateList = [];

    /// <summary>The messages to send now, in order.</summary>
    public ReadOnlySpan<RaftMessage> Messages => CollectionsMarshal.AsSpan(MessageList);

    /// <summary>The data to make durable; <see cref="RaftPersistBatch.IsEmpty"/> if there is none.</summary>
    public RaftPersistBatch Persist { get; internal set; }

    /// <summary>
    /// A durable snapshot to restore into the state machine before <see cref="Committed"/> is applied. Null if there is
    /// none.
    /// </summary>
    public RaftSnapshot? RestoreSnapshot { get; internal set; }

    /// <summary>
    /// The entries to apply, in order, including <see cref="RaftEntryKind.Empty"/> ones. Each is committed, durable on
    /// this node, and delivered exactly once.
    /// </summary>
    public ReadOnlyMemory<RaftEntry> Committed { get; internal set; }

    /// <summary>The reads that were confirmed or have failed.</summary>
    public ReadOnlySpan<RaftReadState> ReadStates => CollectionsMarshal.AsSpan(ReadStateList);

    /// <summary>Whether the role, the term or the known leader has changed since the last output.</summary>
    public bool StatusChanged { get; internal set; }

    /// <summary>Whether there is nothing to do.</summary>
    public bool IsEmpty =>
        MessageList.Count == 0
        && Persist.IsEmpty
        && RestoreSnapshot is null
        && Committed.IsEmpty
        && ReadStateList.Count == 0
        && !StatusChanged;

    internal void Clear()
    {
        MessageList.Clear();
        ReadStateList.Clear();
        Persist = default;
        RestoreSnapshot = null;
        Committed = default;
        StatusChanged = false;
    }
}
