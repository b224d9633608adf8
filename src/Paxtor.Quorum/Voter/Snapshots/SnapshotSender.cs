using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Telemetry;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Sends the latest durable snapshot to followers that need entries which are no longer in the log. It sends the
/// snapshot in parts, and only a few before the first is answered. So heartbeats are not delayed, and the follower is
/// not overloaded.
/// </summary>
internal sealed class SnapshotSender(
    QuorumVoterOptions options,
    TimeProvider clock,
    RaftNode raft,
    Outbox outbox,
    ILogWorker worker,
    ILogger logger
)
{
    private const int PartsAhead = 4;
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<ulong, Transfer> transfers = [];
    private readonly List<ulong> ended = [];
    private SnapshotData? loaded;
    private bool loading;

    /// <summary>The maximum size of a part.</summary>
    private int PartBytes => Math.Min(options.SnapshotChunkBytes, outbox.MaxFrameBytes / 2);

    /// <summary>Begins to send the snapshot to a follower.</summary>
    public void Begin(PeerConnection to, in RaftMessage install)
    {
        transfers[to.VoterId] = new Transfer(to, install.Term) { LastProgress = clock.GetTimestamp() };
        if (loaded is not null && loaded.Meta.Index < raft.Snapshot.Index)
            loaded = null;
        if (loaded is not null)
            Pump(transfers[to.VoterId]);
        else if (!loading)
        {
            loading = true;
            worker.LoadSnapshot();
        }
    }

    /// <summary>Handles the latest snapshot, which the worker has read.</summary>
    public void OnLoaded(SnapshotData? snapshot)
    {
        loading = false;
        if (transfers.Count == 0)
            return;
        if (snapshot is null)
        {
            FailAll("there is no snapshot on disk");
            return;
        }

        loaded = snapshot;
        foreach (Transfer transfer in transfers.Values)
            Pump(transfer);
    }

    /// <summary>Ends all transfers, because the worker could not read the snapshot.</summary>
    public void OnUnreadable(Exception error)
    {
        loading = false;
        FailAll(error.Message);
    }

    /// <summary>Handles a follower's answer to a part.</summary>
    public void OnAnswer(PeerConnection from, in SnapshotChunkFrame frame)
    {
        if (
            loaded is null
            || !transfers.TryGetValue(from.VoterId, out Transfer? transfer)
            || frame.Term != transfer.Term
            || frame.SnapshotIndex != loaded.Meta.Index
        )
            return;
        switch (frame.Answer)
        {
            case SnapshotAnswer.Continue when frame.Offset <= loaded.LengthBytes:
                if (frame.Offset > transfer.Acknowledged)
                    transfer.LastProgress = clock.GetTimestamp();
                if (frame.Offset < transfer.Acknowledged)
                    transfer.Sent = frame.Offset; // it has lost the earlier parts
                transfer.Acknowledged = frame.Offset;
                transfer.Sent = Math.Max(transfer.Sent, frame.Offset);
                Pump(transfer);
                break;
            case SnapshotAnswer.Done:
                VoterLogMessages.SnapshotSent(logger, loaded.Meta.Index, from.Name, loaded.LengthBytes);
                transfers.Remove(from.VoterId);
                raft.SnapshotSent(from.VoterId);
                ReleaseIfIdle();
                break;
            default:
                Fail(from.VoterId, "the follower rejected it");
                break;
        }
    }

    /// <summary>Continues transfers that found no room in a queue, and abandons those without progress.</summary>
    public void Tick()
    {
        if (transfers.Count == 0)
            return;
        long now = clock.GetTimestamp();
        long stall = clock.ToTimestamp(StallTimeout);
        foreach ((ulong voter, Transfer transfer) in transfers)
        {
            if (now - transfer.LastProgress > stall)
                ended.Add(voter);
            else if (loaded is not null)
                Pump(transfer);
        }

        foreach (ulong voter in ended)
            Fail(voter, "no response for 10 s");
        ended.Clear();
    }

    /// <summary>Ends the transfer to a follower whose connection is lost.</summary>
    public void OnDisconnected(PeerConnection connection)
    {
        if (transfers.ContainsKey(connection.VoterId))
            Fail(connection.VoterId, "the connection was lost");
    }

    /// <summary>Ends all transfers, because this voter no longer leads.</summary>
    public void CancelAll()
    {
        transfers.Clear();
        loaded = null;
    }

    private void Pump(Transfer transfer)
    {
        // A later snapshot could have a list without a member that has left meanwhile.
        if (raft.GetProgress(transfer.To.VoterId) is null)
            return;
        SnapshotData snapshot = loaded!;
        long window = (long)PartsAhead * PartBytes;
        bool first = transfer.Sent == 0 && snapshot.LengthBytes == 0;
        while (first || (transfer.Sent < snapshot.LengthBytes && transfer.Sent - transfer.Acknowledged < window))
        {
            first = false;
            ReadOnlySpan<byte> part = PartAt(snapshot, transfer.Sent);
            SnapshotChunkFrame.WriteHead(
                outbox.Head,
                transfer.Term,
                snapshot.Meta,
                snapshot.LengthBytes,
                transfer.Sent,
                part.Length
            );
            if (!outbox.TrySend(transfer.To, part))
                return;
            transfer.Sent += part.Length;
        }
    }

    private ReadOnlySpan<byte> PartAt(SnapshotData snapshot, long offset)
    {
        foreach (ReadOnlyMemory<byte> chunk in snapshot.Chunks)
        {
            if (offset < chunk.Length)
                return chunk.Span.Slice((int)offset, Math.Min(PartBytes, chunk.Length - (int)offset));
            offset -= chunk.Length;
        }

        return default;
    }

    private void FailAll(string reason)
    {
        ended.AddRange(transfers.Keys);
        foreach (ulong voter in ended)
            Fail(voter, reason);
        ended.Clear();
    }

    private void Fail(ulong voter, string reason)
    {
        if (!transfers.Remove(voter, out Transfer? transfer))
            return;
        VoterLogMessages.SnapshotFailed(logger, transfer.To.Name, reason);
        raft.SnapshotFailed(voter);
        ReleaseIfIdle();
    }

    private void ReleaseIfIdle()
    {
        if (transfers.Count == 0)
            loaded = null;
    }

    private sealed class Transfer(PeerConnection to, ulong term)
    {
        public PeerConnection To { get; } = to;

        public ulong Term { get; } = term;

        /// <summary>The offset of the next part to send.</summary>
        public long Sent { get; set; }

        /// <summary>The offset up to which the follower has received the snapshot.</summary>
        public long Acknowledged { get; set; }

        public long LastProgress { get; set; }
    }
}
