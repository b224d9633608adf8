using System.CommandLine;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor pool start</c>: starts a pool, and runs it until it is stopped.</summary>
internal static class PoolStartCommand
{
    private const string Description = """
        Starts a pool, with a worker on each host in the hosts file.

        Remote workers are started over ssh. The pool runs until it is stopped (paxtor pool stop, SIGTERM, SIGINT), and
        all its workers exit with it. If a host fails, the command reports it and still starts the others.

        The hosts file is the first .hosts.paxtor or .hosts.erlang found in the working directory, the home directory or
        the program's directory, in that order. It lists one host per line, and '#' starts a comment.

        With --quorum, nodes of that cluster can be attached (paxtor pool attach).

        Exit codes: 0 shut down gracefully; 1 no worker could be started; 69 no quorum; 75 a pool with this name is
        already running here; 78 invalid configuration, or no hosts file.

        Examples:
          paxtor pool start
          paxtor pool start render --host render1 --host render2:4 --arg --gpu
          paxtor pool start --hosts machines --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
        """;

    public static Command Create()
    {
        Argument<string> name = PoolCommand.NameArgument();
        name.Description = "The pool's name, and the prefix of its workers' names. Default: pool.";
        HostOptions hosts = new();
        Option<string[]> arguments = new("--arg")
        {
            Description = "An extra command-line argument for the workers. Can be repeated.",
            HelpName = "argument",
        };
        Option<double?> grace = new("--master-grace")
        {
            Description = "How long a worker may be out of contact with the master before it exits. Default: 10.",
            HelpName = "seconds",
            CustomParser = Seconds.Parse,
        };
        Option<LogLevel> log = Logging.Option(LogLevel.Warning);
        Option<bool> untilInputCloses = CommonOptions.UntilInputCloses();
        Command command = new("start", Description) { name, arguments, grace, log, untilInputCloses };
        hosts.AddTo(command);
        command.AddSettings(CommandSettings.OfClient);
        return CommandErrors.SetAction(command, async (parsed, cancellationToken) =>
        {
            PoolOptions options = new()
            {
                Name = parsed.GetValue(name)!,
                Arguments = parsed.GetValue(arguments) ?? [],
                MasterTakesJobs = false,
                WaitForAllWorkers = false,
            };
            hosts.Apply(parsed, options);
            if (parsed.GetValue(grace) is { } seconds)
                options.MasterGrace = Seconds.ToTime("--master-grace", seconds);
            PaxtorOptions joined = ClusterOptions.ReadClient(new CommandSources(parsed));
            using ILoggerFactory logging = Logging.Factory(parsed.GetValue(log));
            return await RunAsync(
                    options,
                    joined.Quorum.Count > 0 ? joined : null,
                    logging,
                    parsed.GetValue(untilInputCloses),
                    cancellationToken
                )
                .ConfigureAwait(false);
        });
    }

    private static async Task<int> RunAsync(
        PoolOptions options,
        PaxtorOptions? cluster,
        ILoggerFactory logging,
        bool untilInputCloses,
        CancellationToken cancellationToken
    )
    {
        PoolSocket socket = PoolSocket.Of(options.Name);
        if (await PoolServer.OpenAsync(socket, cancellationToken).ConfigureAwait(false) is not { } server)
            return Output.Fail(ExitCodes.Busy, $"a pool '{options.Name}' is already running here.");

        await using (server.ConfigureAwait(false))
        {
            PaxtorNode? node = cluster is null
                ? null
                : await PaxtorNode.StartAsync(cluster, logging, cancellationToken).ConfigureAwait(false);
            try
            {
                options.Node = node;
                WorkerPool pool = await WorkerPool
                    .StartAsync(options, logging, cancellationToken)
                    .ConfigureAwait(false);
                await using (pool.ConfigureAwait(false))
                {
                    PoolStartReport early = pool.Report;
                    if (early.Failures.Count > 0 && early.Started.Count + early.TakenIn.Count == 0)
                    {
                        await pool.DisposeAsync().ConfigureAwait(false);
                        PrintEnd(pool);
                        return ExitCodes.Failed;
                    }

                    // First, because a script may use the pool as soon as it reads that the pool runs.
                    server.Serve(pool);
                    PrintWorkers(early.Started, early.TakenIn);
                    Task stop = Task.WhenAny(
                        ShutdownSignal.WaitAsync(untilInputCloses, cancellationToken),
                        server.StopAsked,
                        pool.Stopped
                    );
                    // Scripts take the last line to mean that every host has started or failed.
                    if (await Task.WhenAny(pool.AllStarted, stop).ConfigureAwait(false) == stop)
                        await pool.DisposeAsync().ConfigureAwait(false);
                    await pool.AllStarted.ConfigureAwait(false);
                    PrintWorkers(pool.Report.Started.Except(early.Started), pool.Report.TakenIn.Except(early.TakenIn));
                    PrintEnd(pool);
                    await stop.ConfigureAwait(false);
                }
            }
            catch (PoolException e)
            {
                throw new PaxtorConfigurationException(e.Message);
            }
            finally
            {
                if (node is not null)
                    await node.DisposeAsync().ConfigureAwait(false);
            }
        }

        return ExitCodes.Ok;
    }

    private static void PrintWorkers(IEnumerable<string> started, IEnumerable<string> adopted)
    {
        foreach (string node in started)
            Console.Out.WriteLine($"started {node}");
        foreach (string node in adopted)
            Console.Out.WriteLine($"adopted {node}");
    }

    private static void PrintEnd(WorkerPool pool)
    {
        foreach (PoolStartFailure failure in pool.Report.Failures)
        {
            Output.Warn($"{failure.Node} failed to start: {failure.Reason}");
            if (failure.OutputFile is { } file)
                Console.Error.WriteLine($"  the last lines of {file} on {failure.Host}:");
            foreach (string line in failure.LastLines)
                Console.Error.WriteLine($"  {Output.Diagnostic(line)}");
        }

        if (!pool.Stopped.IsCompleted)
            Console.Out.WriteLine($"The pool {pool.Name} is running. To stop it: paxtor pool stop {pool.Name}");
    }
}
