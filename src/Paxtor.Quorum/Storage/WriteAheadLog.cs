using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Telemetry;
using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// The write-ahead log of a voter. It has term and vote, entries, and marks of snapshots. Each segment is a file of
/// <see cref="WalFrame"/>s.
/// </summary>
/// <remarks>
/// <para><see cref="TryAppend"/> gathers records. <see cref="Write"/> writes them as one group, in one write.
/// <see cref="Sync"/> makes all written groups durable. Recovery finds either a whole group or nothing of it. It finds
/// all synced groups, and perhaps some that follow them.</para>
/// <para>A group is always in one segment. Before the log continues in the next segment, it syncs the current one. Then
/// it makes the next one durable, whose header repeats term, vote, mark and last index. Then it seals the current one.
/// So all segments but the last are synced, each sealed one has a successor, and the oldest can be deleted at any
/// time.</para>
/// <para>On a full disk there is no next segment. Then the log accepts what fits the current one, and after that only
/// marks of snapshots, because a mark frees older segments.</para>
/// <para>Not thread-safe. The log cannot be used after an exception: the operating system may have dropped data of a
/// failed sync, so a later successful sync proves nothing.</para>
/// </remarks>
internal sealed class WriteAheadLog : IDisposable
{
    /// <summary>The maximum size of a group. A larger entry gets a group of its own.</summary>
    private const int GroupStreamBytes = 4 << 20;

    /// <summary>
    /// The space at the end of a segment that entries do not use while there is no next one. It is for the marks of a
    /// few snapshots.
    /// </summary>
    private const int MarkReserveBytes = 4 * WalFrame.SectorBytes;

    private readonly IDisk disk;
    private readonly StorageOptions options;
    private readonly Id128 clusterId;
    private readonly ulong nodeId;
    private readonly SpareSegment spare;
    private readonly List<(ulong Sequence, ulong MaxIndex)> segments = [];
    private ProtoWriter stream = new(16 << 10);
    private byte[] group = new byte[16 << 10];
    private IDiskFile file;
    private long fileLength;
    private long position;
    private ulong sequence;
    private uint salt;
    private uint chain;
    private ulong written;
    private ulong synced;
    private ulong syncedClaimed;
    private ulong maxIndex;
    private ulong releaseBefore;
    private RaftHardState hardState;
    private TimeSpan writeTime;
    private bool failed;

    private WriteAheadLog(IDisk disk, StorageOptions options, Id128 clusterId, ulong nodeId, long fileLength)
    {
        this.disk = disk;
        this.options = options;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.fileLength = fileLength;
        spare = new SpareSegment(disk, options, NextSegmentBytes);
        file = null!;
    }

    /// <summary>The index of the last marked snapshot; 0 for none.</summary>
    public ulong MarkIndex { get; private set; }

    /// <summary>The term of that snapshot.</summary>
    public ulong MarkTerm { get; private set; }

    /// <summary>The last appended entry.</summary>
    public ulong LastIndex { get; private set; }

    /// <summary>The number of bytes that were written since the log was opened.</summary>
    public long WrittenBytes { get; private set; }

    /// <summary>Whether a written group is not durable yet.</summary>
    public bool NeedsSync => written != synced;

    /// <summary>The error that prevents the next segment; null if there is none.</summary>
    public Exception? Problem => spare.IsReady ? null : spare.Problem;

    /// <summary>
    /// The space in bytes that a new segment must leave free on the disk, while a snapshot could free an older segment.
    /// It is for that snapshot.
    /// </summary>
    public long KeptFreeBytes { get; set; }

    /// <summary>The length of the current segment, in bytes.</summary>
    public long SegmentBytes => fileLength;

    /// <summary>Whether less than a quarter of the current segment is free, or too little for a request.</summary>
    public bool IsNearlyFull => Remaining < Math.Max(fileLength / 4, Math.Min(2 << 20, options.SegmentBytes / 4));

    /// <summary>Whether only a newer snapshot would free a segment.</summary>
    public bool NeedsSnapshot => segments.Count > 0 && segments[0].MaxIndex >= releaseBefore;

    /// <summary>Creates an empty log, durably.</summary>
    public static WriteAheadLog Create(IDisk disk, StorageOptions options, Id128 clusterId, ulong nodeId)
    {
        var log = new WriteAheadLog(disk, options, clusterId, nodeId, fileLength: 0);
        if (!log.spare.TryFinish())
            throw log.spare.Problem!;
        log.NextSegment();
        return log;
    }

