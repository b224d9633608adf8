using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.JobQueues;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.State;
using Paxtor.Transport;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor migrate</c>: moves a stopped application's cluster to another engine, through a backup.</summary>
internal static class MigrateCommand
{
    private const string Description = """
        Moves a cluster to another engine.

        Stop the application, export from the old engine, import into the new one, and start the application with the
        new settings. The move keeps states, reminders, permanent actors, scheduled jobs and job queues, and fencing
        tokens keep growing. docs/deploy/switch-engines.md has the details.

        Example:
          paxtor migrate export shop.paxtor --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor migrate import shop.paxtor --engine postgres --connection-string 'Host=db;Database=shop'
        """;

    private const string ExportDescription = """
        Writes everything that a cluster stores to a file, for 'paxtor migrate import'.

        It refuses while an application uses the cluster. If the application's nodes are the voters, run 'paxtor node'
        on their data directories instead. The cluster's data is not changed. The file is a point-in-time snapshot:
        if a change during the export prevents that, nothing is written.

        Exit codes: 0 written; 64 usage error; 69 no quorum; 74 the file exists or cannot be written; 75 other nodes
        use the cluster; 77 access denied for this credential; 78 invalid configuration.

        Examples:
          paxtor migrate export shop.paxtor --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor migrate export shop.paxtor --engine postgres --connection-string 'Host=db;Database=shop'
        """;

    private const string ImportDescription = """
        Loads a file of 'paxtor migrate export' or 'paxtor backup' into a cluster, and raises its fencing tokens.

        It refuses while an application uses the cluster, or if the cluster has other data. If it is interrupted, repeat
        it before you start the application. The old cluster must never be used again.

        Exit codes: 0 imported; 64 usage error; 65 the cluster has other data, or is full; 69 no quorum; 74 the file
        cannot be read; 75 other nodes use the cluster; 77 the operator role is required; 78 invalid configuration.

        Examples:
          paxtor migrate import shop.paxtor --engine postgres --connection-string 'Host=db;Database=shop'
          paxtor migrate import shop.paxtor --replace --engine etcd --endpoints https://10.0.0.1:2379
        """;

    /// <summary>The size of the largest file that is read. It is held in memory.</summary>
    private const long MaxFileBytes = 8L << 30;

    public static Command Create() => new("migrate", Description) { CreateExport(), CreateImport() };

    private static Command CreateExport()
    {
        Argument<string> file = CommonOptions.FileToWrite();
        Command command = new("export", ExportDescription) { file };
        return Client.Set(command, ClusterUse.Changes, call => ExportAsync(call, Variables.PathOf(call.Get(file))));
    }

    private static Command CreateImport()
    {
        Argument<string> file = new("file") { Description = "The file to read.", HelpName = "FILE" };
        Option<bool> replace = new("--replace")
        {
            Description =
                "Delete or overwrite the data that the cluster has, such as that from before an earlier move.",
        };
        Command command = new("import", ImportDescription) { file, replace };
        return Client.Set(command, ClusterUse.Creates, call =>
            ImportAsync(call, Variables.PathOf(call.Get(file)), call.Get(replace))
        );
    }

