using System.CommandLine;
using System.Globalization;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor names</c> and <c>paxtor whereis</c>: show names and their processes.</summary>
internal static class NamesCommand
{
    private const string Description = """
        Lists the virtual actors of the cluster.

        Each line shows the key, pid, class, kind, fencing token, uptime and number of restarts.

        Exit codes: 0 listed, even if there are none; 64 usage error; 65 unreadable records were skipped; 69 no quorum;
        78 invalid configuration.

        Examples:
          paxtor names --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor names --json
          paxtor names remove nightly-report
          paxtor names move n1
        """;

    private const string MoveDescription = """
        Moves all virtual actors off a node, for maintenance.

        The node stays in the cluster, but accepts no new actors until it restarts or you run 'paxtor names take NODE'.
        Calls wait while their actor moves, and are then answered. An actor that is not idle within 5 s is asked to
        exit: its current handler may finish, but is cancelled after 30 s. Queued one-way messages follow the actor,
        unless they were sent to its pid.

        Requires the operator role.

        Exit codes: 0 moved; 64 usage error; 65 some actors remain because no other node accepts them, or the node is
        unreachable or runs an older version; 69 no quorum; 77 access denied for this credential; 78 invalid
        configuration.
        """;

    private const string TakeDescription = """
        Lets a node accept actors again after 'paxtor names move'.

        New actors are placed on the least loaded nodes, and idle actors with durable state move there automatically.

        Exit codes: 0 done; 64 usage error; 65 the node is unreachable or runs an older version; 69 no quorum; 77 access
        denied for this credential; 78 invalid configuration.
        """;

    private const string RemoveDescription = """
        Stops and removes a permanent actor.

        The actor is not restarted. The command waits until it has exited. Its state and reminders are kept, and the
        reminders are suspended until the actor is used again. 'paxtor state delete' deletes both.

        Exit codes: 0 removed; 64 usage error; 66 no permanent actor has this key; 69 no quorum; 77 access denied for
        this credential; 78 invalid configuration.
        """;

    private const string WhereIsDescription = """
        Prints the pid of a running virtual actor.

        Does not activate the actor.

        Exit codes: 0 shown; 64 usage error; 66 no running actor has this key; 69 no quorum; 78 invalid configuration.
        """;

