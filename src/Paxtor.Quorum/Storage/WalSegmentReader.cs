using System.Globalization;
using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// Reads a segment into memory and checks it. It finds all whole groups, and decides whether the rest may be cut.
/// </summary>
/// <remarks>
/// A power failure can tear only data that was not synced, and no synced data follows it. So the bytes after the last
/// whole group, number g, may be cut only if all of this is true:
/// <list type="number">
/// <item>The segment is the last one, because a segment is synced before the next one exists.</item>
/// <item>No later frame header says that group g + 1 was durable. Each write records which groups are durable. A log
/// that rests or is closed records it, too. So damage to a durable group is detected as soon as anything was written
/// after it.</item>
/// <item>Each sector is as a power failure leaves it: either zero, as before the write, or correct. If the sector of a
/// header is zero, the sectors up to the next header cannot be checked, and may have any content.</item>
/// </list>
/// Everything else is damage. One case cannot be detected: synced sectors become zero, and no later frame survives, as
/// when a power cut blanks the whole last block of 4 KiB. A block for each group would prevent that, but small commits
/// would fill the log eight times as fast.
/// </remarks>
internal sealed class WalSegmentReader
{
    private const int ChunkBytes = 1 << 20;

    private readonly string directory;
    private readonly ulong sequence;
    private readonly byte[] bytes;
    private readonly uint salt;
    private readonly List<int> frames = [];
    private readonly Queue<(ulong Group, int Offset)> unconfirmed = new();
    private int streamLength;
    private int damageAt;

    private WalSegmentReader(string directory, ulong sequence, byte[] bytes, uint salt)
    {
        this.directory = directory;
        this.sequence = sequence;
        this.bytes = bytes;
        this.salt = salt;
    }

    public string Name => WalFileNames.Segment(sequence);

    /// <summary>The number of the segment.</summary>
    public ulong Sequence => sequence;

    /// <summary>The bytes of the file after <see cref="End"/>.</summary>
    public ReadOnlySpan<byte> Rest => bytes.AsSpan(End);

    /// <summary>The salt of its frames.</summary>
    public uint Salt => salt;

    /// <summary>The length of the file.</summary>
    public int LengthBytes => bytes.Length;

    /// <summary>The records of all whole groups.</summary>
    public ReadOnlyMemory<byte> Stream { get; private set; }

    /// <summary>The offset after the last whole group.</summary>
    public int End { get; private set; }

    /// <summary>The number of the first group. It has the header of the segment.</summary>
    public ulong FirstGroup { get; private set; }

    /// <summary>The chain in the first frame.</summary>
    public uint FirstChain { get; private set; }

    /// <summary>The number of the last whole group.</summary>
    public ulong Group { get; private set; }

    /// <summary>The group that was durable when the last whole group was written.</summary>
    public ulong Synced { get; private set; }

    /// <summary>The CRC of the last frame of the last whole group.</summary>
    public uint Chain { get; private set; }

    /// <summary>The CRC of the last frame of the group before the last.</summary>
    public uint ChainBeforeLast { get; private set; }

    /// <summary>The length of the torn end, without zeros; 0 if the segment ends cleanly.</summary>
    public int TornBytes { get; private set; }

    /// <summary>Reads and checks a segment.</summary>
    /// <param name="disk">The directory.</param>
    /// <param name="sequence">The number of the segment.</param>
    /// <param name="clusterId">The cluster to which it must belong.</param>
    /// <param name="nodeId">The node to which it must belong.</param>
    /// <param name="isLast">Whether it is the last segment. Only then its end may be torn.</param>
    public static WalSegmentReader Read(IDisk disk, ulong sequence, Id128 clusterId, ulong nodeId, bool isLast)
    {
        string name = WalFileNames.Segment(sequence);
        byte[] content;
        using (IDiskFile file = disk.Open(name))
        {
            long length = file.Length;
            if (length < WalFrame.SectorBytes || length > 1 << 30 || length % WalFrame.SectorBytes != 0)
                throw new StorageDamagedException(
                    disk.Directory,
                    name,
                    length,
                    "the length of the file is out of range"
                );
            content = GC.AllocateUninitializedArray<byte>((int)length);
            for (int at = 0; at < content.Length; )
            {
                int read = file.Read(at, content.AsSpan(at, Math.Min(ChunkBytes, content.Length - at)));
                if (read <= 0)
                    throw new StorageDamagedException(disk.Directory, name, at, "the file was truncated during a read");
                at += read;
            }
        }

        var reader = new WalSegmentReader(
            disk.Directory,
            sequence,
            content,
            WalFrame.Salt(clusterId, nodeId, sequence)
        );
        reader.CheckFirst(clusterId, nodeId);
        reader.ReadGroups();
        reader.CheckRest(isLast);
        reader.Stream =
            reader.streamLength < content.Length / 2
                ? content.AsSpan(0, reader.streamLength).ToArray()
                : content.AsMemory(0, reader.streamLength);
        return reader;
    }

