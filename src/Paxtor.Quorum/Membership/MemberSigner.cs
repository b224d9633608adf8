using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Membership;

/// <summary>
/// Signs the commands of an operator with the key of a voter's data directory. The right to read that directory is the
/// right to change the members. Thread-safe.
/// </summary>
/// <param name="ClusterId">The cluster of the voter.</param>
/// <param name="Id">The Raft id of the voter.</param>
/// <param name="Key">The key in its directory.</param>
internal sealed record MemberSigner(Id128 ClusterId, ulong Id, MemberKey Key)
{
    /// <summary>
    /// The members when the voter joined the cluster. At least the voter itself can be asked for the others.
    /// </summary>
    public IReadOnlyList<VoterAddress> Members { get; init; } = [];

    /// <summary>Returns the command with its signature.</summary>
    public MembershipCommand Sign(MembershipCommand command)
    {
        MembershipCommand named = command with { Signer = Id };
        return named with { Signature = Key.Sign(MemberProof.Of(ClusterId, named)) };
    }

    /// <summary>Reads a data directory. It locks and changes nothing, so the voter may run.</summary>
    /// <exception cref="StorageException">
    /// The directory belongs to no member of a cluster, or is damaged. The message says which.
    /// </exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the directory.</exception>
    public static MemberSigner Read(string directory)
    {
        if (!Directory.Exists(directory))
            throw new StorageException($"The directory {directory} does not exist.");
        using PhysicalDisk disk = PhysicalDisk.OpenDirectory(directory);
        if (
            !disk.Exists(MemberKey.FileName)
            || IdentityStore.Load(disk) is not { State: FormationState.Formed, IsRemoved: false } identity
        )
            throw new StorageException(
                $"The directory {directory} does not belong to a voter. Specify the data directory of a voter."
            );
        return new MemberSigner(identity.ClusterId, identity.NodeId, MemberKey.Load(disk))
        {
            Members = identity.Joined.IsEmpty
                ? [.. identity.Voters.Select(static v => new VoterAddress(v.Name, v.EndPoint))]
                :
                [
                    .. QuorumMembers
                        .Read(identity.Joined.Span)
                        .Members.Select(static m => new VoterAddress(m.Name, m.Endpoint)),
                ],
        };
    }
}
