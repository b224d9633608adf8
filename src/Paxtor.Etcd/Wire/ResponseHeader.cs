namespace Paxtor.Etcd.Wire;

/// <summary>The header of every response of etcd.</summary>
/// <param name="Cluster">The id of the cluster.</param>
/// <param name="Member">The id of the member that responded.</param>
/// <param name="Revision">The revision of the store at the time of the response.</param>
/// <param name="Term">The Raft term of the last entry that the member had applied.</param>
internal readonly record struct ResponseHeader(ulong Cluster, ulong Member, long Revision, ulong Term)
{
    /// <summary>Reads a header.</summary>
    public static ResponseHeader Read(ReadOnlySpan<byte> bytes)
    {
        ResponseHeaderProto read = ResponseHeaderProto.Read(bytes);
        return new ResponseHeader(read.ClusterId, read.MemberId, read.Revision, read.RaftTerm);
    }

    /// <summary>Reads the header of any response.</summary>
    public static ResponseHeader Of(ReadOnlySpan<byte> answer) => Read(AnyResponseProto.Read(answer).Header);
}