    /// <summary>
    /// Returns the offset of the first whole group after a given one; <see cref="End"/> if there is none.
    /// </summary>
    public int OffsetAfter(ulong group)
    {
        while (unconfirmed.TryPeek(out (ulong Group, int Offset) oldest) && oldest.Group <= group)
            unconfirmed.Dequeue();
        return unconfirmed.TryPeek(out (ulong Group, int Offset) first) ? first.Offset : End;
    }

    public StorageDamagedException Damaged(long offset, string problem) => new(directory, Name, offset, problem);

    /// <summary>Makes the exception for a segment that is not damaged, but of a newer version.</summary>
    public StorageException Unreadable(Exception cause) =>
        new(
            $"The log in {directory} cannot be read: file {Name}: {cause.Message}. It was written by a newer version; "
                + "run that version or a later one.",
            cause
        );

    private void CheckFirst(Id128 clusterId, ulong nodeId)
    {
        if (!WalFrame.TryReadHeader(bytes, 0, out WalFrame.Header header))
            throw Damaged(0, "the segment does not start with a complete frame");
        CheckVersion(0, header);
        for (int i = 1; i < header.Sectors; i++)
        {
            if (!WalFrame.IsSectorRight(bytes, 0, i))
                throw Damaged(i * WalFrame.SectorBytes, "the segment's header is damaged");
        }

        WalHeader record = ReadHeaderRecord(header);
        if (record.ClusterId != clusterId || record.NodeId != nodeId)
        {
            throw new StorageMismatchException(
                $"The log in {directory} belongs to node {record.NodeId} of cluster {record.ClusterId:x32}, but its "
                    + $"meta file specifies node {nodeId} of cluster {clusterId:x32}: files of different directories "
                    + $"were mixed (file {Name}). Restore the files that belong together."
            );
        }

        if (record.Sequence != sequence)
            throw Damaged(0, $"the file holds segment {record.Sequence}: it was renamed");
        if (record.LengthBytes != bytes.Length)
            throw Damaged(bytes.Length, $"the segment has {bytes.Length} bytes instead of {record.LengthBytes}");
        if (header.Salt != salt)
            throw Damaged(0, "the frame's salt does not match its segment");
        FirstGroup = header.Group;
        FirstChain = header.Chain;
        Group = header.Group - 1;
        Chain = header.Chain;
    }

    private WalHeader ReadHeaderRecord(in WalFrame.Header header)
    {
        try
        {
            var reader = new ProtoReader(bytes.AsSpan(header.BodyOffset, header.BodyBytes));
            if (
                header.Flags != (WalFrame.First | WalFrame.Last)
                || !reader.Next(out int kind)
                || kind != WalGroupProto.HeaderField
            )
                throw Damaged(0, "the segment does not begin with its header");
            return WalHeader.Read(reader.Bytes());
        }
        catch (WireFormatException e)
        {
            throw Unreadable(e);
        }
    }

    private void ReadGroups()
    {
        while (TryReadGroup())
        {
            foreach (int offset in frames)
            {
                _ = WalFrame.TryReadHeader(bytes, offset, out WalFrame.Header header);
                Buffer.BlockCopy(bytes, offset + header.BodyOffset, bytes, streamLength, header.BodyBytes);
                streamLength += header.BodyBytes;
            }
        }
    }

