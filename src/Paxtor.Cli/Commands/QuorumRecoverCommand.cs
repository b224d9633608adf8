using System.CommandLine;
using System.Globalization;
using Paxtor.Foundation.Unix;
using Paxtor.Node;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Storage;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor quorum recover</c>: makes a new cluster from what is left of one without a majority.</summary>
internal static class QuorumRecoverCommand
{
    private const string Description = """
        Makes a new cluster of one voter from what is left of a cluster. Dangerous.

        Only for a cluster that has lost the disks of most voters for good. If they can run again, start them instead.

        Run it on the data directory of a voter that is left and does not run. With several, show each with --show, and
        take the one with the greatest term. Of equal terms, take the one with the greatest index. Changes that only
        the lost voters had are lost, and all locks and sessions end. The old files stay in the directory.

        Never start the lost voters on their old disks: together they are the old cluster, and grant the same locks.
        If this machine's clock is right, the new fencing tokens are greater than all earlier ones. Use --above if the
        clock may be wrong, or if an earlier restore used --above.

        Exit codes: 0 made or shown; 64 wrong usage; 74 the directory cannot be used, or --lost names wrong voters;
        130 not confirmed.

        Examples:
          paxtor quorum recover --data /var/lib/paxtor --show
          paxtor quorum recover --data /var/lib/paxtor --lost n2,n3
        """;

    public static Command Create()
    {
        Option<string> data = new("--data", "-d")
        {
            Description = "The data directory of a voter that is left and does not run.",
            HelpName = "directory",
            Required = true,
        };
        Option<string[]> lost = new("--lost")
        {
            Description = "Every lost voter, separated by commas or repeated. The part before the @ is enough.",
            HelpName = "voters",
        };
        Option<long> above = new("--above")
        {
            Description = "A token that all new ones must exceed: the greatest that any resource has seen.",
            HelpName = "token",
        };
        Option<bool> show = new("--show") { Description = "Only show whose data it is, and where its log ends." };
        Option<bool> yes = new("--yes", "-y") { Description = "Do not ask, for scripts." };
        Command command = new("recover", Description) { data, lost, above, show, yes };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(above) < 0)
                parsed.AddError("--above is a token, and no token is negative.");
            if (parsed.GetValue(lost) is not { Length: > 0 } == !parsed.GetValue(show))
                parsed.AddError("Name every lost voter with --lost, or use --show.");
            else if (!parsed.GetValue(show) && !parsed.GetValue(yes) && Console.IsInputRedirected)
                parsed.AddError("There is no terminal to ask on. Use --yes if you are sure.");
        });
        command.SetAction(
            (parsed, _) =>
                StorageErrors.RunAsync(async () =>
                {
                    string directory = DataDirectorySetting.Read("--data", parsed.GetValue(data))
                        ?? parsed.GetRequiredValue(data);
                    VoterDirectory found = VoterDirectoryReader.Read(directory);
                    await ShowAsync(found).ConfigureAwait(false);
                    if (parsed.GetValue(show))
                        return ExitCodes.Ok;
                    string[] names =
                    [
                        .. parsed
                            .GetRequiredValue(lost)
                            .SelectMany(static n =>
                                n.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                            ),
                    ];
                    string others = string.Join(", ", ClusterRecovery.FindLost(found, names));
                    if (
                        !parsed.GetValue(yes)
                        && !await ConfirmAsync(found.Identity.NodeName, others).ConfigureAwait(false)
                    )
                        return ExitCodes.SignalBase + Libc.SIGINT;
                    RecoveredCluster made = ClusterRecovery.Make(
                        PhysicalDisk.OpenDirectory(directory),
                        new StorageOptions(),
                        names,
                        new RestoredTokens(
                            TimeProvider.System.GetUtcNow(),
                            parsed.GetValue(above),
                            HasSmallTokens: true
                        )
                    );
                    await Console
                        .Out.WriteLineAsync(
                            string.Create(
                                CultureInfo.InvariantCulture,
                                $"""

                                {found.Identity.NodeName} is the only voter of the new cluster {made.ClusterId:x32}. Its tokens begin above {made.TokensAbove}.
                                The old files are {Path.Combine(directory, made.OldFiles)}*
                                Never start {others} on the old disks.

                                Next, start this node. Then start the others with empty data directories, and let them vote:
                                  paxtor quorum set {string.Join(' ', found.Voters)} --data {directory}
                                """
                            )
                        )
                        .ConfigureAwait(false);
                    return ExitCodes.Ok;
                })
        );
        return command;
    }

    private static Task ShowAsync(VoterDirectory found) =>
        Console.Out.WriteLineAsync(
            string.Create(
                CultureInfo.InvariantCulture,
                $"""
                {found.Identity.NodeName} of cluster {found.Identity.ClusterId:x32}
                Its log ends with term {found.LastTerm}, index {found.LastIndex} (revision {found.State.Revision}).
                Voters: {string.Join(", ", found.Voters)}
                """
            )
        );

    private static async Task<bool> ConfirmAsync(string survivor, string lost)
    {
        await Console
            .Out.WriteAsync(
                $"""

                This makes a new cluster of {survivor} alone. All locks and sessions end.
                The disks of {lost} must never be used again.
                Type 'recover' to go on: 
                """
            )
            .ConfigureAwait(false);
        if (await Console.In.ReadLineAsync().ConfigureAwait(false) is { } answer && answer.Trim() == "recover")
            return true;
        await Console.Error.WriteLineAsync("paxtor: not confirmed; nothing was changed.").ConfigureAwait(false);
        return false;
    }
}
