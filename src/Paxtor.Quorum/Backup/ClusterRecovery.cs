using System.Globalization;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Backup;

/// <summary>
/// Makes a new cluster of one voter from the data directory of a voter whose cluster has lost its majority for good. It
/// does what a backup and a restore do, in the same directory. The old files stay there under other names.
/// </summary>
internal static class ClusterRecovery
{
    /// <summary>
    /// Makes the new cluster. After a crash at any time, the directory has the old cluster or the new one.
    /// </summary>
    /// <param name="disk">The data directory. This method locks and disposes it.</param>
    /// <param name="options">The limits of the storage.</param>
    /// <param name="lost">The lost voters, as in <see cref="FindLost"/>.</param>
    /// <param name="tokens">Chooses the fencing tokens of the new cluster.</param>
    /// <exception cref="StorageException">The directory cannot be used, or the wrong voters are named.</exception>
    public static RecoveredCluster Make(
        IDisk disk,
        StorageOptions options,
        IReadOnlyList<string> lost,
        RestoredTokens tokens
    )
    {
        using IDisk owned = disk;
        VoterDirectoryReader.Lock(disk, options);
        VoterDirectory old = VoterDirectoryReader.ReadLocked(disk, options);
        string names = string.Join(", ", FindLost(old, lost));
        QuorumMember self = old.Members.Find(old.Identity.NodeId)
            ?? throw new StorageMismatchException($"The cluster membership in {disk.Directory} lacks its own node.");
        (IReadOnlyList<ReadOnlyMemory<byte>> begin, long tokensAbove) = ClusterRestore.Begin(
            old.State.Encode(),
            tokens
        );
        Id128 id = ClusterRestore.NewClusterId();
        IDisk added = DirectoryReplacement.Begin(disk);
        VoterDirectoryWriter.Make(added, options, self.Name, [new VoterAddress(self.Name, self.Endpoint)], id, begin);
        string source = string.Create(
            CultureInfo.InvariantCulture,
            $"the data of {self.Name}, cluster {old.Identity.ClusterId:x32}, revision {old.State.Revision}, without {names}"
        );
        RestoreNote.Write(added, tokens.Now, source);
        return new RecoveredCluster(id, tokensAbove, DirectoryReplacement.Commit(disk, tokens.Now));
    }

    /// <summary>Finds the voters that an operator names as lost, and checks that the others have no majority.</summary>
    /// <param name="survivor">What is left.</param>
    /// <param name="names">Names of voters. The part before the <c>@</c> is enough if only one voter has it.</param>
    /// <returns>The full names.</returns>
    /// <exception cref="StorageMismatchException">A name is wrong, or the other voters are a majority.</exception>
    public static IReadOnlyList<string> FindLost(VoterDirectory survivor, IReadOnlyList<string> names)
    {
        string self = survivor.Identity.NodeName;
        string[] voters = [.. survivor.Voters];
        string all = string.Join(", ", voters);
        if (voters is [var only] && only == self)
            throw new StorageMismatchException(
                $"{self} is the only voter of its cluster, so no recovery is needed: start it."
            );
        HashSet<string> lost = new(StringComparer.Ordinal);
        foreach (string name in names)
        {
            string[] found = Array.FindAll(voters, v =>
                v == name || v.StartsWith(name + "@", StringComparison.Ordinal)
            );
            if (found is not [var voter])
                throw new StorageMismatchException(
                    $"'{name}' matches {(found.Length == 0 ? "no voter" : "several voters")} of this cluster. Its "
                        + $"voters are {all}."
                );
            if (voter == self)
                throw new StorageMismatchException(
                    $"{voter} is not lost: this directory contains its data. Specify the voters that are lost."
                );
            lost.Add(voter);
        }

        string[] left = Array.FindAll(voters, v => !lost.Contains(v));
        if (left.Length > voters.Length / 2)
            throw new StorageMismatchException(
                $"{string.Join(", ", left)} are a majority of the voters {all}, so the cluster is not lost: start "
                    + "them. If some of them are also lost, specify every lost voter."
            );
        return [.. lost];
    }
}

/// <summary>A cluster that was made from what was left of another one.</summary>
/// <param name="ClusterId">The id of the new cluster.</param>
/// <param name="TokensAbove">A number that is lower than all its fencing tokens.</param>
/// <param name="OldFiles">The prefix that the files of the old cluster have now.</param>
internal sealed record RecoveredCluster(Id128 ClusterId, long TokensAbove, string OldFiles);
