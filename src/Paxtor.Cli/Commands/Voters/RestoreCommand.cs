using System.CommandLine;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Node;
using Paxtor.Quorum;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Wire;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor restore FILE</c>: makes a new cluster from a backup.</summary>
internal static class RestoreCommand
{
    private const string Description = """
        Creates a new cluster from a backup.

        Creates one data directory per voter, named after it, in the target directory. Move each to its voter's machine,
        and start the voters with the same --quorum. Run this command only once per cluster: two runs create two
        different clusters.

        The old cluster must never run again. If this machine's clock is correct, the fencing tokens of the new cluster
        are greater than all earlier ones. Use --above if the clock may be wrong, or if the tokens were ever raised,
        by --above or by 'paxtor tokens raise'.

        Exit codes: 0 restored; 64 usage error; 74 the backup or directory cannot be used; 78 invalid configuration.

        Example:
          paxtor restore /backup/paxtor-monday --to restored \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
        """;

    public static Command Create()
    {
        Argument<string> file = new("file") { Description = "The backup file.", HelpName = "FILE" };
        Option<string[]> quorum = new("--quorum", "-q")
        {
            Description = "All voters of the new cluster as name@host:port, comma-separated or repeated.",
            HelpName = "voters",
            Required = true,
        };
        Option<string> to = new("--to")
        {
            Description = "The target directory. It must be empty or not exist.",
            HelpName = "directory",
            Required = true,
        };
        Command command = new("restore", Description) { file, quorum, to };
        Option<long> above = CommonOptions.AddAbove(command);
        return CommandErrors.SetFileAction(command, async (parsed, _) =>
        {
            IReadOnlyList<VoterAddress> voters = QuorumSetting.Read(parsed.GetRequiredValue(quorum))
                ?? throw new PaxtorConfigurationException(
                    $"--quorum is '{PaxtorOptions.SingleQuorum}': list the voters of the new cluster, even if there is only one. Then start that one with 'single' and its name."
                );
            string path = Variables.PathOf(parsed.GetRequiredValue(file)),
                directory = Variables.PathOf(parsed.GetRequiredValue(to));
            (DateTimeOffset takenAt, long revision, IReadOnlyList<ReadOnlyMemory<byte>> state, bool hasSmallTokens) =
                BackupFile.Read(path);
            RestoredTokens tokens = new(TimeProvider.System.GetUtcNow(), parsed.GetValue(above), hasSmallTokens)
            {
                TakenAt = takenAt,
            };
            (Id128 id, long tokensAbove) = ClusterRestore.Make(
                state,
                voters,
                directory,
                $"{Path.GetFullPath(path)}, revision {revision}, taken at {takenAt:u}",
                tokens
            );
            Output.Line(
                $"Restored revision {revision}, backed up at {takenAt:u}, as the new cluster "
                    + $"{id:x32}. Its fencing tokens start above {tokensAbove}."
            );
            foreach (VoterAddress voter in voters)
                Output.Line($"  {Path.Combine(directory, voter.Name)} is the data directory of {voter.Name}");
            if (tokens.Above == 0 && (tokens.Now < takenAt || tokens.IsAheadOfClock(tokensAbove)))
                Output.Warn(
                    "warning: this machine's clock is behind the backup's timestamp or tokens, "
                        + "so an earlier restore may have issued greater tokens. If there was one, "
                        + "restore again with the correct time, or with --above."
                );
            return ExitCodes.Ok;
        });
    }
}
