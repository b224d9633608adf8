using System.CommandLine;
using System.Globalization;
using Paxtor.Node;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Client;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor restore FILE</c>: makes a new cluster from a backup.</summary>
internal static class RestoreCommand
{
    private const string Description = """
        Makes a new cluster from a backup.

        Writes the data directories of all voters into one directory. Each has the name of its voter. Move each to its
        voter's machine, and start the voters with the same --quorum. Run this command once for a cluster: two runs
        make two clusters.

        The old cluster must never run again. If this machine's clock is right, the fencing tokens of the new cluster
        are greater than all earlier ones. Use --above if the clock may be wrong, or if an earlier restore used
        --above.

        Exit codes: 0 made; 64 wrong usage; 74 the backup or the directory cannot be used; 78 wrong configuration.

        Example:
          paxtor restore /backup/paxtor-monday --to restored \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
        """;

    public static Command Create()
    {
        Argument<string> file = new("file") { Description = "The backup.", HelpName = "FILE" };
        Option<string[]> quorum = new("--quorum", "-q")
        {
            Description = "All voters of the new cluster, name@host:port each, separated by commas or repeated.",
            HelpName = "voters",
            Required = true,
        };
        Option<string> to = new("--to")
        {
            Description = "The directory to make. It must not exist, or be empty.",
            HelpName = "directory",
            Required = true,
        };
        Option<long> above = new("--above")
        {
            Description = "A token that all new ones must exceed: the greatest that any resource has seen.",
            HelpName = "token",
        };
        Command command = new("restore", Description) { file, quorum, to, above };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(above) < 0)
                parsed.AddError("--above is a token, and no token is negative.");
        });
        command.SetAction(
            (parsed, _) =>
                StorageErrors.RunAsync(async () =>
                {
                    IReadOnlyList<VoterAddress> voters = QuorumSetting.Read(parsed.GetRequiredValue(quorum))
                        ?? throw new PaxtorConfigurationException(
                            $"--quorum is '{PaxtorOptions.SingleQuorum}': list the voters of the new cluster, even if there is only one. Then start that one with 'single' and its name."
                        );
                    string path = Variables.PathOf(parsed.GetRequiredValue(file)),
                        directory = Variables.PathOf(parsed.GetRequiredValue(to));
                    (
                        DateTimeOffset takenAt,
                        long revision,
                        IReadOnlyList<ReadOnlyMemory<byte>> state,
                        bool hasSmallTokens
                    ) = BackupFile.Read(path);
                    RestoredTokens tokens = new(TimeProvider.System.GetUtcNow(), parsed.GetValue(above), hasSmallTokens)
                    {
                        TakenAt = takenAt,
                    };
                    (UInt128 id, long tokensAbove) = ClusterRestore.Make(
                        state,
                        voters,
                        directory,
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $"{Path.GetFullPath(path)}, revision {revision}, taken at {takenAt:u}"
                        ),
                        tokens
                    );
                    await Console
                        .Out.WriteLineAsync(
                            string.Create(
                                CultureInfo.InvariantCulture,
                                $"The cluster {id:x32} begins with revision {revision}, backed up at {takenAt:u}. Its tokens begin above {tokensAbove}."
                            )
                        )
                        .ConfigureAwait(false);
                    foreach (VoterAddress voter in voters)
                        await Console
                            .Out.WriteLineAsync(
                                $"  {Path.Combine(directory, voter.Name)} is the data directory of {voter.Name}"
                            )
                            .ConfigureAwait(false);
                    if (tokens.Above == 0 && (tokens.Now < takenAt || tokens.IsAheadOfClock(tokensAbove)))
                        await Console
                            .Error.WriteLineAsync(
                                "paxtor: warning: this machine's clock is behind the time or the tokens of the backup, "
                                    + "so an earlier restore may have given greater tokens. If there was one, restore "
                                    + "again with the right time, or with --above."
                            )
                            .ConfigureAwait(false);
                    return ExitCodes.Ok;
                })
        );
        return command;
    }
}