    /// <summary>Continues a log that was recovered.</summary>
    public static WriteAheadLog Continue(
        IDisk disk,
        StorageOptions options,
        Id128 clusterId,
        ulong nodeId,
        WalReplay replay,
        WalSegmentReader last,
        IEnumerable<(ulong Sequence, ulong MaxIndex)> older
    )
    {
        var log = new WriteAheadLog(disk, options, clusterId, nodeId, last.LengthBytes)
        {
            file = disk.Open(last.Name),
            position = last.End,
            sequence = last.Sequence,
            salt = WalFrame.Salt(clusterId, nodeId, last.Sequence),
            chain = last.Chain,
            written = last.Group,
            synced = last.Group,
            syncedClaimed = last.Synced,
            maxIndex = replay.SegmentMaxIndex,
            hardState = replay.HardState,
            MarkIndex = replay.MarkIndex,
            MarkTerm = replay.MarkTerm,
            LastIndex = replay.LastIndex,
        };
        log.segments.AddRange(older);
        return log;
    }

    /// <summary>
    /// Gathers a batch: hard state, the mark of a received snapshot, entries. The snapshot must be durable.
    /// </summary>
    /// <param name="batch">The batch.</param>
    /// <param name="parts">
    /// The number of its parts that were gathered before; 0 for a new batch. The method increases it. After a call that
    /// returned false, pass the same value again.
    /// </param>
    /// <returns>False if the log is full and has no next segment. Then the rest must be tried again.</returns>
    /// <exception cref="InvalidOperationException">The batch does not follow what was appended before.</exception>
    public bool TryAppend(in RaftPersistBatch batch, ref int parts)
    {
        CheckUsable();

        // Hard state first, because a crash may leave a part of the batch. A log must not have entries of a term that
        // is not on disk.
        if (parts == 0)
        {
            if (batch.HardStateChanged)
            {
                Require(batch.HardState.Term >= hardState.Term, "The term never goes back.");
                if (!TryMakeRoom(0))
                    return false;
                WalRecords.WriteHardState(stream, batch.HardState);
                hardState = batch.HardState;
            }

            parts++;
        }

        if (parts == 1)
        {
            if (batch.Snapshot is not null && !TryAppendMark(batch.Snapshot.Index, batch.Snapshot.Term, reset: true))
                return false;
            parts++;
        }

        foreach (ref readonly RaftEntry entry in batch.Entries.Span[(parts - 2)..])
        {
            Require(entry.Index <= LastIndex + 1, "Entries are appended without a gap.");
            Require(entry.Index > MarkIndex, "Entries in a snapshot are not replaced.");
            Require(entry.Data.Length <= options.EntryBytesMax, "An entry is at most as long as the storage's limit.");
            if (!TryMakeRoom(entry.Data.Length))
                return false;
            WalRecords.WriteEntry(stream, entry);
            LastIndex = entry.Index;
            maxIndex = Math.Max(maxIndex, entry.Index);
            parts++;
        }

        return true;
    }

    /// <summary>Gathers the mark of a snapshot that is durable.</summary>
    /// <param name="index">The last entry in the snapshot.</param>
    /// <param name="term">The term of that entry.</param>
    /// <param name="reset">
    /// Whether the log does not lead to the snapshot, and is void. False if the snapshot contains entries of this log.
    /// </param>
    /// <returns>False if the log is full and has no next segment. Then nothing was gathered.</returns>
    public bool TryAppendMark(ulong index, ulong term, bool reset)
    {
        CheckUsable();
        Require(index > MarkIndex, "A snapshot is newer than the one before.");
        Require(reset || index <= LastIndex, "A snapshot is of entries in the log.");
        if (!TryMakeRoom(0, isMark: true))
            return false;
        WalRecords.WriteMark(stream, index, term, reset);
        MarkIndex = index;
        MarkTerm = term;
        if (!reset)
            return true;
        LastIndex = index;
        maxIndex = 0;
        for (int i = 0; i < segments.Count; i++)
            segments[i] = (segments[i].Sequence, 0);
        return true;
    }

    /// <summary>Writes the gathered records, without a sync.</summary>
    public void Write()
    {
        CheckUsable();
        if (stream.Length > 0)
            Guard(static log => log.WriteGroup());
    }

    /// <summary>Makes everything written durable.</summary>
    public void Sync()
    {
        CheckUsable();
        if (NeedsSync)
            Guard(static log => log.SyncFile());
    }

