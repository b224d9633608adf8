using System.CommandLine;
using System.Globalization;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Printing;
using Paxtor.Pools;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor pool</c>: a pool of worker nodes that runs until it is stopped.</summary>
internal static class PoolCommand
{
    private const string Description = """
        Runs commands or a worker pool on this machine and on remote hosts.

        'map' and 'run' run commands on temporary workers. 'start' runs a pool until it is stopped; the other commands
        manage that pool from the same machine, as the same user. To run a pool from your own program, use the
        WorkerPool class: see docs/guides/pool.md.
        """;

    private const string StatusDescription = """
        Shows the nodes of a pool and their load.

        The load is the number of jobs waiting for a slot.

        Exit codes: 0 shown; 66 no pool with this name is running here; 75 the pool is starting; 78 invalid
        configuration.

        Examples:
          paxtor pool status
          paxtor pool status render --json
        """;

    private const string StopDescription = """
        Stops a pool, its running jobs and the workers that it started.

        Waits until the pool has stopped.

        Exit codes: 0 stopped; 66 no pool with this name is running here; 75 the pool is starting; 78 invalid
        configuration.
        """;

    private const string AttachDescription = """
        Adds a running node of the application's cluster to a pool.

        The pool must have been started with that cluster (paxtor pool start --quorum …), and the node's application
        must call AddPaxtorPoolMember().

        Exit codes: 0 attached, or already attached; 1 the node cannot be attached (see the message); 66 no pool with
        this name is running here; 75 the pool is starting; 78 invalid configuration.
        """;

    private const string DrainDescription = """
        Gracefully removes a worker or an attached node from a pool.

        The node receives no new jobs, completes its current ones, and leaves the pool. The command waits for that; if
        you interrupt it, draining continues. A drained worker exits and is not restarted. The master and the last
        worker cannot be drained: stop the pool instead.

        Exit codes: 0 drained; 1 the node cannot be drained (see the message); 66 no pool with this name is running
        here; 75 the pool is starting; 78 invalid configuration.

        Examples:
          paxtor pool drain render-2@render1.example --name render
        """;

    public static Command Create() =>
        new("pool", Description)
        {
            PoolMapCommand.Create(),
            PoolRunCommand.Create(),
            PoolStartCommand.Create(),
            CreateStatus(),
            CreateStop(),
            CreateForNode(
                PoolRequest.Attach,
                AttachDescription,
                "The node's name in its cluster, name@host.",
                static answer => answer.Attached == AttachResult.Attached ? "attached" : "already attached"
            ),
            CreateForNode(
                PoolRequest.Drain,
                DrainDescription,
                "The node's name in the pool, name@host, as listed by 'paxtor pool status'.",
                static _ => "drained"
            ),
        };

    /// <summary>The argument that names the pool.</summary>
    public static Argument<string> NameArgument() =>
        new("name") { Description = "The pool's name. Default: pool.", DefaultValueFactory = static _ => "pool" };

    private static Command CreateStatus()
    {
        Argument<string> name = NameArgument();
        Option<bool> json = Output.JsonOption();
        Command command = new("status", StatusDescription) { name, json };
        return Asking(
            command,
            parsed => (parsed.GetValue(name)!, new(PoolRequest.Status)),
            (parsed, answer) =>
            {
                if (parsed.GetValue(json))
                    Output.Json(answer.View!);
                else
                    Print(answer.View!);
            }
        );
    }

    /// <summary>Creates a command that sends a request about a node.</summary>
    /// <param name="verb">The request, and the command's name.</param>
    /// <param name="description">Its description.</param>
    /// <param name="nodeDescription">The description of the node's name.</param>
    /// <param name="result">Returns the line to print when the request has succeeded.</param>
    private static Command CreateForNode(
        string verb,
        string description,
        string nodeDescription,
        Func<PoolAnswer, string> result
    )
    {
        Argument<string> node = new("node") { Description = nodeDescription };
        Option<string> name = new("--name", "-n")
        {
            Description = "The pool's name. Default: pool.",
            DefaultValueFactory = static _ => "pool",
            HelpName = "name",
        };
        return Asking(
            new Command(verb, description) { node, name },
            parsed => (parsed.GetValue(name)!, new(verb, parsed.GetValue(node))),
            (_, answer) => Console.Out.WriteLine(result(answer))
        );
    }

    private static Command CreateStop()
    {
        Argument<string> name = NameArgument();
        Command command = new("stop", StopDescription) { name };
        return Asking(command, parsed => (parsed.GetValue(name)!, new(PoolRequest.Stop)), print: null);
    }

    /// <summary>Makes a command send a request to a pool of this machine, and print a good answer.</summary>
    private static Command Asking(
        Command command,
        Func<ParseResult, (string Pool, PoolRequest Request)> read,
        Action<ParseResult, PoolAnswer>? print
    ) => CommandErrors.SetAction(command, async (parsed, stop) =>
        {
            (string name, PoolRequest request) = read(parsed);
            if (await PoolClient.AskAsync(PoolSocket.Of(name), request, stop).ConfigureAwait(false) is not { } answer)
                return Output.Fail(
                    ExitCodes.Absent,
                    $"no pool '{name}' is running here. To start it: paxtor pool start {name}"
                );
            if (answer.Error is { } error)
                return Output.Fail(answer.IsStarting ? ExitCodes.Busy : ExitCodes.Failed, error);
            print?.Invoke(parsed, answer);
            return ExitCodes.Ok;
        });

    private static void Print(PoolView view)
    {
        Console.Out.WriteLine(
            $"Pool {view.Name}: master {view.Master}, process {view.ProcessId}, up {Output.Ago(TimeSpan.FromSeconds(view.UpSeconds))}"
        );
        Console.Out.WriteLine();
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        List<string[]> rows =
        [
            ["NODE", "KIND", "SLOTS", "RUNNING", "LOAD", "EXPECTED", "REPORTED"],
        ];
        foreach (PoolMemberView m in view.Members)
        {
            rows.Add([
                m.Node,
                m.IsDraining ? $"{m.Kind}, draining" : m.Kind,
                m.Slots?.ToString(CultureInfo.InvariantCulture) ?? "-",
                m.Running?.ToString(CultureInfo.InvariantCulture) ?? "-",
                m.Load?.ToString(CultureInfo.InvariantCulture) ?? "-",
                m.ExpectedLoad?.ToString("0.#", CultureInfo.InvariantCulture) ?? "-",
                m.Reported is { } reported ? $"{Output.Ago(now - reported)} ago" : "-",
            ]);
        }

        Output.Table(rows);
    }
}
