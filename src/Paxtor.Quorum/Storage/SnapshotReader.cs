using System.Buffers.Binary;
using Paxtor.Foundation.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>Reads a snapshot, a chunk in each step, and checks its checksums.</summary>
/// <remarks>The file stays open. So it can be read to its end, even if a newer snapshot deletes it.</remarks>
internal sealed class SnapshotReader : IDisposable
{
    private readonly IDisk disk;
    private readonly string name;
    private readonly IDiskFile file;
    private readonly long fileLength;
    private readonly long dataBytes;
    private readonly RaftSnapshot meta;
    private readonly List<ReadOnlyMemory<byte>> chunks = [];
    private readonly byte[] chunkHeader = new byte[SnapshotFormat.ChunkHeaderBytes];
    private long position;
    private long total;
    private uint crc;

    /// <summary>Opens a snapshot and reads its header.</summary>
    /// <exception cref="StorageException">
    /// The snapshot is damaged, of another cluster, or of a newer version.
    /// </exception>
    public SnapshotReader(IDisk disk, string name, Id128 clusterId, ulong index, ulong term)
    {
        this.disk = disk;
        this.name = name;
        file = disk.Open(name);
        try
        {
            fileLength = file.Length;
            (meta, dataBytes) = ReadHeader(clusterId);
            if (meta.Index != index || meta.Term != term)
                throw Damaged(0, $"the file holds a snapshot of {meta.Index} in term {meta.Term}: it was renamed");
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Reads the next chunk. Returns the snapshot after the last one, and null before.</summary>
    /// <exception cref="StorageDamagedException">The snapshot is damaged.</exception>
    public SnapshotData? Step()
    {
        if (file.Read(position, chunkHeader) < chunkHeader.Length)
            throw Damaged(position, "the file is truncated");
        uint count = BinaryPrimitives.ReadUInt32LittleEndian(chunkHeader);
        uint expected = BinaryPrimitives.ReadUInt32LittleEndian(chunkHeader.AsSpan(4));
        if (count > SnapshotFormat.ChunkBytesMax || count > dataBytes - total)
            throw Damaged(position, "the length of a chunk is out of range");
        var chunk = new byte[count];
        if (file.Read(position + chunkHeader.Length, chunk) < count)
            throw Damaged(position, "the file is truncated");
        crc = count == 0 ? crc : Crc32C.Append(crc, chunk);
        if (crc != expected)
            throw Damaged(position, "a chunk's checksum does not match");
        position += chunkHeader.Length + count;
        total += count;
        if (count > 0)
        {
            chunks.Add(chunk);
            return null;
        }

        if (total != dataBytes || position != fileLength)
            throw Damaged(
                position,
                $"the snapshot has {total} of {dataBytes} bytes, and the file {fileLength} of {position}"
            );
        return new SnapshotData(meta, chunks);
    }

    /// <summary>Closes the file.</summary>
    public void Dispose() => file.Dispose();

    private (RaftSnapshot Meta, long DataBytes) ReadHeader(Id128 clusterId)
    {
        var prefix = new byte[SnapshotFormat.HeaderBytes];
        if (file.Read(0, prefix) < prefix.Length || !SnapshotFormat.TryReadPrefix(prefix, out int bodyBytes))
            throw Damaged(0, "the file does not start with a snapshot header");
        var body = new byte[bodyBytes];
        position = prefix.Length + bodyBytes;
        crc = BinaryPrimitives.ReadUInt32LittleEndian(prefix.AsSpan(12));
        try
        {
            if (file.Read(prefix.Length, body) < bodyBytes || !SnapshotFormat.IsWhole(prefix, body))
                throw Damaged(0, "the header's checksum does not match");
            (RaftSnapshot found, Id128 cluster, long length) = SnapshotFormat.ReadHeaderBody(body);
            return cluster == clusterId
                ? (found, length)
                : throw new StorageMismatchException(
                    $"The snapshot {name} in {disk.Directory} belongs to cluster {cluster:x32}, but the directory "
                        + $"belongs to cluster {clusterId:x32}."
                );
        }
        catch (WireFormatException e)
        {
            throw new StorageException(
                $"The snapshot {name} in {disk.Directory} cannot be read: {e.Message}. It was written by a newer "
                    + "version; run that version or a later one.",
                e
            );
        }
    }

    private StorageDamagedException Damaged(long offset, string problem) => new(disk.Directory, name, offset, problem);
}

/// <summary>Gathers the chunks of a snapshot from another voter. It accepts each chunk once, and in order.</summary>
internal sealed class SnapshotReceiver
{
    private readonly List<ReadOnlyMemory<byte>> chunks = [];
    private readonly long lengthBytes;
    private long receivedBytes;

    /// <summary>Begins to receive a snapshot.</summary>
    /// <param name="meta">The description that the sender gave.</param>
    /// <param name="lengthBytes">The length that the sender gave, in bytes.</param>
    /// <param name="limitBytes">The maximum length; see <see cref="StorageOptions.SnapshotBytesMax"/>.</param>
    /// <exception cref="StorageException">The snapshot exceeds the limit.</exception>
    public SnapshotReceiver(RaftSnapshot meta, long lengthBytes, long limitBytes)
    {
        if (lengthBytes < 0 || lengthBytes > limitBytes)
            throw new StorageException($"A snapshot of {lengthBytes} bytes was offered; the limit is {limitBytes}.");
        Meta = meta;
        this.lengthBytes = lengthBytes;
    }

    /// <summary>The description of the snapshot.</summary>
    public RaftSnapshot Meta { get; }

    /// <summary>The offset of the next chunk.</summary>
    public long NextOffset => receivedBytes;

    /// <summary>Whether all chunks have arrived.</summary>
    public bool IsComplete => receivedBytes == lengthBytes;

    /// <summary>Adds a chunk, without a copy.</summary>
    /// <returns>False if it is not the next chunk, or too long. Then it was not added.</returns>
    public bool TryAdd(long offset, ReadOnlyMemory<byte> chunk)
    {
        if (offset != receivedBytes || chunk.Length > lengthBytes - receivedBytes)
            return false;
        if (chunk.Length == 0)
            return true;
        chunks.Add(chunk);
        receivedBytes += chunk.Length;
        return true;
    }

    /// <summary>Returns the snapshot, which must be complete.</summary>
    public SnapshotData ToSnapshot() =>
        IsComplete
            ? new SnapshotData(Meta, chunks)
            : throw new InvalidOperationException(
                $"Only {receivedBytes} of {lengthBytes} bytes of the snapshot have been received."
            );
}
