using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Telemetry;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>Captures the leader's store for a backup, as for a snapshot, and sends its keys page by page.</summary>
/// <remarks>
/// A capture shares its records with the store, and keeps those alive that are replaced or deleted meanwhile. So there
/// is only one at a time, which at worst doubles the store's memory, and its reader must keep advancing.
/// </remarks>
internal sealed class BackupSource(
    QuorumVoterOptions options,
    TimeProvider clock,
    StoreStateMachine machine,
    Responder responder,
    ILogger logger
)
{
    /// <summary>The time after which a capture is dropped if its reader has not asked for a new page.</summary>
    public static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(15);

    /// <summary>The maximum size of a record in a page besides its key and value.</summary>
    private const int RecordOverheadBytes = 64;

    private Capture? held;

    /// <summary>Answers a question that has waited for its read index, like any linearizable read.</summary>
    /// <param name="origin">The origin of the request.</param>
    /// <param name="request">The encoded <c>BackupQuestion</c>.</param>
    /// <param name="page">An empty writer for the answer.</param>
    public void Answer(in RequestOrigin origin, ReadOnlySpan<byte> request, ProtoWriter page)
    {
        BackupQuestionProto question;
        try
        {
            question = BackupQuestionProto.Read(request);
        }
        catch (WireFormatException e)
        {
            // Another voter may have forwarded it, and its connection must not break.
            responder.Answer(origin, ResponseStatus.Invalid, $"The request cannot be read: {e.Message}.");
            return;
        }

        if (question.Revision == 0)
            Begin(question.Reader, page);
        else if (held is not null && held.Has(question))
            WritePage(held, question.Position, page);
        else
            new BackupPageProto(BackupStatus.Gone).Write(page);
        responder.Answer(origin, ResponseStatus.Ok, null, page.Written);
    }

    /// <summary>Drops the capture if its reader has stopped.</summary>
    public void Tick()
    {
        if (held is not null && clock.GetElapsedTime(held.AdvancedAt) > IdleLimit)
            Abandon($"its client has read no further for {IdleLimit.TotalSeconds} s");
    }

    /// <summary>Drops the capture, because the next questions go to another leader.</summary>
    public void StopLeading() => Abandon("this voter is no longer the leader");

    private void Begin(ulong reader, ProtoWriter page)
    {
        // A reader whose first answer was lost must not wait for itself.
        if (held is not null && held.Reader != reader)
        {
            new BackupPageProto(BackupStatus.Busy).Write(page);
            return;
        }

        held = new Capture(reader, machine.Capture(withHistory: false));
        VoterLogMessages.BackupBegun(logger, held.State.Revision);
        WritePage(held, 0, page);
    }

    private void WritePage(Capture capture, int position, ProtoWriter page)
    {
        StoreRecord[] records = capture.State.Records;
        int next = position;
        int room = Math.Min(options.SnapshotChunkBytes, options.Limits.MaxResponseBytes);
        for (; next < records.Length; next++)
        {
            // The skipped records count too, so that a million locks are not scanned in one turn of the loop.
            room -= records[next].DataBytes + RecordOverheadBytes;
            if (room < 0 && next > position)
                break;
            if (records[next].Lease == 0)
                RecordCodec.WriteKeyValue(page, BackupPageProto.KeysField, records[next]);
        }

        bool isLast = next == records.Length;
        new BackupPageProto(isLast ? BackupStatus.Last : BackupStatus.More, capture.State.Revision, next).Write(page);
        if (position >= capture.Sent)
        {
            capture.Sent = next;
            capture.AdvancedAt = clock.GetTimestamp();
        }

        if (isLast)
            held = null;
    }

    private void Abandon(string reason)
    {
        if (held is not null)
            VoterLogMessages.BackupAbandoned(logger, held.State.Revision, reason);
        held = null;
    }

    private sealed class Capture(ulong reader, StoreSnapshot state)
    {
        public ulong Reader => reader;

        public StoreSnapshot State => state;

        /// <summary>The position after the last page that was sent.</summary>
        public int Sent { get; set; }

        /// <summary>The timestamp at which that page was first sent.</summary>
        public long AdvancedAt { get; set; }

        public bool Has(in BackupQuestionProto question) =>
            question.Reader == reader
            && question.Revision == state.Revision
            && question.Position >= 0
            && question.Position < state.Records.Length;
    }
}
