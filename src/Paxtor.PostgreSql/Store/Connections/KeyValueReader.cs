using System.Buffers.Binary;
using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>Reads keys in the form that <c>paxtor_item</c> gives them.</summary>
internal static class KeyValueReader
{
    private const int HeaderBytes = 40;

    public static KeyValue[] Read(byte[]? bytes)
    {
        if (bytes is null)
            return [];
        List<KeyValue> items = new(1);
        Read(bytes, items);
        return [.. items];
    }

    public static void Read(byte[] bytes, List<KeyValue> items)
    {
        for (int at = 0; at < bytes.Length; )
        {
            ReadOnlySpan<byte> header = bytes.AsSpan(at, HeaderBytes);
            int keyBytes = BinaryPrimitives.ReadInt32BigEndian(header[32..]);
            int valueBytes = BinaryPrimitives.ReadInt32BigEndian(header[36..]);
            at += HeaderBytes;
            items.Add(
                new KeyValue(
                    StoreKey.Copy(bytes.AsSpan(at, keyBytes)),
                    bytes.AsMemory(at + keyBytes, valueBytes),
                    BinaryPrimitives.ReadInt64BigEndian(header),
                    BinaryPrimitives.ReadInt64BigEndian(header[8..]),
                    BinaryPrimitives.ReadInt64BigEndian(header[16..]),
                    new LeaseId(BinaryPrimitives.ReadInt64BigEndian(header[24..]))
                )
            );
            at += keyBytes + valueBytes;
        }
    }
}
