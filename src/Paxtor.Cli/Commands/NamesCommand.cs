using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Node;
using Paxtor.Sessions;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor names</c> and <c>paxtor whereis</c>: show names and their processes.</summary>
internal static class NamesCommand
{
    private const string Description = """
        Lists the virtual actors of the cluster.

        Each line shows the key, pid, class, kind, fencing token, uptime and number of restarts. If a method of an
        actor has run for over 30 s, a last column shows the method and its age, for the 20 oldest of each node.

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
        unless they were sent to its pid. The node keeps its locks and singletons, and still takes queued jobs.

        Requires the operator role.

        Exit codes: 0 moved; 64 usage error; 65 some actors remain because no other node accepts them, or the node is
        unreachable; 69 no quorum; 77 access denied for this credential; 78 invalid configuration.
        """;

    private const string TakeDescription = """
        Lets a node accept actors again after 'paxtor names move'.

        New actors are placed on the least loaded nodes, and idle actors with durable state move there automatically.

        Exit codes: 0 done; 64 usage error; 65 the node is unreachable; 69 no quorum; 77 access denied for this
        credential; 78 invalid configuration.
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

    private static readonly string[] Heading = ["KEY", "PID", "CLASS", "KIND", "TOKEN", "SINCE", "RESTARTS"];

    public static Command Create()
    {
        Option<bool> json = Output.JsonOption();
        Command command = new("names", Description) { json };
        Client.Set(command, ClusterUse.Reads, async call =>
        {
            SkippedRecords skipped = new();
            List<NameInfo> names = await call
                .Node.Admin.Keys.ListNamesAsync(skipped, call.Stop)
                .ToListAsync(call.Stop)
                .ConfigureAwait(false);
            ILookup<Pid, SlowMethod> slow = await ClusterUsers
                .ReadSlowMethodsAsync(call.Node, call.Stop)
                .ConfigureAwait(false);
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            names.Sort(static (a, b) => string.CompareOrdinal(a.Key.ToString(), b.Key.ToString()));
            if (call.Get(json))
                Output.Json(names.Select(name => View(name, SlowMethodOf(name))));
            else if (names.Exists(name => SlowMethodOf(name) is not null))
                Output.Table([
                    [.. Heading, "SLOW METHOD"],
                    .. names.Select(RowWithMethod),
                ]);
            else if (names.Count > 0)
                Output.Table([Heading, .. names.Select(name => Row(name, now))]);
            else if (skipped.All.Count == 0)
                Output.Line("No actors found.");
            return Unreadable.Report(skipped);

            SlowMethod? SlowMethodOf(NameInfo name) => name.Pid is { } pid ? slow[pid].FirstOrDefault() : null;

            string[] RowWithMethod(NameInfo name) =>
                [
                    .. Row(name, now),
                    SlowMethodOf(name) is { } method ? $"{method.Name}, for {Output.Ago(now - method.Since)}" : "",
                ];
        });
        command.Add(CreateRemove());
        command.Add(CreateForNode("move", MoveDescription, static name => $"move all actors off {name}", MoveAsync));
        command.Add(
            CreateForNode("take", TakeDescription, static name => $"let {name} accept actors again", TakeAsync)
        );
        return command;
    }

    private static async Task<string> MoveAsync(ClientCall call, string name)
    {
        int moved = await call.Node.Admin.MoveNamesAsync(name, call.Stop).ConfigureAwait(false);
        return $"Actors moved: {moved}. {name} accepts no new actors until it restarts or you run: "
            + $"paxtor names take {name}";
    }

    private static async Task<string> TakeAsync(ClientCall call, string name)
    {
        await call.Node.Admin.TakeNamesAsync(name, call.Stop).ConfigureAwait(false);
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
        Func<ClientCall, string, Task<string>> action
    )
    {
        Argument<string> target = new("node")
        {
            Description = "The name of the node, such as n1 or n1@n1.example.",
            HelpName = "NODE",
        };
        Command command = new(name, description) { target };
        return Client.Set(command, ClusterUse.Changes, async call =>
        {
            string other = call.Get(target);
            Output.Line(await call.ChangeAsync(change(other), () => action(call, other)).ConfigureAwait(false));
            return ExitCodes.Ok;
        });
    }

    public static Command CreateWhereIs()
    {
        KeyArgument key = new();
        Command command = new("whereis", WhereIsDescription);
        key.AddTo(command);
        return Client.Set(command, ClusterUse.Reads, async call =>
        {
            KeySearch search = await key.SearchAsync(call, KeyScope.Names).ConfigureAwait(false);
            LockKey name = search.Take();
            // Read from the store, because the process's node may be unreachable from here.
            if (
                await call.Node.NameService.Public.HolderAsync(name, null, call.Stop).ConfigureAwait(false)
                is not { } pid
            )
                return Output.Fail(ExitCodes.Absent, search.Absent($"the actor {name} is not running.", Listed));
            Output.Line(pid.ToString());
            return ExitCodes.Ok;
        });
    }

    private static Command CreateRemove()
    {
        KeyArgument key = new();
        Command command = new("remove", RemoveDescription);
        key.AddTo(command);
        return Client.Set(command, ClusterUse.Changes, async call =>
        {
            KeySearch search = await key.SearchAsync(call, KeyScope.Names).ConfigureAwait(false);
            LockKey name = search.Given;
            string absent = $"there is no permanent actor {name}.";
            Task<bool> RemoveAsync() => call.Node.Names.RemoveAsync(search.Take(), call.Stop);
            if (
                search.Exists
                && await call
                    .Audit.RunOnKeyAsync($"remove the permanent actor {name}", name, RemoveAsync, call.Stop)
                    .ConfigureAwait(false)
            )
                return ExitCodes.Ok;
            return Output.Fail(
                ExitCodes.Absent,
                await call
                    .Node.NameService.Public.HolderAsync(name, NameRestart.Temporary, call.Stop)
                    .ConfigureAwait(false)
                    is { } pid
                    ? $"{absent} The key belongs to the temporary actor {pid}, and is released when that actor "
                        + "exits."
                    : search.Absent(absent, Listed)
            );
        });
    }

    private static object View(NameInfo name, SlowMethod? slow) =>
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
            SlowMethod = slow is null ? null : new { slow.Name, slow.Since },
        };

    private static string[] Row(NameInfo name, DateTimeOffset now) =>
        [
            name.Key.ToString(),
            name.Pid?.ToString() ?? "none",
            name.Class,
            name.Restart == NameRestart.Permanent ? "permanent" : "temporary",
            name.Pid is null ? "" : $"{name.Token}",
            name.Since is { } since ? Output.Ago(now - since) : "",
            name.Restart == NameRestart.Permanent ? $"{name.Restarts}" : "",
        ];
}