    /// <summary>Checks the group at <see cref="End"/>. If it is whole, adds it and its frames.</summary>
    private bool TryReadGroup()
    {
        frames.Clear();
        uint chain = Chain;
        int at = End;
        while (true)
        {
            damageAt = at;
            if (!WalFrame.TryReadHeader(bytes, at, out WalFrame.Header header))
                return false;
            CheckVersion(at, header);
            byte first = frames.Count == 0 ? WalFrame.First : (byte)0;
            if (
                header.Salt != salt
                || header.Chain != chain
                || header.Group != Group + 1
                || (header.Flags & WalFrame.First) != first
                || header.Synced >= header.Group
            )
                throw Damaged(
                    at,
                    $"a frame of group {header.Group} does not follow the one before it, of group {Group}"
                );
            for (int i = 1; i < header.Sectors; i++)
            {
                if (!WalFrame.IsSectorRight(bytes, at, i))
                    return false;
            }

            frames.Add(at);
            chain = header.Crc;
            at += header.Sectors * WalFrame.SectorBytes;
            if ((header.Flags & WalFrame.Last) == 0)
                continue;
            ChainBeforeLast = Chain;
            Chain = chain;
            Group++;
            Synced = header.Synced;
            unconfirmed.Enqueue((Group, End));
            _ = OffsetAfter(Synced);
            End = at;
            return true;
        }
    }

    private void CheckRest(bool isLast)
    {
        int last = bytes.AsSpan(End).LastIndexOfAnyExcept((byte)0);
        if (last < 0)
            return;
        TornBytes = last + 1;
        if (!isLast)
            throw Damaged(damageAt, "the log continues in a later segment, but this one changed after it was sealed");
        bool headerLost = false;
        for (int at = damageAt; at < bytes.Length; )
        {
            // With another salt, it is not a frame, but data that looks like one.
            if (WalFrame.TryReadHeader(bytes, at, out WalFrame.Header header) && header.Salt == salt)
            {
                CheckTornFrame(at, header);
                headerLost = false;
                at += header.Sectors * WalFrame.SectorBytes;
                continue;
            }

            if (IsZero(at))
                headerLost = true;
            else if (!headerLost)
                throw Damaged(
                    at,
                    "a sector matches neither the new nor the previous contents, so it is not a torn write"
                );
            at += WalFrame.SectorBytes;
        }
    }

    private void CheckTornFrame(int at, in WalFrame.Header header)
    {
        CheckVersion(at, header);
        if (header.Synced > Group)
            throw Damaged(
                damageAt,
                $"group {Group + 1} is damaged, although it was durable: group {header.Group} at offset {at} was "
                    + "written after its sync"
            );
        for (int i = 1; i < header.Sectors; i++)
        {
            int sector = at + (i * WalFrame.SectorBytes);
            if (!WalFrame.IsSectorRight(bytes, at, i) && !IsZero(sector))
                throw Damaged(
                    sector,
                    "a sector matches neither the new nor the previous contents, so it is not a torn write"
                );
        }
    }

    private void CheckVersion(int at, in WalFrame.Header header)
    {
        if (header.Version != WalFrame.Version)
            throw Unreadable(
                new WireFormatException(
                    $"the frame at offset {at} has format {header.Version}, and this version reads {WalFrame.Version}"
                )
            );
    }

    private bool IsZero(int sector) => !bytes.AsSpan(sector, WalFrame.SectorBytes).ContainsAnyExcept((byte)0);
}

/// <summary>The names of the log's files.</summary>
internal static class WalFileNames
{
    /// <summary>The file that becomes the next segment. At start it is filled with zeros.</summary>
    public const string Spare = "wal-spare.tmp";

    /// <summary>The prefix of copies of torn ends that were cut.</summary>
    public const string TornPrefix = "torn-";

    public static string Segment(ulong sequence) => $"wal-{sequence:x16}.log";

    public static string Torn(ulong sequence, long offset) => $"{TornPrefix}{sequence:x16}-{offset:x8}.bin";

    public static bool IsTorn(string name) =>
        name.Split('-', '.') is [_, var first, var second, _]
        && ulong.TryParse(first, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong sequence)
        && long.TryParse(second, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out long offset)
        && name == Torn(sequence, offset);

    public static bool TryParse(string name, out ulong sequence)
    {
        sequence = 0;
        return name.Split('-', '.') is [_, var digits, _]
            && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out sequence)
            && name == Segment(sequence);
    }
}
