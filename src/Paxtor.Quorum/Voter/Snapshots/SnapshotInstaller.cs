using Paxtor.Quorum.Connections;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Receives a snapshot in parts. When it is complete, the core gets the InstallSnapshot message. The core first makes
/// the snapshot durable, and then replaces the state. Only one snapshot is received at a time: that of the latest
/// leader.
/// </summary>
internal sealed class SnapshotInstaller(
    QuorumVoterOptions options,
    RaftNode raft,
    StoreStateMachine machine,
    Outbox outbox
)
{
    private SnapshotReceiver? receiver;
    private PeerConnection? sender;
    private ulong senderTerm;
    private readonly List<SnapshotData> whole = [];

    /// <summary>The name of the voter that sent the last snapshot.</summary>
    public string SenderName => sender?.Name ?? "";

    /// <summary>Handles a part of a snapshot.</summary>
    public void OnPart(PeerConnection from, in SnapshotChunkFrame frame)
    {
        // A disk that hangs would collect snapshots in memory. Without an answer, the leader tries again in 10 s.
        if (whole.Count > 1)
            return;
        RaftSnapshot meta = frame.Describe();
        if (!raft.WantsSnapshot(frame.Term, meta.Index))
        {
            bool have = frame.Term >= raft.Term && meta.Index <= raft.Commit;
            Answer(from, frame, have ? SnapshotAnswer.Done : SnapshotAnswer.Refused, 0);
            return;
        }

        if (
            receiver is null
            || !ReferenceEquals(sender, from)
            || senderTerm != frame.Term
            || receiver.Meta.Index != meta.Index
            || receiver.Meta.Term != meta.Term
        )
        {
            if (frame.Length > options.SnapshotBytesMax)
            {
                Answer(from, frame, SnapshotAnswer.Refused, 0);
                return;
            }

            receiver = new SnapshotReceiver(meta, frame.Length, options.SnapshotBytesMax);
            sender = from;
            senderTerm = frame.Term;
        }

        bool taken =
            receiver.NextOffset == frame.Offset
            && frame.Data.Length <= frame.Length - frame.Offset
            && receiver.TryAdd(frame.Offset, frame.Data.ToArray());
        if (taken && receiver.IsComplete)
        {
            SnapshotData data = receiver.ToSnapshot();
            data.State = new Lazy<RestoredState>(() => machine.Build(data.Chunks));
            receiver = null;
            Answer(from, frame, SnapshotAnswer.Done, data.LengthBytes);
            raft.Step(
                new RaftMessage
                {
                    Type = RaftMessageType.InstallSnapshot,
                    From = from.VoterId,
                    To = raft.Id,
                    Term = frame.Term,
                    Snapshot = data.Meta,
                }
            );
            if (ReferenceEquals(raft.Snapshot, data.Meta))
                whole.Add(data); // otherwise the log has these entries, and the bytes are not needed
            return;
        }

        Answer(from, frame, SnapshotAnswer.Continue, receiver.NextOffset);
    }

    /// <summary>Returns the bytes of a snapshot that the core installs.</summary>
    public SnapshotData For(RaftSnapshot meta) =>
        whole.Find(data => ReferenceEquals(data.Meta, meta))
        ?? throw new InvalidOperationException(
            $"The core takes snapshot {meta.Index}@{meta.Term}, whose bytes are not here."
        );

    /// <summary>Frees the bytes of a snapshot, and of earlier ones, because it has replaced the state.</summary>
    public void Release(RaftSnapshot meta) => whole.RemoveAll(data => data.Meta.Index <= meta.Index);

    /// <summary>Drops an incomplete snapshot, because its connection is lost.</summary>
    public void OnDisconnected(PeerConnection connection)
    {
        if (ReferenceEquals(sender, connection))
            receiver = null;
    }

    private void Answer(PeerConnection to, in SnapshotChunkFrame part, SnapshotAnswer answer, long offset)
    {
        SnapshotChunkFrame frame = new()
        {
            Term = part.Term,
            SnapshotIndex = part.SnapshotIndex,
            SnapshotTerm = part.SnapshotTerm,
            Offset = offset,
            Answer = answer,
        };
        frame.Write(outbox.Head);
        outbox.TrySend(to);
    }
}
