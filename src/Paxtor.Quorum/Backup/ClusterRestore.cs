using System.Security.Cryptography;
using Paxtor.Foundation.Files;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Backup;

/// <summary>
/// Makes a new cluster from a backup. It writes the data directories of all voters at once, because they must have the
/// same state and cluster id.
/// </summary>
internal static class ClusterRestore
{
    /// <summary>
    /// Writes the data directories. Each gets the name of its voter when all are complete and durable: a voter would
    /// start on an incomplete one, with an empty store and tokens from 1. A failure leaves none of them.
    /// </summary>
    /// <param name="state">The state in the backup.</param>
    /// <param name="voters">The voters of the new cluster.</param>
    /// <param name="directory">The parent directory. It must not exist, or must be empty.</param>
    /// <param name="source">The name of the backup, for people.</param>
    /// <param name="tokens">Chooses the fencing tokens of the new cluster.</param>
    /// <returns>The id of the new cluster, and a number that is lower than all its fencing tokens.</returns>
    /// <exception cref="StorageException">
    /// The directory is not empty, or no higher fencing tokens are possible.
    /// </exception>
    /// <exception cref="Foundation.Wire.WireFormatException">The state is malformed.</exception>
    public static (Id128 ClusterId, long TokensAbove) Make(
        IReadOnlyList<ReadOnlyMemory<byte>> state,
        IReadOnlyList<VoterAddress> voters,
        string directory,
        string source,
        RestoredTokens tokens
    )
    {
        if (Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any())
            throw new StorageException(
                $"The directory {directory} is not empty. A restore creates a new cluster and never modifies an "
                    + "existing one: specify a directory that does not exist."
            );
        (IReadOnlyList<ReadOnlyMemory<byte>> begin, long tokensAbove) = Begin(state, tokens);
        Id128 id = NewClusterId();
        string staging = Path.Combine(directory, $"incomplete-{id:x32}");
        List<string> made = [staging];
        try
        {
            foreach (VoterAddress voter in voters)
            {
                string own = Path.Combine(staging, voter.Name);
                VoterDirectoryWriter.Make(
                    PhysicalDisk.OpenDirectory(own),
                    new StorageOptions(),
                    voter.Name,
                    voters,
                    id,
                    begin
                );
                using PhysicalDisk disk = PhysicalDisk.OpenDirectory(own);
                RestoreNote.Write(disk, tokens.Now, source);
            }

            // Of two restores into one directory, the slower one fails here.
            foreach (string name in voters.Select(static v => v.Name).Order(StringComparer.Ordinal))
            {
                Directory.Move(Path.Combine(staging, name), Path.Combine(directory, name));
                made.Add(Path.Combine(directory, name));
            }

            Directory.Delete(staging);
            DiskSync.Directory(directory);
        }
        catch
        {
            foreach (string path in made.Where(Directory.Exists))
                Directory.Delete(path, recursive: true);
            throw;
        }

        return (id, tokensAbove);
    }

    /// <summary>Draws the id of a new cluster.</summary>
    internal static Id128 NewClusterId() => Id128.Read(RandomNumberGenerator.GetBytes(16));

    /// <summary>
    /// Makes the initial state of the new cluster, and a number that is lower than all its fencing tokens.
    /// </summary>
    /// <inheritdoc cref="Make"/>
    internal static (IReadOnlyList<ReadOnlyMemory<byte>> State, long TokensAbove) Begin(
        IReadOnlyList<ReadOnlyMemory<byte>> state,
        RestoredTokens tokens
    )
    {
        StoreStateMachine machine = new(new StoreStateMachineOptions());
        machine.Restore(state);
        try
        {
            long tokenBase = tokens.BaseOver(InitialStateFromBackup.TokenBaseOf(machine.Capture()), machine.Revision);
            return (InitialStateFromBackup.Rebase(state, tokenBase), checked(tokenBase + machine.Revision));
        }
        catch (OverflowException e)
        {
            throw new StorageException(
                "Fencing tokens would overflow: they must exceed those of the backup and the requested minimum of "
                    + $"{tokens.Above}.",
                e
            );
        }
    }
}
