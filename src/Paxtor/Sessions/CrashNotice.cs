using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Sessions;

/// <summary>
/// Reports that the process of a node has ended, so that its lease can be revoked. The node prepares it, and its
/// witness sends it. Protobuf.
/// </summary>
/// <param name="Lease">The lease of the node's session.</param>
/// <param name="Delay">The time to wait before the lease is revoked.</param>
internal readonly record struct CrashNotice(LeaseId Lease, TimeSpan Delay)
{
    public byte[] Encode() => new CrashNoticeProto(Lease.Value, (long)Delay.TotalMilliseconds).ToArray();

    /// <exception cref="WireFormatException">The bytes are no such notice.</exception>
    public static CrashNotice Decode(ReadOnlySpan<byte> data)
    {
        CrashNoticeProto read = CrashNoticeProto.Read(data);
        if (read.Lease <= 0 || read.DelayMs < 0 || read.DelayMs > TimeSpan.FromHours(1).TotalMilliseconds)
            throw new WireFormatException("a crash notice has no valid lease or delay");
        return new CrashNotice(new LeaseId(read.Lease), TimeSpan.FromMilliseconds(read.DelayMs));
    }
}
