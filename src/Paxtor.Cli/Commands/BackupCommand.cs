using System.CommandLine;
using Microsoft.Extensions.Logging;
using Paxtor.Node;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor backup FILE</c>: writes a backup of a running cluster, or of a voter that does not run.</summary>
internal static class BackupCommand
{
    private const string Description = """
        Writes a backup of a cluster to a file.

        Copies a running cluster (--quorum), or the data directory of a voter that does not run (--data). Use --data
        if the cluster cannot be started any more. 'paxtor restore' makes a new cluster from the file. Locks and
        sessions are not in it, because they belong to running nodes.

        With --data, choose the voter whose log ends last (LOG in the list of 'paxtor status'). Other voters may lack
        the newest changes.

        Exit codes: 0 written; 64 wrong usage; 69 no quorum; 74 the file or the directory cannot be used; 78 wrong
        configuration.

        Examples:
          paxtor backup /backup/paxtor-monday --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor backup /backup/paxtor-last --data /var/lib/paxtor
        """;

    public static Command Create()
    {
        ClusterOptions cluster = new();
        Argument<string> file = new("file")
        {
            Description = "The file to write. It must not exist.",
            HelpName = "FILE",
        };
        Option<string?> data = new("--data", "-d")
        {
            Description = "The data directory of a voter that does not run, instead of a cluster that does.",
            HelpName = "directory",
        };
        Option<LogLevel> log = Logging.Option(LogLevel.Error);
        Command command = new("backup", Description) { file, data, log };
        cluster.AddToClient(command);
        command.SetAction(
            (parsed, cancellationToken) =>
                StorageErrors.RunAsync(async () =>
                {
                    string path = Variables.PathOf(parsed.GetRequiredValue(file));
                    long revision;
                    if (DataDirectorySetting.Read("--data", parsed.GetValue(data)) is { } directory)
                    {
                        StoreSnapshot state = VoterDirectoryReader.Read(directory).State;
                        BackupFile.Write(path, TimeProvider.System.GetUtcNow(), state.Revision, state.Encode());
                        revision = state.Revision;
                    }
                    else
                    {
                        using ILoggerFactory logging = Logging.Factory(parsed.GetValue(log));
                        PaxtorNode node = await PaxtorNode
                            .StartAsync(cluster.ReadToAsk(parsed), logging, cancellationToken)
                            .ConfigureAwait(false);
                        await using (node.ConfigureAwait(false))
                            revision = await node.BackupAsync(path, cancellationToken).ConfigureAwait(false);
                    }

                    await Console.Out.WriteLineAsync($"Revision {revision} is in {path}.").ConfigureAwait(false);
                    return ExitCodes.Ok;
                })
        );
        return command;
    }
}
