namespace Paxtor.Quorum.Storage;

/// <summary>
/// The snapshots of a voter: the one that the log marks, and the one before it. If the newer one is damaged, the older
/// one and the log replace it.
/// </summary>
/// <remarks>
/// The log decides which snapshot is valid. A snapshot that is newer than its mark was never acknowledged.
/// </remarks>
internal sealed class SnapshotStore(IDisk disk, StorageOptions options, Id128 clusterId)
{
    private const string Reserve = VoterFiles.Reserve;

    /// <summary>Whether a directory has a snapshot.</summary>
    public static bool Exists(IDisk disk) =>
        disk.List().Any(static name => SnapshotFormat.TryParse(name, out _, out _));

    /// <summary>Returns the snapshots in the directory, the oldest first.</summary>
    public IReadOnlyList<(ulong Index, ulong Term)> List()
    {
        var found = new List<(ulong Index, ulong Term)>();
        foreach (string name in disk.List())
        {
            if (SnapshotFormat.TryParse(name, out ulong index, out ulong term))
                found.Add((index, term));
        }

        return found;
    }

    /// <summary>Begins to write a snapshot. On a full disk it uses the reserved space, if that is enough.</summary>
    /// <exception cref="InvalidOperationException">The snapshot exceeds the limit.</exception>
    public SnapshotWriter Begin(SnapshotData snapshot)
    {
        if (snapshot.LengthBytes > options.SnapshotBytesMax)
            throw new InvalidOperationException(
                $"The snapshot has {snapshot.LengthBytes} bytes; the limit is {options.SnapshotBytesMax}."
            );

        // Includes the header, the checksums and the rest of a block.
        long needed = snapshot.LengthBytes + (snapshot.LengthBytes / 64) + 4096;
        long free = disk.FreeBytes;
        if (free < needed && disk.Exists(Reserve) && free + ReservedBytes() >= needed)
            disk.Delete(Reserve);
        return new SnapshotWriter(disk, snapshot, clusterId, options.BackgroundStepBytes);
    }

    /// <summary>Reads and checks a snapshot.</summary>
    /// <exception cref="StorageDamagedException">The snapshot is missing or damaged.</exception>
    public SnapshotData Load(ulong index, ulong term)
    {
        using SnapshotReader reader = BeginLoad(index, term);
        while (true)
        {
            if (reader.Step() is { } snapshot)
                return snapshot;
        }
    }

    /// <summary>Begins to read and check a snapshot in steps.</summary>
    /// <exception cref="StorageDamagedException">The snapshot is missing, or its header is damaged.</exception>
    public SnapshotReader BeginLoad(ulong index, ulong term)
    {
        string name = SnapshotFormat.Name(index, term);
        return disk.Exists(name)
            ? new SnapshotReader(disk, name, clusterId, index, term)
            : throw new StorageDamagedException(
                disk.Directory,
                name,
                0,
                "the log refers to this snapshot, but it is missing"
            );
    }

    /// <summary>
    /// Creates the file that reserves space, if the disk has enough. Without it, a full disk would have no space for
    /// the small snapshot after many deletes. Then the large snapshot before it could not be deleted, nor the log.
    /// </summary>
    public void KeepReserve(long segmentBytes)
    {
        long bytes = Math.Min(options.ReserveBytes, segmentBytes);
        try
        {
            using IDiskFile file = disk.Exists(Reserve) ? disk.Open(Reserve) : disk.Create(Reserve);
            byte[] zeros = file.Length < bytes ? new byte[Math.Min(options.BackgroundStepBytes, bytes)] : [];
            for (long at = file.Length; at < bytes; at += zeros.Length)
                file.Write(at, zeros);
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            // The file stays as it is. The next snapshot or start tries again.
        }
    }

    /// <summary>Deletes all snapshots but the given ones, durably.</summary>
    public void KeepOnly(ReadOnlySpan<ulong> indexes)
    {
        bool removed = false;
        foreach ((ulong index, ulong term) in List())
        {
            if (indexes.Contains(index))
                continue;
            disk.Delete(SnapshotFormat.Name(index, term));
            removed = true;
        }

        if (removed)
            disk.SyncDirectory();
    }

    private long ReservedBytes()
    {
        using IDiskFile file = disk.Open(Reserve);
        return file.Length;
    }
}
