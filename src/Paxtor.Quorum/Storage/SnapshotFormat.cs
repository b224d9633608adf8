using System.Buffers.Binary;
using System.Globalization;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// The layout of a snapshot file: a header (protobuf), the chunks, and a trailer. Each part has a CRC-32C. So damage to
/// any byte is detected, and also a part that is missing, repeated or out of order.
/// </summary>
/// <remarks>
/// <code>
/// header   'P' 'X' 'S' 'N', u32 format version, u32 length of body, u32 CRC of the 12 bytes before and the body, body
/// chunk    u32 length (not 0), u32 CRC, seeded with the CRC before it, of the bytes; bytes
/// trailer  u32 0, u32 the CRC of the last chunk; the file ends here
/// </code>
/// </remarks>
internal static class SnapshotFormat
{
    public const int HeaderBytes = 16;
    public const int ChunkHeaderBytes = 8;
    public const int ChunkBytesMax = 1 << 20;
    private const uint Version = 1;

    private static ReadOnlySpan<byte> Magic => "PXSN"u8;

    public static string Name(ulong index, ulong term) => $"snapshot-{index:x16}-{term:x16}.snap";

    public static bool TryParse(string name, out ulong index, out ulong term)
    {
        index = 0;
        term = 0;
        return name.Split('-', '.') is [_, var first, var second, _]
            && ulong.TryParse(first, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out index)
            && ulong.TryParse(second, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out term)
            && name == Name(index, term);
    }

    public static byte[] Header(SnapshotData snapshot, Id128 clusterId)
    {
        var body = new ProtoWriter(256);
        new SnapshotHeaderProto(clusterId.High, clusterId.Low, snapshot.Meta.Index, snapshot.Meta.Term).Write(body);
        foreach (ulong voter in snapshot.Meta.Configuration.Voters)
            body.UInt64(SnapshotHeaderProto.VotersField, voter);
        foreach (ulong learner in snapshot.Meta.Configuration.Learners)
            body.UInt64(SnapshotHeaderProto.LearnersField, learner);
        body.Int64(SnapshotHeaderProto.LengthBytesField, snapshot.LengthBytes);
        body.Bytes(SnapshotHeaderProto.MembersField, snapshot.Meta.Configuration.Data.Span);
        return WithPrefix(Magic, Version, body.Written);
    }

    public static (RaftSnapshot Meta, Id128 ClusterId, long LengthBytes) ReadHeaderBody(ReadOnlySpan<byte> body)
    {
        SnapshotHeaderProto header = SnapshotHeaderProto.Read(body);
        return (
            RaftCodec.DescribeSnapshot(
                header.Index,
                header.Term,
                header.Voters.Numbers(),
                header.Learners.Numbers(),
                header.Members.ToArray()
            ),
            new Id128(header.ClusterHigh, header.ClusterLow),
            header.LengthBytes
        );
    }

    /// <summary>Reads the fixed part of a header. Returns false if it is not one.</summary>
    public static bool TryReadPrefix(ReadOnlySpan<byte> prefix, out int bodyBytes) =>
        TryReadPrefix(prefix, Magic, out bodyBytes);

    /// <summary>
    /// Whether the checksum of a header is correct. Throws if it is, but the header is of a newer version.
    /// </summary>
    public static bool IsWhole(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> body) => IsWhole(prefix, body, Version);

    /// <summary>Returns the fixed part and the body of a message with a checksum.</summary>
    public static byte[] WithPrefix(ReadOnlySpan<byte> magic, uint version, ReadOnlySpan<byte> body)
    {
        byte[] bytes = new byte[HeaderBytes + body.Length];
        magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(4), version);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), (uint)body.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12), Crc32C.Append(Crc32C.Of(bytes.AsSpan(0, 12)), body));
        body.CopyTo(bytes.AsSpan(HeaderBytes));
        return bytes;
    }

    public static bool TryReadPrefix(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> magic, out int bodyBytes)
    {
        bodyBytes = 0;
        if (prefix.Length < HeaderBytes || !prefix.StartsWith(magic))
            return false;
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(prefix[8..]);
        bodyBytes = (int)Math.Min(length, int.MaxValue);
        return length <= ChunkBytesMax;
    }

    public static bool IsWhole(
        ReadOnlySpan<byte> prefix,
        ReadOnlySpan<byte> body,
        uint newestVersion,
        uint? oldestVersion = null
    )
    {
        if (BinaryPrimitives.ReadUInt32LittleEndian(prefix[12..]) != Crc32C.Append(Crc32C.Of(prefix[..12]), body))
            return false;
        uint version = BinaryPrimitives.ReadUInt32LittleEndian(prefix[4..]);
        return version <= newestVersion && version >= (oldestVersion ?? newestVersion)
            ? true
            : throw new WireFormatException($"it has format {version}, and this version reads {newestVersion}");
    }
}