    /// <summary>
    /// Writes that all earlier groups are durable. So recovery can distinguish later damage to them from a torn write.
    /// Does nothing if this is already written. It does not sync.
    /// </summary>
    /// <returns>Whether it has written anything.</returns>
    public bool Confirm()
    {
        CheckUsable();
        if (stream.Length > 0 || NeedsSync || syncedClaimed == synced || Remaining < WalFrame.SectorBytes)
            return false;
        Guard(static log => log.WriteGroup());

        // This group needs no confirmation, because it has no content.
        syncedClaimed = written;
        return true;
    }

    /// <summary>
    /// Allows the deletion of segments whose entries are all below an index. The mark of the snapshot that has them
    /// must be durable. <see cref="Background"/> deletes them.
    /// </summary>
    public void ReleaseBefore(ulong index)
    {
        Require(
            index <= MarkIndex + 1 && !NeedsSync && stream.Length == 0,
            "Only what a durable mark covers is released."
        );
        releaseBefore = Math.Max(releaseBefore, index);
    }

    /// <summary>
    /// Does a short step of the deletion of old segments, or of the preparation of the next one. Returns false if there
    /// is nothing to do.
    /// </summary>
    /// <remarks>
    /// A reused file is zeroed as the current segment fills, and is ready when that is half full. Zeroed at once, it
    /// would delay every commit for as long as that takes.
    /// </remarks>
    /// <param name="hasRoom">
    /// Whether the disk has plenty of space. Then one released segment stays until it can be reused, because deleting a
    /// file and allocating another delays commits.
    /// </param>
    public bool Background(bool hasRoom = false)
    {
        CheckUsable();
        bool release = IsReleased(0) && (!hasRoom || !spare.Exists || IsReleased(1));
        long keepFree = segments.Count > 0 ? Math.Max(1, KeptFreeBytes) : 0;
        if (!release)
            return spare.TryStep(Math.Min(1, 2.0 * position / fileLength), keepFree);
        Guard(static log => log.ReleaseOldest());
        return true;
    }

    /// <summary>Returns the name of a segment that another program has removed, or null.</summary>
    /// <param name="all">Whether to check the older segments too.</param>
    public string? FindLost(bool all)
    {
        string current = WalFileNames.Segment(sequence);
        return disk.HasLost(current, file) ? current
            : all ? segments.Select(static s => WalFileNames.Segment(s.Sequence)).FirstOrDefault(n => disk.HasLost(n))
            : null;
    }

    /// <summary>Closes the files, without a sync.</summary>
    public void Dispose()
    {
        file?.Dispose();
        spare.Dispose();
    }

    /// <summary>The space for groups in the segment, in bytes. The last sector is for the seal.</summary>
    private long Remaining => fileLength - position - WalFrame.SectorBytes;

    /// <summary>
    /// On a small disk, the log alternates between two files of a quarter of the space each. A third small one is made
    /// only for a waiting append, whose batch may be what keeps a snapshot from freeing the first.
    /// </summary>
    private long NextSegmentBytes(long reusedBytes, long freeBytes, bool isAwaited)
    {
        long full = options.SegmentBytes;
        long room = Math.Clamp(freeBytes - KeptFreeBytes, 0, 4 * full) + reusedBytes;
        bool isExtra = reusedBytes == 0 && segments.Count > (isAwaited && room >= 2L * options.SegmentBytesMin ? 1 : 0);
        return isExtra || room >= (fileLength == full ? full : (2 * full) + options.ReserveBytes)
            ? full
            : Math.Max(reusedBytes, Math.Clamp(fileLength, room / 4, room / 2) >> 20 << 20);
    }

    private bool IsReleased(int older) => segments.Count > older && segments[older].MaxIndex < releaseBefore;

    /// <summary>
    /// Makes space for another record in the current group and segment. Returns false if it does not fit, and there is
    /// no next segment.
    /// </summary>
    private bool TryMakeRoom(int dataBytes, bool isMark = false)
    {
        int record = WalRecords.OverheadBytesMax + dataBytes;
        if (stream.Length > 0 && stream.Length + record > GroupStreamBytes)
            Guard(static log => log.WriteGroup());
        if (Fits(stream.Length + record, isMark))
            return true;
        if (stream.Length > 0)
            Guard(static log => log.WriteGroup());
        if (Fits(record, isMark))
            return true;
        if (!spare.TryFinish(WalFrame.GroupBytes(record) + (2 * WalFrame.SectorBytes) + MarkReserveBytes))
            return false;
        if (WalFrame.GroupBytes(record) > Remaining)
            Guard(static log => log.NextSegment());
        Require(WalFrame.GroupBytes(record) <= Remaining, "Any one record fits a new segment.");
        return true;
    }

