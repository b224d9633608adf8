using System.Buffers.Binary;
using Paxtor.Foundation.Files;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Storage;

namespace Paxtor.Quorum.Backup;

/// <summary>
/// Reads and writes backups. A backup has the state of a store in one file. Its format is that of a snapshot
/// (<see cref="SnapshotFormat"/>) with another magic number. So damage and missing parts are detected.
/// </summary>
internal static class BackupFile
{
    private const uint Version = 1;

    private static ReadOnlySpan<byte> Magic => "PXBK"u8;

    /// <summary>
    /// Writes a backup durably. Other users cannot read it. The file gets its name when it is complete.
    /// </summary>
    /// <param name="path">The file. It must not exist.</param>
    /// <param name="takenAt">The time of the state, for people.</param>
    /// <param name="revision">The revision of the state.</param>
    /// <param name="state">The bytes of a <see cref="StateMachine.StoreSnapshot"/>.</param>
    /// <exception cref="IOException">The file already exists, or cannot be written.</exception>
    public static void Write(
        string path,
        DateTimeOffset takenAt,
        long revision,
        IReadOnlyList<ReadOnlyMemory<byte>> state
    )
    {
        byte[] body = new BackupHeaderProto(takenAt.ToUnixTimeMilliseconds(), revision, hasSmallTokens: true).ToArray();
        byte[] header = SnapshotFormat.WithPrefix(Magic, Version, body);
        NewFile.Write(path, Content);

        void Content(Stream file)
        {
            file.Write(header);
            uint crc = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(12));
            Span<byte> head = stackalloc byte[SnapshotFormat.ChunkHeaderBytes];
            foreach (ReadOnlyMemory<byte> chunk in state.Where(static c => c.Length > 0).Append(default))
            {
                crc = chunk.IsEmpty ? crc : Crc32C.Append(crc, chunk.Span);
                BinaryPrimitives.WriteInt32LittleEndian(head, chunk.Length);
                BinaryPrimitives.WriteUInt32LittleEndian(head[4..], crc);
                file.Write(head);
                file.Write(chunk.Span);
            }
        }
    }

    /// <summary>Reads a backup.</summary>
    /// <returns>
    /// The time, the revision, the state, and whether the version that wrote it gives restored clusters tokens below
    /// 2^53 (<see cref="RestoredTokens"/>).
    /// </returns>
    /// <exception cref="StorageException">
    /// The file is not a backup, is damaged, or was written by a newer version.
    /// </exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static (
        DateTimeOffset TakenAt,
        long Revision,
        IReadOnlyList<ReadOnlyMemory<byte>> State,
        bool HasSmallTokens
    ) Read(string path)
    {
        using FileStream file = File.OpenRead(path);
        byte[] prefix = new byte[SnapshotFormat.HeaderBytes];
        if (
            file.ReadAtLeast(prefix, prefix.Length, throwOnEndOfStream: false) < prefix.Length
            || !SnapshotFormat.TryReadPrefix(prefix, Magic, out int bodyBytes)
        )
            throw new StorageException($"{path} is not a Paxtor backup.");
        try
        {
            byte[] body = ReadExactly(file, bodyBytes);
            if (!SnapshotFormat.IsWhole(prefix, body, Version))
                throw Damaged(path);
            BackupHeaderProto header = BackupHeaderProto.Read(body);
            if (header.TakenAtUnixMs < 0 || header.TakenAtUnixMs > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
                throw new WireFormatException("its timestamp is out of range");
            DateTimeOffset takenAt = DateTimeOffset.FromUnixTimeMilliseconds(header.TakenAtUnixMs);
            List<ReadOnlyMemory<byte>> state = ReadChunks(
                path,
                file,
                BinaryPrimitives.ReadUInt32LittleEndian(prefix.AsSpan(12))
            );
            return (takenAt, header.Revision, state, header.HasSmallTokens);
        }
        catch (EndOfStreamException)
        {
            throw Damaged(path);
        }
        catch (WireFormatException e)
        {
            throw new StorageException(
                $"{path} cannot be read: {e.Message}. It was written by a newer version; use that version or a later "
                    + "one.",
                e
            );
        }
    }

    private static List<ReadOnlyMemory<byte>> ReadChunks(string path, FileStream file, uint crc)
    {
        List<ReadOnlyMemory<byte>> chunks = [];
        while (true)
        {
            byte[] head = ReadExactly(file, SnapshotFormat.ChunkHeaderBytes);
            int length = BinaryPrimitives.ReadInt32LittleEndian(head);
            if (length < 0 || length > file.Length - file.Position)
                throw Damaged(path);
            byte[] chunk = ReadExactly(file, length);
            crc = length == 0 ? crc : Crc32C.Append(crc, chunk);
            if (
                crc != BinaryPrimitives.ReadUInt32LittleEndian(head.AsSpan(4))
                || (length == 0 && file.Position != file.Length)
            )
                throw Damaged(path);
            if (length == 0)
                return chunks;
            chunks.Add(chunk);
        }
    }

    private static byte[] ReadExactly(FileStream file, int count)
    {
        byte[] bytes = new byte[count];
        file.ReadExactly(bytes);
        return bytes;
    }

    private static StorageException Damaged(string path) =>
        new($"The backup {path} is damaged: it has changed since it was written. Use another backup.");
}
