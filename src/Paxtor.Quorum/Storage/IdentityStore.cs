using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// Reads and writes the file <c>meta</c>. It has one message with a checksum. A new version is written to another file,
/// which then replaces it.
/// </summary>
internal static class IdentityStore
{
    public const string Name = "meta";
    private const string Temporary = "meta.tmp";

    /// <summary>Version 2 may have lists of members in log and snapshots; version 1 has none.</summary>
    private const uint NewestVersion = 2;

    private static ReadOnlySpan<byte> Magic => "PXID"u8;

    /// <summary>Reads the file; null if it does not exist.</summary>
    /// <exception cref="StorageDamagedException">The file is damaged.</exception>
    public static StoredIdentity? Load(IDisk disk)
    {
        if (!disk.Exists(Name))
            return null;
        byte[] bytes;
        using (IDiskFile file = disk.Open(Name))
        {
            long length = file.Length;
            if (length is < SnapshotFormat.HeaderBytes or > SnapshotFormat.ChunkBytesMax)
                throw Damaged(disk, length, "the file has an invalid length");
            bytes = new byte[length];
            if (file.Read(0, bytes) < bytes.Length)
                throw Damaged(disk, 0, "the file was truncated while it was being read");
        }

        ReadOnlySpan<byte> body = bytes.AsSpan(SnapshotFormat.HeaderBytes);
        try
        {
            if (
                !SnapshotFormat.TryReadPrefix(bytes, Magic, out int bodyBytes)
                || bodyBytes != body.Length
                || !SnapshotFormat.IsWhole(bytes, body, NewestVersion, oldestVersion: 1)
            )
                throw Damaged(disk, 0, "the checksum does not match");
            return Read(body);
        }
        catch (WireFormatException e)
        {
            throw new StorageException(
                $"The file {Name} in {disk.Directory} cannot be read: {e.Message}. It was written by a newer version; "
                    + "run that version or a later one.",
                e
            );
        }
    }

    /// <summary>
    /// Reads the name of the node to which a directory belongs. It locks and changes nothing, so settings can be
    /// checked while the node runs.
    /// </summary>
    /// <returns>
    /// The name. Null if the directory belongs to no node, or cannot be read; then opening it throws the reason.
    /// </returns>
    public static string? FindNodeName(string directory)
    {
        try
        {
            if (!File.Exists(Path.Combine(directory, Name)))
                return null;
            using PhysicalDisk disk = PhysicalDisk.OpenDirectory(directory);
            return Load(disk)?.NodeName;
        }
        catch (Exception e) when (e is StorageException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Replaces the file durably.</summary>
    public static void Save(IDisk disk, StoredIdentity identity)
    {
        var body = new ProtoWriter(256);
        body.String(1, identity.NodeName);
        body.UInt64(2, identity.NodeId);
        body.Fixed64(3, identity.ClusterId.High);
        body.Fixed64(4, identity.ClusterId.Low);
        body.UInt64(5, (ulong)identity.State);
        foreach (StoredVoter voter in identity.Voters)
        {
            int mark = body.BeginMessage(6);
            body.String(1, voter.Name);
            body.UInt64(2, voter.Id);
            body.String(3, voter.EndPoint);
            body.Bytes(4, voter.PublicKey.Span);
            body.EndMessage(mark);
        }

        body.Bytes(7, identity.Joined.Span);
        body.Bool(8, identity.HasLists);
        body.Bool(9, identity.IsRemoved);
        body.Bool(10, identity.OnlyJoins);
        body.UInt64(11, identity.JoinedIndex);
        body.UInt64(12, identity.JoinedTerm);
        uint version = identity.HasLists || identity.IsRemoved || !identity.Joined.IsEmpty ? NewestVersion : 1;
        var bytes = new byte[SnapshotFormat.HeaderBytes + body.Length];
        SnapshotFormat.WritePrefix(bytes, Magic, version, body.Written);
        if (disk.Exists(Temporary))
            disk.Delete(Temporary);
        using (IDiskFile file = disk.Create(Temporary))
        {
            file.Write(0, bytes);
            file.DataSync();
        }

        disk.Rename(Temporary, Name);
        disk.SyncDirectory();
    }

    private static StoredIdentity Read(ReadOnlySpan<byte> body)
    {
        string name = "";
        ulong id = 0,
            high = 0,
            low = 0,
            state = 0,
            joinedIndex = 0,
            joinedTerm = 0;
        bool hasLists = false,
            isRemoved = false,
            onlyJoins = false;
        byte[] joined = [];
        var voters = new List<StoredVoter>();
        var reader = new ProtoReader(body);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    name = reader.String();
                    break;
                case 2:
                    id = reader.UInt64();
                    break;
                case 3:
                    high = reader.Fixed64();
                    break;
                case 4:
                    low = reader.Fixed64();
                    break;
                case 5:
                    state = reader.UInt64();
                    break;
                case 6:
                    voters.Add(ReadVoter(reader.Bytes()));
                    break;
                case 7:
                    joined = reader.Bytes().ToArray();
                    break;
                case 8:
                    hasLists = reader.Bool();
                    break;
                case 9:
                    isRemoved = reader.Bool();
                    break;
                case 10:
                    onlyJoins = reader.Bool();
                    break;
                case 11:
                    joinedIndex = reader.UInt64();
                    break;
                case 12:
                    joinedTerm = reader.UInt64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (state > (ulong)FormationState.Formed)
            throw new WireFormatException($"it has formation state {state}, which this version does not know");
        if (voters.Exists(static v => v.Id == 0) || voters.DistinctBy(static v => v.Id).Count() != voters.Count)
            throw new WireFormatException("a voter id is duplicated or missing");
        return new StoredIdentity
        {
            NodeName = name,
            NodeId = id,
            Voters = voters,
            ClusterId = new Id128(high, low),
            State = (FormationState)state,
            Joined = joined,
            HasLists = hasLists,
            IsRemoved = isRemoved,
            OnlyJoins = onlyJoins,
            JoinedIndex = joinedIndex,
            JoinedTerm = joinedTerm,
        };
    }

    private static StoredVoter ReadVoter(ReadOnlySpan<byte> body)
    {
        string name = "",
            endPoint = "";
        ulong id = 0;
        byte[] key = [];
        var reader = new ProtoReader(body);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    name = reader.String();
                    break;
                case 2:
                    id = reader.UInt64();
                    break;
                case 3:
                    endPoint = reader.String();
                    break;
                case 4:
                    key = reader.Bytes().ToArray();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new StoredVoter(name, id, endPoint) { PublicKey = key };
    }

    private static StorageDamagedException Damaged(IDisk disk, long offset, string problem) =>
        new(disk.Directory, Name, offset, problem);
}