    private bool Fits(int streamBytes, bool isMark) =>
        WalFrame.GroupBytes(streamBytes) <= Remaining - (isMark || spare.IsReady ? 0 : MarkReserveBytes);

    private void WriteGroup()
    {
        int bytes = checked((int)WalFrame.GroupBytes(stream.Length));
        if (group.Length < bytes)
            group = new byte[Math.Max(bytes, Math.Min(group.Length * 2, GroupStreamBytes))];
        chain = WalFrame.WriteGroup(group, stream.Written, position, written + 1, synced, chain, salt);
        long begun = options.Time.GetTimestamp();
        file.Append(position, group.AsSpan(0, bytes));
        writeTime += stream.Length > 0 ? options.Time.GetElapsedTime(begun) : TimeSpan.Zero;
        position += bytes;
        WrittenBytes += bytes;
        written++;
        syncedClaimed = synced;

        // Frees the memory of a very large entry.
        if (stream.Length > GroupStreamBytes)
        {
            stream = new ProtoWriter(16 << 10);
            group = new byte[16 << 10];
        }

        stream.Clear();
    }

    private void SyncFile()
    {
        long begun = options.Time.GetTimestamp();
        file.DataSync();
        QuorumMetrics.SyncDuration.Record((writeTime + options.Time.GetElapsedTime(begun)).TotalSeconds);
        (synced, writeTime) = (written, TimeSpan.Zero);
    }

    private void NextSegment()
    {
        Require(stream.Length == 0, "What was gathered is written before its segment ends.");
        bool isFirst = file is null;
        if (NeedsSync)
            SyncFile();

        // The next number is for the group of the seal.
        ulong number = isFirst ? 1 : written + 2;
        IDiskFile next = spare.Take();
        uint nextSalt = WalFrame.Salt(clusterId, nodeId, sequence + 1);
        long length = next.Length;
        new WalHeader
        {
            Format = WalHeader.CurrentFormat,
            ClusterHigh = clusterId.High,
            ClusterLow = clusterId.Low,
            NodeId = nodeId,
            Sequence = sequence + 1,
            LengthBytes = length,
            Term = hardState.Term,
            Vote = hardState.Vote,
            MarkIndex = MarkIndex,
            MarkTerm = MarkTerm,
            LastIndex = LastIndex,
        }.Write(stream, WalGroupProto.HeaderField);
        int bytes = (int)WalFrame.GroupBytes(stream.Length);
        uint nextChain = WalFrame.WriteGroup(group, stream.Written, 0, number, synced, chain, nextSalt);
        stream.Clear();
        next.Write(0, group.AsSpan(0, bytes));
        next.DataSync();
        disk.Rename(WalFileNames.Spare, WalFileNames.Segment(sequence + 1));
        disk.SyncDirectory();
        if (!isFirst)
        {
            WalRecords.WriteSeal(stream, sequence + 1);
            WriteGroup();
            SyncFile();
            file!.Dispose();
            segments.Add((sequence, maxIndex));
        }

        file = next;
        fileLength = length;
        position = bytes;
        sequence++;
        salt = nextSalt;
        chain = nextChain;
        written = number;
        synced = number;
        maxIndex = 0;
    }

    private void ReleaseOldest()
    {
        string name = WalFileNames.Segment(segments[0].Sequence);

        // One at a time and in order, each durably. After a crash, no segment may be there without its successor.
        if (spare.HasItsBlocks)
        {
            disk.Delete(name);
            disk.SyncDirectory();
        }
        else
        {
            spare.Recycle(name);
        }

        segments.RemoveAt(0);
    }

    /// <summary>Runs an action that uses the disk. If it fails, the log cannot be used again.</summary>
    private void Guard(Action<WriteAheadLog> action)
    {
        failed = true;
        action(this);
        failed = false;
    }

    private void CheckUsable()
    {
        if (failed)
            throw new InvalidOperationException("The log has failed, and cannot be used again.");
    }

    private static void Require(bool holds, string sentence)
    {
        if (!holds)
            throw new InvalidOperationException(sentence);
    }
}
