using System.CommandLine;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor node</c>: runs a node of the quorum.</summary>
internal static class NodeCommand
{
    private const string Description = """
        Runs a cluster node until it is stopped (SIGTERM, SIGINT).

        Exit codes: 0 shut down gracefully; 74 fatal error: a disk failure or a violated invariant; 78 invalid
        configuration.

        Example:
          paxtor node --name n1@n1.example --data /var/lib/paxtor --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
        """;

    public static Command Create()
    {
        Option<string?> health = new("--health")
        {
            Description =
                "Serve the HTTP health probes /live and /ready, and /metrics for Prometheus, at this address, without "
                + "authentication. '*' means all addresses.",
            HelpName = "address:port",
        };
        Option<LogLevel> log = Logging.Option(LogLevel.Information);
        Option<bool> untilInputCloses = CommonOptions.UntilInputCloses();
        Command command = new("node", Description);
        command.AddSettings(CommandSettings.OfVoter);
        command.Add(health);
        command.Add(log);
        command.Add(untilInputCloses);
        command.AddSettings(CommandSettings.OfMember);
        return CommandErrors.SetAction(command, async (result, cancellationToken) =>
        {
            PaxtorOptions options = ClusterOptions.Read(
                new CommandSources(result),
                [.. CommandSettings.OfMember, .. CommandSettings.OfVoter]
            );
            TaskCompletionSource<Exception> fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
            options.OnFatal = e => fatal.TrySetResult(e);
            using ILoggerFactory logging = Logging.Factory(result.GetValue(log));
            using HealthServer? probes = HealthServer.Open(EndpointSetting.ReadListen(result.GetValue(health)));
            PaxtorNode node = await PaxtorNode.StartAsync(options, logging, cancellationToken).ConfigureAwait(false);
            await using (node.ConfigureAwait(false))
            {
                probes?.Start(node, logging);
                Task shutdown = ShutdownSignal.WaitAsync(result.GetValue(untilInputCloses), cancellationToken);
                if (await Task.WhenAny(shutdown, fatal.Task).ConfigureAwait(false) == shutdown)
                    return ExitCodes.Ok;
                // No part of the node may go on, so there is no orderly stop.
                string cause = (await fatal.Task.ConfigureAwait(false)).Message;
                // The console blocks if nobody reads it.
                await Task.Run(() => Output.Warn($"fatal node error: {cause}"), CancellationToken.None)
                    .WaitAsync(TimeSpan.FromSeconds(2), CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                Environment.Exit(ExitCodes.Fatal);
                return ExitCodes.Fatal;
            }
        });
    }
}
