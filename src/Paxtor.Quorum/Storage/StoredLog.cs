using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>The log and the snapshot of a formed voter, read and checked without changing a file.</summary>
internal sealed class StoredLog
{
    /// <exception cref="StorageDamagedException">Durable data is damaged or missing.</exception>
    public StoredLog(IDisk disk, StorageOptions options, StoredIdentity identity)
    {
        Wal = new WalRecovery(disk, identity.ClusterId, identity.NodeId);
        WalReplay replay = Wal.Replay;
        SnapshotStore snapshots = new(disk, options, identity.ClusterId);
        (ulong Index, ulong Term)? older = null;
        foreach ((ulong index, ulong term) in snapshots.List())
        {
            if (index < replay.MarkIndex && replay.FirstIndex <= index + 1)
                older = (index, term);
        }

        try
        {
            Snapshot = replay.MarkIndex == 0 ? null : snapshots.Load(replay.MarkIndex, replay.MarkTerm);
        }
        catch (StorageDamagedException damage) when (older is not null || replay.FirstIndex == 1)
        {
            Snapshot = older is { } stand ? snapshots.Load(stand.Index, stand.Term) : null;
            string used = older is null ? "the whole log" : $"the snapshot at entry {older.Value.Index}";
            Damage = $"{damage.Message} The log still covers it, so recovery used {used} instead.";
        }

        OlderSnapshot = older?.Index ?? (replay.FirstIndex == 1 ? 0 : replay.MarkIndex);
        ulong from = Snapshot?.Meta.Index ?? 0;
        Entries = [.. replay.Entries.Where(e => e.Index > from)];
        if (Entries.Length > 0 && Entries[0].Index != from + 1)
            throw new StorageDamagedException(
                disk.Directory,
                WalFileNames.Segment(1),
                0,
                $"the log starts at entry {Entries[0].Index}, but the snapshot ends at entry {from}"
            );
    }

    /// <summary>The segments of the log.</summary>
    public WalRecovery Wal { get; }

    /// <summary>The latest snapshot that is whole, or null.</summary>
    public SnapshotData? Snapshot { get; }

    /// <summary>The entries after <see cref="Snapshot"/>, without gaps.</summary>
    public RaftEntry[] Entries { get; }

    /// <summary>The index of the oldest snapshot that the log continues; 0 if the log is complete.</summary>
    public ulong OlderSnapshot { get; }

    /// <summary>A sentence for the operator if the latest snapshot is damaged; otherwise null.</summary>
    public string? Damage { get; }
}
