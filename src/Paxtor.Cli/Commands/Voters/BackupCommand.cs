using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Node;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor backup FILE</c>: writes a backup of a running cluster, or of a voter that does not run.</summary>
internal static class BackupCommand
{
    private const string Description = """
        Writes a backup of a cluster to a file.

        Backs up a running cluster (--quorum), or the data directory of a stopped voter (--data). Use --data if the
        cluster can no longer be started. 'paxtor restore' creates a new cluster from the file. Locks and sessions are
        not included, because they belong to running nodes.

        The backup is a point-in-time snapshot, also of a busy cluster.

        With --data, choose the voter with the most recent log (the LOG column of 'paxtor status'). Other voters may be
        missing the latest changes.

        Exit codes: 0 written; 64 usage error; 69 no quorum; 74 the file or directory cannot be used, or leader changes
        kept interrupting the backup; 78 invalid configuration.

        Examples:
          paxtor backup /backup/paxtor-monday --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor backup /backup/paxtor-last --data /var/lib/paxtor
        """;

    public static Command Create()
    {
        Argument<string> file = CommonOptions.FileToWrite();
        Option<string?> data = new("--data", "-d")
        {
            Description = "Back up the data directory of a stopped voter instead of a running cluster.",
            HelpName = "directory",
        };
        Command command = new("backup", Description) { file, data };
        Client client = new(command, withEngines: false);
        return CommandErrors.SetFileAction(command, async (parsed, stop) =>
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
                PaxtorOptions options = ClusterOptions.ReadToAsk(ProjectSettings.Load(parsed));
                StoreBackup backup = await client
                    .RunAsync(parsed, options, audit: false, stop, call => call.Node.ReadBackupAsync(WarnOfWait, stop))
                    .ConfigureAwait(false);
                backup.Write(path);
                revision = backup.State.Revision;
            }

            await Console.Out.WriteLineAsync($"Backed up revision {revision} to {path}.").ConfigureAwait(false);
            return ExitCodes.Ok;
        });
    }

    private static void WarnOfWait() => Output.Warn($"the backup {StoreBackup.Waits}");
}
