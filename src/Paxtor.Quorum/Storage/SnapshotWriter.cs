using System.Buffers.Binary;

namespace Paxtor.Quorum.Storage;

/// <summary>Writes a snapshot in steps, each with a sync. The file has a temporary name until it is complete.</summary>
internal sealed class SnapshotWriter : IDisposable
{
    private readonly IDisk disk;
    private readonly SnapshotData snapshot;
    private readonly int stepBytes;
    private readonly string name;
    private readonly string temporary;
    private readonly byte[] buffer;
    private readonly Id128 clusterId;
    private readonly IDiskFile file;
    private long position;
    private int chunk;
    private int offset;
    private uint crc;

    public SnapshotWriter(IDisk disk, SnapshotData snapshot, Id128 clusterId, int stepBytes)
    {
        this.disk = disk;
        this.snapshot = snapshot;
        this.clusterId = clusterId;
        this.stepBytes = Math.Min(stepBytes, SnapshotFormat.ChunkBytesMax);
        name = SnapshotFormat.Name(snapshot.Meta.Index, snapshot.Meta.Term);
        temporary = name + ".tmp";
        if (disk.Exists(temporary))
            disk.Delete(temporary);
        buffer = new byte[SnapshotFormat.ChunkHeaderBytes + this.stepBytes];
        file = disk.Create(temporary);
    }

    /// <summary>The snapshot.</summary>
    public SnapshotData Snapshot => snapshot;

    /// <summary>Writes and syncs the next part. Returns true if the snapshot is complete and durable.</summary>
    public bool Step()
    {
        if (position == 0)
            WriteHeader();
        int count = Gather(buffer.AsSpan(SnapshotFormat.ChunkHeaderBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(buffer, (uint)count);
        if (count > 0)
            crc = Crc32C.Append(crc, buffer.AsSpan(SnapshotFormat.ChunkHeaderBytes, count));
        BinaryPrimitives.WriteUInt32LittleEndian(buffer.AsSpan(4), crc);
        file.Write(position, buffer.AsSpan(0, SnapshotFormat.ChunkHeaderBytes + count));
        file.DataSync();
        position += SnapshotFormat.ChunkHeaderBytes + count;
        if (count > 0)
            return false;
        file.Dispose();
        disk.Rename(temporary, name);
        disk.SyncDirectory();
        return true;
    }

    /// <summary>Deletes the incomplete file, to free its space. If that fails, the next start deletes it.</summary>
    public void Abort()
    {
        file.Dispose();
        try
        {
            if (disk.Exists(temporary))
                disk.Delete(temporary);
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            // No code reads a file with this name.
        }
    }

    /// <summary>Closes the file. If it is incomplete, the next start deletes it.</summary>
    public void Dispose() => file.Dispose();

    private void WriteHeader()
    {
        byte[] header = SnapshotFormat.Header(snapshot, clusterId);
        file.Write(0, header);
        position = header.Length;
        crc = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(12));
    }

    private int Gather(Span<byte> target)
    {
        int count = 0;
        while (count < target.Length && chunk < snapshot.Chunks.Count)
        {
            ReadOnlySpan<byte> left = snapshot.Chunks[chunk].Span[offset..];
            int take = Math.Min(left.Length, target.Length - count);
            left[..take].CopyTo(target[count..]);
            count += take;
            offset += take;
            if (take == left.Length)
            {
                chunk++;
                offset = 0;
            }
        }

        return count;
    }
}
