using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>The operations of a <see cref="FrameKind.Request"/>. The numbers are part of the wire format.</summary>
internal enum RequestOperation
{
    /// <summary>Not a request.</summary>
    None = 0,

    /// <summary>A command that goes through the log: a transaction, or the grant or revocation of a lease.</summary>
    Write = 1,

    /// <summary>A transaction that only reads. It is linearizable, by a read index.</summary>
    Read = 2,

    /// <summary>The renewal of a lease.</summary>
    KeepAlive = 3,

    /// <summary>A question for the status of the voter. It always answers itself.</summary>
    Status = 4,

    /// <summary>
    /// A question for the members of the quorum. The leader answers with a <see cref="Membership.MembershipView"/>.
    /// </summary>
    Members = 5,

    /// <summary>
    /// A <see cref="Membership.MembershipCommand"/>. The leader answers when the change of the goal is committed, not
    /// when the goal is reached.
    /// </summary>
    ChangeMembers = 6,

    /// <summary>
    /// A question for the events of the cluster. The leader answers with a <see cref="History.VoterReport"/>.
    /// </summary>
    Report = 7,
}

/// <summary>
/// A store request between nodes. <see cref="Payload"/> is a slice of the received frame. Copy it to keep it.
/// </summary>
internal readonly ref struct RequestFrame
{
    /// <summary>The id that the sender gave it. It is used only once on a connection.</summary>
    public ulong Id { get; init; }

    /// <summary>The operation.</summary>
    public RequestOperation Operation { get; init; }

    /// <summary>
    /// The time that the sender still waits, in milliseconds. The voter answers before it is over, if only with an
    /// error.
    /// </summary>
    public ulong RemainingMilliseconds { get; init; }

    /// <summary>The number of times that it was forwarded; 0 if it comes from a client.</summary>
    public int Hops { get; init; }

    /// <summary>The trace of the request, as <see cref="TraceBytes"/>; empty if there is none.</summary>
    public ReadOnlySpan<byte> Trace { get; init; }

    /// <summary>
    /// The client of a forwarded request, as <see cref="Voter.RequestClient"/>; empty for an operator.
    /// </summary>
    public ReadOnlySpan<byte> Client { get; init; }

    /// <summary>Whether the sender wants to hear <see cref="ResponseStatus.Ordered"/> before the answer.</summary>
    public bool TellOrder { get; init; }

    /// <summary>See <see cref="Coordination.Transaction.LazyUnderPrefix"/>.</summary>
    public ReadOnlySpan<byte> LazyUnderPrefix { get; init; }

    /// <summary>The <c>StoreRequest</c>, as <see cref="StoreCodec"/> writes it. Empty for a status request.</summary>
    public ReadOnlySpan<byte> Payload { get; init; }

    /// <summary>
    /// Writes the frame without the bytes of the payload. They must follow, as the body of the frame or by
    /// <see cref="ProtoWriter.Raw"/>.
    /// </summary>
    /// <param name="writer">The writer.</param>
    /// <param name="payloadLength">The length of the payload in bytes.</param>
    public void WriteHead(ProtoWriter writer, int payloadLength)
    {
        writer.Raw([(byte)FrameKind.Request]);
        writer.UInt64(1, Id);
        writer.UInt64(2, (ulong)Operation);
        writer.UInt64(3, RemainingMilliseconds);
        writer.UInt64(4, (ulong)Hops);
        if (!Trace.IsEmpty)
            writer.BytesAlways(6, Trace);
        writer.Bytes(7, Client);
        writer.Bool(8, TellOrder);
        writer.Bytes(9, LazyUnderPrefix);
        FrameHead.BytesLength(writer, 5, payloadLength);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static RequestFrame Read(ReadOnlySpan<byte> message)
    {
        ulong id = 0,
            remaining = 0;
        int operation = 0,
            hops = 0;
        bool tellOrder = false;
        ReadOnlySpan<byte> payload = default,
            trace = default,
            client = default,
            lazy = default;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    id = reader.UInt64();
                    break;
                case 2:
                    operation = reader.Int32();
                    break;
                case 3:
                    remaining = reader.UInt64();
                    break;
                case 4:
                    hops = reader.Int32();
                    break;
                case 5:
                    payload = reader.Bytes();
                    break;
                case 6:
                    trace = reader.Bytes();
                    break;
                case 7:
                    client = reader.Bytes();
                    break;
                case 8:
                    tellOrder = reader.Bool();
                    break;
                case 9:
                    lazy = reader.Bytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (hops < 0)
            throw new WireFormatException("a request has a negative number of hops");
        return new RequestFrame
        {
            Id = id,
            Operation = (RequestOperation)operation,
            RemainingMilliseconds = remaining,
            Hops = hops,
            Payload = payload,
            Trace = trace,
            Client = client,
            TellOrder = tellOrder,
            LazyUnderPrefix = lazy,
        };
    }
}
