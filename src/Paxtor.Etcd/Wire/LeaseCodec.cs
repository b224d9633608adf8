using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd.Wire;

/// <summary>The response to a request about a lease.</summary>
/// <param name="Header">The response's header.</param>
/// <param name="Lease">The lease.</param>
/// <param name="TimeToLiveSeconds">The lease's time to live. Zero or less if the lease does not exist.</param>
internal readonly record struct LeaseAnswer(ResponseHeader Header, LeaseId Lease, long TimeToLiveSeconds);

/// <summary>Writes requests about leases and reads the responses.</summary>
internal sealed class LeaseCodec
{
    /// <summary>The longest time to live that etcd grants.</summary>
    private const long MaxTimeToLiveSeconds = 9_000_000_000;

    private readonly ProtoWriter writer = new(64);

    /// <summary>A framed request to grant a lease.</summary>
    public byte[] WriteGrant(LeaseId lease, long seconds)
    {
        writer.Clear();
        new LeaseGrantRequestProto(seconds, lease.Value).Write(writer);
        return GrpcFrame.Of(writer);
    }

    /// <summary>A framed request with only a lease: to revoke it, to renew it, or for its time to live.</summary>
    public byte[] WriteId(LeaseId lease)
    {
        writer.Clear();
        new LeaseKeepAliveRequestProto(lease.Value).Write(writer);
        return GrpcFrame.Of(writer);
    }

    /// <summary>
    /// Reads the response to a grant, a renewal or a request for the time to live. They share these fields.
    /// </summary>
    public static LeaseAnswer Read(ReadOnlySpan<byte> answer)
    {
        LeaseGrantResponseProto read = LeaseGrantResponseProto.Read(answer);
        if (read.Ttl is < -MaxTimeToLiveSeconds or > MaxTimeToLiveSeconds)
            throw new WireFormatException("a TTL is out of range");
        return new LeaseAnswer(ResponseHeader.Read(read.Header), new LeaseId(read.Id), read.Ttl);
    }
}