    private static async Task<int> ExportAsync(ClientCall call, string path)
    {
        await RequireUnusedAsync(call, "exported").ConfigureAwait(false);
        StoreBackup backup = await call
            .Node.ReadBackupAsync(static () => Output.Warn($"the export {StoreBackup.Waits}"), call.Stop)
            .ConfigureAwait(false);
        await RequireUnusedAsync(call, "exported").ConfigureAwait(false);
        // The two checks miss a client that comes and goes between them, and whose changes can tear a scan.
        if (!backup.IsOneMoment)
            return Output.Fail(
                ExitCodes.Busy,
                $"nothing was exported: {Describe(call)} was changed during the export. Stop all applications, "
                    + "commands and cron jobs that use it, then repeat the export."
            );
        try
        {
            backup.Write(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return Output.Fail(ExitCodes.Fatal, $"nothing was exported: {e.Message}");
        }

        Output.Line($"Exported {Describe(call)} to {path}.");
        PrintContents(backup.State);
        // This command's own session may have stored the base.
        if (!backup.State.Records.Any(static r => r.Lease == 0 && !WellKnownKeys.TokenBase.Span.SequenceEqual(r.Key)))
            Output.Warn("this cluster has no data. If you expected some, correct --cluster or etcd's prefix.");
        return ExitCodes.Ok;
    }

    private static async Task<int> ImportAsync(ClientCall call, string path, bool replaces)
    {
        StoreSnapshot state;
        ClusterImport import;
        try
        {
            if (new FileInfo(path).Length > MaxFileBytes)
                throw new IOException($"{path} is larger than {MaxFileBytes >> 30} GiB.");
            state = StoreSnapshotReader.Read(BackupFile.Read(path).State);
            import = new ClusterImport(state);
        }
        catch (Exception e)
            when (e is StorageException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            return Output.Fail(ExitCodes.Fatal, $"nothing was imported: {e.Message}");
        }
        catch (WireFormatException e)
        {
            return Output.Fail(ExitCodes.Fatal, $"nothing was imported: {path} cannot be used: {e.Message}");
        }

        await RequireUnusedAsync(call, "imported").ConfigureAwait(false);
        ImportPlan plan = await import.PlanAsync(call.Node, call.Stop).ConfigureAwait(false);
        if (plan.Replaced.Count > 0 && !replaces)
            return Output.Fail(
                ExitCodes.Refused,
                $"nothing was imported: {Describe(call)} has other data than {path}. Records that differ: "
                    + $"{plan.Replaced.Count}, such as {Describe(plan.Replaced[0].Key)}. Check that it is the right "
                    + "cluster. To discard its data, pass --replace."
            );
        Task<bool> MakeAsync() => ApplyAsync(call, import, plan);
        bool isUndisturbed = await call.ChangeAsync($"import {path}", MakeAsync, AccessRole.Member)
            .ConfigureAwait(false);
        if (!isUndisturbed)
            return Output.Fail(
                ExitCodes.Busy,
                $"another node has used {Describe(call)} during the import, and may have seen incomplete data. Stop "
                    + "it, then repeat the command with --replace."
            );
        Output.Line(
            plan is { Added: [], Replaced: [] } && state.Records.Any(static r => r.Lease == 0 && r.Key[0] != 0)
                ? $"Nothing to write: {Describe(call)} already has the data of {path}."
                : $"Imported {path} into {Describe(call)}."
        );
        PrintContents(state);
        Output.Line($"Every fencing token from now on is greater than {import.TokensAbove}.");
        return ExitCodes.Ok;
    }

    /// <summary>Makes the changes. Returns false if another node has come meanwhile.</summary>
    private static async Task<bool> ApplyAsync(ClientCall call, ClusterImport import, ImportPlan plan)
    {
        bool hasEnded = false;
        try
        {
            bool isWhole = await import.ApplyAsync(call.Node, plan, call.Stop).ConfigureAwait(false);
            hasEnded = true;
            return isWhole && await ClusterUsers.ReadAsync(call.Node, call.Stop).ConfigureAwait(false) is [];
        }
        finally
        {
            if (!hasEnded)
                Output.Warn("the import is incomplete. Repeat the command before you start the application.");
        }
    }

    /// <summary>Ends the command if other nodes use the cluster, and says which must stop first.</summary>
    private static async Task RequireUnusedAsync(ClientCall call, string verb)
    {
        IReadOnlyList<string> users = await ClusterUsers.ReadAsync(call.Node, call.Stop).ConfigureAwait(false);
        string voters = call.Node.Engine is null ? " Replace those that vote with 'paxtor node'." : "";
        if (users.Count > 0)
            throw new CommandException(
                ExitCodes.Busy,
                $"nothing was {verb}: {Describe(call)} is in use by {Output.Some(users)}. Stop all applications "
                    + $"and dashboards.{voters} A node that has crashed counts until its session expires."
            );
    }

    /// <summary>Names the engine too, since the environment may still select the old one.</summary>
    private static string Describe(ClientCall call) =>
        $"the cluster {call.Node.Cluster} on {call.Node.Engine ?? "the embedded quorum"}";

    private static string Describe(StoreKey key) =>
        StateAddress.Read(key) is { } state ? $"the state of {state.Key}"
        : JobKeys.Read(key) is { } job ? $"the job {job}"
        : NameKeys.Read(key) is (NameKeyKind.Spec, var name) ? $"the permanent actor {name}"
        : QueueKeys.ReadName(key.Span) is { } queue ? $"a record of the queue {queue}"
        : $"the key {key}";

    private static void PrintContents(StoreSnapshot state)
    {
        int reminded = state.Records.Count(static r => StateKeys.WakeTimes.Contains(r.Key));
        Output.Line(
            $"Actors with a state or reminders: {Count(StateKeys.Names)}; with reminders: {reminded}; "
                + $"permanent: {Count(NameKeys.Permanents)}. Singletons and jobs: {Count(StateKeys.Singletons)}."
        );
        int queues = Count(QueueKeys.AllQueues);
        if (queues > 0)
            Output.Line($"Job queues: {queues}; their waiting, running and failed jobs: {CountQueuedJobs(state)}.");
        if (Count(StateKeys.Stores) is > 0 and var classes)
            Output.Line($"Classes whose states are in an IStateStore, and stay there: {classes}.");

        int Count(StoreKey prefix) => state.Records.Count(r => r.Lease == 0 && r.Key.StartsWith(prefix.Span));
    }

    private static int CountQueuedJobs(StoreSnapshot state)
    {
        int jobs = 0;
        Dictionary<string, QueueKeys> queues = new(StringComparer.Ordinal);
        foreach (StoreRecord record in state.Records)
        {
            string? name = QueueKeys.ReadName(record.Key);
            if (name is null)
                continue;
            if (!queues.ContainsKey(name))
                queues.Add(name, new QueueKeys(name));
            // A completed job keeps its record only to reserve its id.
            if (record.Key.StartsWith(queues[name].Jobs.Span))
                jobs++;
            else if (record.Key.StartsWith(queues[name].Index(JobStage.Completed).Span))
                jobs--;
        }

        return jobs;
    }
}
