namespace Paxtor.Quorum.Storage;

/// <summary>Recovers a log: first reads and checks all of it without a change, then repairs its end.</summary>
internal sealed class WalRecovery
{
    private const int TornCopiesMax = 4;
    private const int RewriteBytes = 1 << 20;

    private readonly IDisk disk;
    private readonly Id128 clusterId;
    private readonly ulong nodeId;
    private readonly List<(ulong Sequence, ulong MaxIndex)> older = [];
    private readonly WalSegmentReader last;
    private readonly WalSegmentReader? beforeLast;
    private readonly bool lacksSeal;

    /// <summary>Reads the log of a directory.</summary>
    /// <exception cref="StorageDamagedException">Durable data is damaged or missing.</exception>
    public WalRecovery(IDisk disk, Id128 clusterId, ulong nodeId)
    {
        this.disk = disk;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        List<ulong> sequences = Sequences(disk);
        WalReplay replay = Replay;
        WalSegmentReader? previous = null;
        for (int i = 0; i < sequences.Count; i++)
        {
            bool isLast = i == sequences.Count - 1;
            WalSegmentReader segment = WalSegmentReader.Read(disk, sequences[i], clusterId, nodeId, isLast);
            ulong sealedBy = replay.SealedBy;
            if (previous is not null)
                CheckJoint(previous, sealedBy, segment);
            replay.Read(segment, isFirst: i == 0);
            if (previous is not null && sealedBy == 0)
            {
                if (!isLast || replay.SegmentRecords > 0 || segment.TornBytes > 0)
                    throw previous.Damaged(
                        previous.End,
                        "the log continues in a later segment, but this one is not sealed"
                    );
                lacksSeal = true;
            }

            if (replay.SegmentWasReset)
                older = older.ConvertAll(s => (s.Sequence, 0UL));
            if (isLast && replay.SealedBy != 0)
                throw segment.Damaged(
                    segment.End,
                    $"the segment is sealed, but its successor {WalFileNames.Segment(replay.SealedBy)} is missing"
                );
            if (!isLast)
                older.Add((segment.Sequence, replay.SegmentMaxIndex));
            beforeLast = previous;
            previous = segment;
        }

        last = previous!;
    }

    /// <summary>The content of the log.</summary>
    public WalReplay Replay { get; } = new();

    /// <summary>Cuts a torn end, and makes the log durable as it was read. That needs no free space.</summary>
    /// <param name="options">The limits.</param>
    /// <param name="notes">Gets the sentences of <see cref="RecoveredState.Notes"/>.</param>
    /// <returns>The log. More can be appended.</returns>
    public WriteAheadLog Continue(StorageOptions options, List<string> notes)
    {
        if (lacksSeal)
            Seal(disk, beforeLast!, last);
        if (last.TornBytes > 0)
            notes.Add(CutTail(disk, last));
        if (beforeLast is not null)
            Rewrite(disk, beforeLast, last.Synced);
        Rewrite(disk, last, last.Synced);
        return WriteAheadLog.Continue(disk, options, clusterId, nodeId, Replay, last, older);
    }

    /// <summary>Whether a directory has a segment.</summary>
    public static bool Exists(IDisk disk) => disk.List().Any(static name => WalFileNames.TryParse(name, out _));

    private static List<ulong> Sequences(IDisk disk)
    {
        var sequences = new List<ulong>();
        foreach (string name in disk.List())
        {
            if (WalFileNames.TryParse(name, out ulong sequence))
                sequences.Add(sequence);
        }

        sequences.Sort();
        if (sequences.Count == 0)
            throw new StorageDamagedException(
                disk.Directory,
                WalFileNames.Segment(1),
                0,
                "the log is missing, although the meta file records one"
            );
        for (int i = 1; i < sequences.Count; i++)
        {
            if (sequences[i] != sequences[i - 1] + 1)
                throw new StorageDamagedException(
                    disk.Directory,
                    WalFileNames.Segment(sequences[i - 1] + 1),
                    0,
                    "a segment in the middle of the log is missing"
                );
        }

        return sequences;
    }

