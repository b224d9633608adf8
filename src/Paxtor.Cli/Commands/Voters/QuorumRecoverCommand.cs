using System.CommandLine;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Node;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Storage;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor quorum recover</c>: makes a new cluster from what is left of one without a majority.</summary>
internal static class QuorumRecoverCommand
{
    private const string Description = """
        Recovers from permanent quorum loss by creating a new cluster with one voter. Dangerous.

        Use it only if a majority of the voters have permanently lost their disks. If they can run again, start them
        instead. Run it on the data directory of a surviving voter that is stopped. If several survived, inspect each
        with --show and choose the one with the highest term; if the terms are equal, the one with the highest index.
        Changes that only the lost voters had are lost, as are all locks and sessions. The old files stay in the
        directory.

        Never start the lost voters on their old disks: together they would form the old cluster and grant the same
        locks.

        If this machine's clock is correct, the new fencing tokens are greater than all earlier ones. Use --above if the
        clock may be wrong, or if the tokens were ever raised, by --above or by 'paxtor tokens raise'.

        Exit codes: 0 recovered or shown; 64 usage error; 74 the directory cannot be used, or --lost lists the wrong
        voters; 130 not confirmed.

        Examples:
          paxtor quorum recover --data /var/lib/paxtor --show
          paxtor quorum recover --data /var/lib/paxtor --lost n2,n3
        """;

    public static Command Create()
    {
        Option<string> data = new("--data", "-d")
        {
            Description = "The data directory of a surviving voter, which must be stopped.",
            HelpName = "directory",
            Required = true,
        };
        Option<string[]> lost = new("--lost")
        {
            Description = "All lost voters, comma-separated or repeated. The part before the @ is enough.",
            HelpName = "voters",
        };
        Option<bool> show = new("--show") { Description = "Only show the voter and its last log entry." };
        Command command = new("recover", Description) { data, lost };
        Option<long> above = CommonOptions.AddAbove(command);
        command.Add(show);
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(lost) is not { Length: > 0 } == !parsed.GetValue(show))
                parsed.AddError("List all lost voters with --lost, or use --show.");
        });
        Confirmation confirmation = new(command, show);
        return CommandErrors.SetFileAction(command, async (parsed, cancellationToken) =>
        {
            string directory = DataDirectorySetting.Read("--data", parsed.GetValue(data))
                ?? parsed.GetRequiredValue(data);
            VoterDirectory found = VoterDirectoryReader.Read(directory);
            await ShowAsync(found).ConfigureAwait(false);
            if (parsed.GetValue(show))
                return ExitCodes.Ok;
            string[] names = CommonOptions.Items(parsed.GetRequiredValue(lost));
            string others = string.Join(", ", ClusterRecovery.FindLost(found, names));
            string warning =
                $"\nThis creates a new cluster with {found.Identity.NodeName} as its only voter. All locks and "
                + $"sessions will be lost.\nThe disks of {others} must never be used again.";
            await confirmation.AskAsync(parsed, warning, cancellationToken).ConfigureAwait(false);
            RecoveredCluster made = ClusterRecovery.Make(
                PhysicalDisk.OpenDirectory(directory),
                new StorageOptions(),
                names,
                new RestoredTokens(TimeProvider.System.GetUtcNow(), parsed.GetValue(above), HasSmallTokens: true)
            );
            Output.Line(
                $"""

                {found.Identity.NodeName} is the only voter of the new cluster {made.ClusterId:x32}.
                Its fencing tokens start above {made.TokensAbove}.
                The old files are {Path.Combine(directory, made.OldFiles)}*
                Never start {others} on the old disks.

                Next, start this node. Then start the others with empty data directories, and make
                them voters:
                  paxtor quorum set {string.Join(' ', found.Voters)} --data {directory}
                """
            );
            return ExitCodes.Ok;
        });
    }

    private static Task ShowAsync(VoterDirectory found) =>
        Console.Out.WriteLineAsync(
            $"""
            {found.Identity.NodeName} of cluster {found.Identity.ClusterId:x32}
            Last log entry: term {found.LastTerm}, index {found.LastIndex} (revision {found.State.Revision}).
            Voters: {string.Join(", ", found.Voters)}
            """
        );
}
