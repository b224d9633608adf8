using System.CommandLine;
using System.Globalization;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor names</c> and <c>paxtor whereis</c>: show names and their processes.</summary>
internal static class NamesCommand
{
    private const string Description = """
        Shows the names of the cluster, and the processes that have them.

        Each line has the key, the pid, the class, the kind, the fencing token, the time since when the process runs,
        and the number of its restarts.

        Exit codes: 0 listed, also if there is none; 64 wrong usage; 65 records cannot be read, and are left out; 69 no
        quorum; 78 wrong configuration.

        Examples:
          paxtor names --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor names --json
          paxtor names remove nightly-report
          paxtor names move n1
        """;

    private const string MoveDescription = """
        Moves all names of a node to other nodes, for its maintenance.

        The node stays in the cluster. It takes no new names until it restarts, or until 'paxtor names take NODE'. Calls
        wait while their name moves, and are answered. A process that is not idle within 5 s is asked to exit: its
        handler finishes, and one-way messages in its mailbox are lost.

        Only an operator may do this.

        Exit codes: 0 moved; 64 wrong usage; 65 some names stay, because no other node takes them, or the
        node cannot be reached or runs an older version; 69 no quorum; 77 not allowed for this credential; 78 wrong
        configuration.
        """;

    private const string TakeDescription = """
        Lets a node take names again after 'paxtor names move'.

        New names go to the emptiest nodes, and idle processes with a durable state move there by themselves.

        Exit codes: 0 done; 64 wrong usage; 65 the node cannot be reached, or runs an older version; 69 no quorum; 77
        not allowed for this credential; 78 wrong configuration.
        """;

    private const string RemoveDescription = """
        Removes a permanent name, and ends its process.

        The process is not restarted. The command waits until it has ended. The state and the reminders of the name
        stay. The reminders wait until the name is used again. 'paxtor state delete' deletes both.

        Exit codes: 0 removed; 64 wrong usage; 66 no permanent name has this key; 69 no quorum; 77 not allowed for
        this credential; 78 wrong configuration.
        """;

    private const string WhereIsDescription = """
        Shows the pid of the process that has a name.

        Does not start a process.

        Exit codes: 0 shown; 64 wrong usage; 66 no process has the name; 69 no quorum; 78 wrong configuration.
        """;

    private const string Listed = "See which there are: paxtor names";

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
        command.Add(CreateForNode("move", MoveDescription, async (node, name, cancellationToken) =>
            {
                int moved = await ClientAction
                    .RecordedAsync(
                        node,
                        $"moves the names of {name} to other nodes",
                        () => node.Admin.MoveNamesAsync(name, cancellationToken),
                        cancellationToken
                    )
                    .ConfigureAwait(false);
                return $"{moved} names have moved. {name} takes no new ones until it restarts, or: paxtor names take {name}";
            }));
        command.Add(CreateForNode("take", TakeDescription, async (node, name, cancellationToken) =>
            {
                return await ClientAction
                    .RecordedAsync(
                        node,
                        $"lets {name} take names again",
                        async () =>
                        {
                            await node.Admin.TakeNamesAsync(name, cancellationToken).ConfigureAwait(false);
                            return $"{name} takes names again.";
                        },
                        cancellationToken
                    )
                    .ConfigureAwait(false);
            }));
        return command;
    }

    /// <summary>Creates a command for a node.</summary>
    /// <param name="name">The name of the command.</param>
    /// <param name="description">Its help.</param>
    /// <param name="action">Does it, and returns what to print.</param>
    private static Command CreateForNode(
        string name,
        string description,
        Func<PaxtorNode, string, CancellationToken, Task<string>> action
    )
    {
        Argument<string> target = new("node")
        {
            Description = "The name of the node, such as n1 or n1@n1.example.",
            HelpName = "NODE",
        };
        Command command = new(name, description) { target };
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            string done = await action(node, parsed.GetValue(target)!, cancellationToken).ConfigureAwait(false);
            Output.Line(done);
            return ExitCodes.Ok;
        });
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
                return Output.Fail(ExitCodes.Absent, search.Absent($"no process has the name {name}.", Listed));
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
        ClientAction.Set(command, async (node, parsed, cancellationToken) =>
        {
            if (key.Read(parsed) is not { Key: var name } given)
                return ExitCodes.Usage;
            KeySearch search = await SearchAsync(node, given, cancellationToken).ConfigureAwait(false);
            string absent = $"there is no permanent name {name}.";
            if (search.Exists && await node.Names.RemoveAsync(search.Take(), cancellationToken).ConfigureAwait(false))
                return ExitCodes.Ok;
            return Output.Fail(
                ExitCodes.Absent,
                await node
                    .NameService.Public.HolderAsync(name, NameRestart.Temporary, cancellationToken)
                    .ConfigureAwait(false)
                    is { } pid
                    ? $"{absent} It is the temporary name of {pid}, which is free again when that process ends."
                    : search.Absent(absent, Listed)
            );
        });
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
            Console.Out.WriteLine("There is no name.");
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