    private static void CheckJoint(WalSegmentReader before, ulong sealedBy, WalSegmentReader after)
    {
        // The seal is written after the header of the next segment. So that header follows the group before the seal.
        uint chain = sealedBy != 0 ? before.ChainBeforeLast : before.Chain;
        ulong group = sealedBy != 0 ? before.Group + 1 : before.Group + 2;
        if (after.FirstChain != chain || after.FirstGroup != group || (sealedBy != 0 && sealedBy != after.Sequence))
            throw after.Damaged(0, $"the segment does not follow the end of {before.Name}");
    }

    /// <summary>
    /// Writes the missing seal of a segment. A crash came after the header of the next segment was written. The segment
    /// was synced before, so nothing is lost.
    /// </summary>
    private static void Seal(IDisk disk, WalSegmentReader segment, WalSegmentReader successor)
    {
        var stream = new Foundation.Wire.ProtoWriter(64);
        WalRecords.WriteSeal(stream, successor.Sequence);
        var group = new byte[WalFrame.GroupBytes(stream.Length)];
        if (segment.Rest.Length < group.Length)
            throw segment.Damaged(segment.End, "the segment has no space for its seal");
        WalFrame.WriteGroup(
            group,
            stream.Written,
            segment.End,
            segment.Group + 1,
            segment.Group,
            segment.Chain,
            segment.Salt
        );
        using IDiskFile file = disk.Open(segment.Name);
        file.Write(segment.End, group);
        file.DataSync();
    }

    /// <summary>
    /// Writes and syncs again the groups that may not be durable. A sync alone is not enough. Counter-example: the log
    /// writes group 7, its sync fails, and the process ends. The system may now regard these pages as clean, although
    /// they are not on the disk. The next process reads group 7 from the page cache. Its sync does nothing, and it
    /// votes. Then a power failure loses group 7.
    /// </summary>
    private static void Rewrite(IDisk disk, WalSegmentReader segment, ulong durableGroup)
    {
        int from = segment.OffsetAfter(durableGroup);
        var buffer = new byte[Math.Min(RewriteBytes, segment.End - from)];
        using IDiskFile file = disk.Open(segment.Name);
        for (int at = from; at < segment.End; )
        {
            int count = file.Read(at, buffer.AsSpan(0, Math.Min(buffer.Length, segment.End - at)));
            if (count <= 0)
                throw segment.Damaged(at, "the file was truncated while it was being read");
            file.Write(at, buffer.AsSpan(0, count));
            at += count;
        }

        file.DataSync();
    }

    private static string CutTail(IDisk disk, WalSegmentReader segment)
    {
        int cut = (segment.TornBytes + WalFrame.SectorBytes - 1) / WalFrame.SectorBytes * WalFrame.SectorBytes;
        string copy = CopyTail(disk, segment, cut);
        using (IDiskFile file = disk.Open(segment.Name))
        {
            file.Write(segment.End, new byte[cut]);
            file.DataSync();
        }

        return $"A torn write of {segment.TornBytes} bytes at offset {segment.End} of {segment.Name} was discarded: it "
            + $"had not been synced when the machine stopped, so none of it was acknowledged. {copy}";
    }

    /// <summary>
    /// Keeps a copy of the cut bytes, for people. The node must also start if a full disk has no space for it.
    /// </summary>
    private static string CopyTail(IDisk disk, WalSegmentReader segment, int cut)
    {
        string copy = WalFileNames.Torn(segment.Sequence, segment.End);
        try
        {
            if (disk.FreeBytes < 2L * cut)
                return "There is not enough disk space for a copy.";
            List<string> copies = [.. disk.List().Where(WalFileNames.IsTorn)];
            for (int i = 0; i <= copies.Count - TornCopiesMax; i++)
                disk.Delete(copies[i]);
            if (disk.Exists(copy))
                disk.Delete(copy);
            using (IDiskFile file = disk.Create(copy))
            {
                file.Write(0, segment.Rest[..cut]);
                file.DataSync();
            }

            disk.SyncDirectory();
            return $"A copy is in {copy}.";
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            return $"No copy could be made: {e.Message}";
        }
    }
}
