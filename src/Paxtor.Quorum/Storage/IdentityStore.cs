using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// Reads and writes the file <c>meta</c>. It has one message with a checksum. A new version is written to another file,
/// which then replaces it.
/// </summary>
internal static class IdentityStore
{
    public const string Name = "meta";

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
        (ulong high, ulong low) = identity.ClusterId;
        new IdentityProto(identity.NodeName, identity.NodeId, high, low, (ulong)identity.State).Write(body);
        foreach (StoredVoter voter in identity.Voters)
        {
            FounderProto founder = new(voter.Name, voter.Id, voter.EndPoint, voter.PublicKey.Span);
            founder.Write(body, IdentityProto.VotersField);
        }

        new IdentityProto
        {
            Joined = identity.Joined.Span,
            HasLists = identity.HasLists,
            IsRemoved = identity.IsRemoved,
            OnlyJoins = identity.OnlyJoins,
            JoinedIndex = identity.JoinedIndex,
            JoinedTerm = identity.JoinedTerm,
        }.Write(body);
        uint version = identity.HasLists || identity.IsRemoved || !identity.Joined.IsEmpty ? NewestVersion : 1;
        VoterFiles.Replace(disk, Name, SnapshotFormat.WithPrefix(Magic, version, body.Written));
    }

    private static StoredIdentity Read(ReadOnlySpan<byte> body)
    {
        IdentityProto stored = IdentityProto.Read(body);
        StoredVoter[] voters = stored.Voters.Select(ReadVoter);
        if (stored.State > (ulong)FormationState.Formed)
            throw new WireFormatException($"it has formation state {stored.State}, which this version does not know");
        if (voters.Any(static v => v.Id == 0) || voters.DistinctBy(static v => v.Id).Count() != voters.Length)
            throw new WireFormatException("a voter id is duplicated or missing");
        return new StoredIdentity
        {
            NodeName = stored.NodeName,
            NodeId = stored.NodeId,
            Voters = voters,
            ClusterId = new Id128(stored.ClusterHigh, stored.ClusterLow),
            State = (FormationState)stored.State,
            Joined = stored.Joined.ToArray(),
            HasLists = stored.HasLists,
            IsRemoved = stored.IsRemoved,
            OnlyJoins = stored.OnlyJoins,
            JoinedIndex = stored.JoinedIndex,
            JoinedTerm = stored.JoinedTerm,
        };
    }

    private static StoredVoter ReadVoter(ReadOnlySpan<byte> body)
    {
        FounderProto voter = FounderProto.Read(body);
        return new StoredVoter(voter.Name, voter.Id, voter.Endpoint) { PublicKey = voter.PublicKey.ToArray() };
    }

    private static StorageDamagedException Damaged(IDisk disk, long offset, string problem) =>
        new(disk.Directory, Name, offset, problem);
}
