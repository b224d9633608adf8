using System.CommandLine;
using System.Globalization;
using Paxtor.Cli.Pools;
using Paxtor.Pools;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor pool</c>: a pool of worker nodes that runs until it is stopped.</summary>
internal static class PoolCommand
{
    private const string Description = """
        Runs commands or a worker pool on this machine and on remote hosts.

        'map' and 'run' run commands on temporary workers. 'start' runs a pool until it is stopped; the other commands
        manage that pool from the same machine, as the same user. To run a pool from your own program, use the
        WorkerPool class: see docs/pool.md.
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
                "attach",
                AttachDescription,
                "The node's name in its cluster, name@host.",
                PoolRequest.Attach,
                static answer => answer.Attached == AttachResult.Attached ? "attached" : "already attached"
            ),
            CreateForNode(
                "drain",
                DrainDescription,
                "The node's name in the pool, name@host, as listed by 'paxtor pool status'.",
                PoolRequest.Drain,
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
        CommandErrors.SetAction(command, (parsed, cancellationToken) => AskAsync(
                parsed.GetValue(name)!,
                new PoolRequest(PoolRequest.Status),
                answer =>
                {
                    if (parsed.GetValue(json))
                        Output.Json(answer.View!);
                    else
                        Print(answer.View!);
                    return ExitCodes.Ok;
                },
                cancellationToken
            ));
        return command;
    }

    private static Command CreateStop()
    {
        Argument<string> name = NameArgument();
        Command command = new("stop", StopDescription) { name };
        CommandErrors.SetAction(command, (parsed, cancellationToken) =>
            AskAsync(
                parsed.GetValue(name)!,
                new PoolRequest(PoolRequest.Stop),
                static _ => ExitCodes.Ok,
                cancellationToken
            )
        );
        return command;
    }

    /// <summary>Creates a command that sends a request about a node.</summary>
    /// <param name="command">The command's name.</param>
    /// <param name="description">Its description.</param>
    /// <param name="nodeDescription">The description of the node's name.</param>
    /// <param name="verb">The request.</param>
    /// <param name="result">Returns the line to print when the request has succeeded.</param>
    private static Command CreateForNode(
        string command,
        string description,
        string nodeDescription,
        string verb,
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
        Command created = new(command, description) { node, name };
        CommandErrors.SetAction(created, (parsed, cancellationToken) => AskAsync(
                parsed.GetValue(name)!,
                new PoolRequest(verb, parsed.GetValue(node)),
                answer =>
                {
                    Console.Out.WriteLine(result(answer));
                    return ExitCodes.Ok;
                },
                cancellationToken
            ));
        return created;
    }

    private static async Task<int> AskAsync(
        string name,
        PoolRequest request,
        Func<PoolAnswer, int> then,
        CancellationToken cancellationToken
    )
    {
        PoolSocket socket = PoolSocket.Of(name);
        switch (await PoolClient.AskAsync(socket, request, cancellationToken).ConfigureAwait(false))
        {
            case null:
                return Output.Fail(
                    ExitCodes.Absent,
                    $"no pool '{name}' is running here. To start it: paxtor pool start {name}"
                );
            case { IsStarting: true } starting:
                return Output.Fail(ExitCodes.Busy, $"{starting.Error}");
            case { Error: { } error }:
                return Output.Fail(ExitCodes.Failed, error);
            case { } answer:
                return then(answer);
        }
    }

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
