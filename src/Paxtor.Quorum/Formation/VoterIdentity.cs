using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Formation;

/// <summary>Gives the configured voters their Raft ids.</summary>
internal static class VoterIdentity
{
    /// <summary>
    /// Makes the identity with which the storage is opened. The Raft ids are numbers from 1, in ordinal order of the
    /// names. So every node gives the same ids, in whatever order the voters are configured. Ids in a data directory
    /// never change.
    /// </summary>
    /// <param name="name">The name of this node. If it is not one of the voters, it has no id yet.</param>
    /// <param name="voters">All voters, in any order.</param>
    public static StoredIdentity Configured(string name, IReadOnlyList<VoterAddress> voters)
    {
        VoterAddress[] sorted = [.. voters];
        Array.Sort(sorted, static (a, b) => string.CompareOrdinal(a.Name, b.Name));
        int at = Array.FindIndex(sorted, v => string.Equals(v.Name, name, StringComparison.Ordinal));
        return new StoredIdentity
        {
            NodeName = name,
            NodeId = (ulong)at + 1,
            Voters = [.. sorted.Select(static (v, i) => new StoredVoter(v.Name, (ulong)i + 1, v.Endpoint))],
        };
    }
}