    private const string Listed = "To list the actors: paxtor names";

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("names", Description) { json };
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            List<NameInfo> names = [];
            SkippedRecords skipped = new();
            await foreach (
                NameInfo name in node.Admin.Keys.ListNamesAsync(skipped, cancellationToken).ConfigureAwait(false)
            )
                names.Add(name);
            names.Sort(static (a, b) => string.CompareOrdinal(a.Key.ToString(), b.Key.ToString()));
            if (parsed.GetValue(json))
                Output.Json(names.Select(View));
            else if (names.Count > 0 || skipped.All.Count == 0)
                Print(names);
            return Unreadable.Report(skipped);
        });
        command.Add(CreateRemove());
        command.Add(CreateForNode("move", MoveDescription, static name => $"move all actors off {name}", MoveAsync));
        command.Add(
            CreateForNode("take", TakeDescription, static name => $"let {name} accept actors again", TakeAsync)
        );
        return command;
    }

    private static async Task<string> MoveAsync(PaxtorNode node, string name, CancellationToken cancellationToken)
    {
        int moved = await node.Admin.MoveNamesAsync(name, cancellationToken).ConfigureAwait(false);
        return $"Actors moved: {moved}. {name} accepts no new actors until it restarts or you run: "
            + $"paxtor names take {name}";
    }

    private static async Task<string> TakeAsync(PaxtorNode node, string name, CancellationToken cancellationToken)
    {
        await node.Admin.TakeNamesAsync(name, cancellationToken).ConfigureAwait(false);
        return $"{name} accepts actors again.";
    }

    /// <summary>Creates a command for a node.</summary>
    /// <param name="name">The name of the command.</param>
    /// <param name="description">Its help.</param>
    /// <param name="action">Does it, and returns what to print.</param>
    private static Command CreateForNode(
        string name,
        string description,
        Func<string, string> change,
        Func<PaxtorNode, string, CancellationToken, Task<string>> action
    )
    {
        Argument<string> target = new("node")
        {
            Description = "The name of the node, such as n1 or n1@n1.example.",
            HelpName = "NODE",
        };
        Command command = new(name, description) { target };
        ClientAction.Set(
            command,
            async (node, parsed, cancellationToken) =>
            {
                string other = parsed.GetValue(target)!;
                Task<string> MakeAsync() => action(node, other, cancellationToken);
                string done = await node.Audit()
                    .RunAsync(change(other), AccessRole.Operator, MakeAsync, cancellationToken)
                    .ConfigureAwait(false);
                Output.Line(done);
                return ExitCodes.Ok;
            },
            ClusterUse.Changes
        );
        return command;
    }

    public static Command CreateWhereIs()
    {
        KeyArgument key = new();
        Command command = new("whereis", WhereIsDescription);
        key.AddTo(command);
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            if (key.Read(parsed) is not { } given)
                return ExitCodes.Usage;
            KeySearch search = await SearchAsync(node, given, cancellationToken).ConfigureAwait(false);
            LockKey name = search.Take();
            // Read from the store, because the process's node may be unreachable from here.
            if (
                await node.NameService.Public.HolderAsync(name, null, cancellationToken).ConfigureAwait(false)
                is not { } pid
            )
                return Output.Fail(ExitCodes.Absent, search.Absent($"the actor {name} is not running.", Listed));
            Output.Line(pid.ToString());
            return ExitCodes.Ok;
        });
        return command;
    }

    private static Command CreateRemove()
    {
        KeyArgument key = new();
        Command command = new("remove", RemoveDescription);
        key.AddTo(command);
        ClientAction.Set(
            command,
            async (node, parsed, cancellationToken) =>
            {
                if (key.Read(parsed) is not { Key: var name } given)
                    return ExitCodes.Usage;
                KeySearch search = await SearchAsync(node, given, cancellationToken).ConfigureAwait(false);
                string absent = $"there is no permanent actor {name}.";
                Task<bool> RemoveAsync() => node.Names.RemoveAsync(search.Take(), cancellationToken);
                if (
                    search.Exists
                    && await node.Audit()
                        .RunOnKeyAsync($"remove the permanent actor {name}", name, RemoveAsync, cancellationToken)
                        .ConfigureAwait(false)
                )
                    return ExitCodes.Ok;
                return Output.Fail(
                    ExitCodes.Absent,
                    await node
                        .NameService.Public.HolderAsync(name, NameRestart.Temporary, cancellationToken)
                        .ConfigureAwait(false)
                        is { } pid
                        ? $"{absent} The key belongs to the temporary actor {pid}, and is released when that actor "
                            + "exits."
                        : search.Absent(absent, Listed)
                );
            },
            ClusterUse.Changes
        );
        return command;
    }

    private static Task<KeySearch> SearchAsync(PaxtorNode node, GivenKey given, CancellationToken cancellationToken) =>
        KeySearch.RunAsync(node.Admin.Keys, KeyScope.Names, given, cancellationToken);

    private static object View(NameInfo name) =>
        new
        {
            Key = name.Key.ToString(),
            Pid = name.Pid?.ToString(),
            name.Pid?.Node,
            name.Class,
            Permanent = name.Restart == NameRestart.Permanent,
            name.Token,
            name.Since,
            name.Restarts,
        };

    private static void Print(List<NameInfo> names)
    {
        if (names.Count == 0)
        {
            Console.Out.WriteLine("No actors found.");
            return;
        }

        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        List<string[]> rows =
        [
            ["KEY", "PID", "CLASS", "KIND", "TOKEN", "SINCE", "RESTARTS"],
        ];
        foreach (NameInfo name in names)
        {
            rows.Add([
                name.Key.ToString(),
                name.Pid?.ToString() ?? "none",
                name.Class,
                name.Restart == NameRestart.Permanent ? "permanent" : "temporary",
                name.Pid is null ? "" : name.Token.ToString(CultureInfo.InvariantCulture),
                name.Since is { } since ? Output.Ago(now - since) : "",
                name.Restart == NameRestart.Permanent ? name.Restarts.ToString(CultureInfo.InvariantCulture) : "",
            ]);
        }

        Output.Table(rows);
    }
}
