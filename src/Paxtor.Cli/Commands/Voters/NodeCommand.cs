using System.CommandLine;
using Microsoft.Extensions.Logging;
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
        ClusterOptions cluster = new();
        Option<string?> listen = new("--listen")
        {
            Description =
                "The endpoint to listen on, host:port. Default: as in --quorum; with a DNS name, all addresses.",
            HelpName = "host:port",
        };
        Option<string?> advertise = new("--advertise")
        {
            Description =
                "The endpoint to advertise to other nodes, if it differs. Default: as in --quorum or --listen.",
            HelpName = "host:port",
        };
        Option<string?> zone = new("--zone")
        {
            Description = "The failure zone, such as a data center. Environment: PAXTOR_ZONE.",
            HelpName = "name",
        };
        Option<bool?> found = new("--found")
        {
            Description =
                "Whether a node with an empty --data may bootstrap a cluster; with 'false' it can only join one. "
                + "Default: true. Environment: PAXTOR_FOUND.",
            HelpName = "true|false",
        };
        Option<string?> data = new("--data", "-d")
        {
            Description =
                "The directory for this voter's log and snapshots. With it, a node that is not in --quorum is "
                + "eligible to become a voter. Environment: PAXTOR_DATA.",
            HelpName = "directory",
        };
        Option<bool?> directIO = new("--direct-io")
        {
            Description = "Whether to write the log with direct I/O. Default: true. Environment: PAXTOR_DIRECT_IO.",
            HelpName = "true|false",
        };
        Option<string?> health = new("--health")
        {
            Description =
                "Serve the HTTP health probes /live and /ready, and /metrics for Prometheus, at this address, without "
                + "authentication. '*' means all addresses.",
            HelpName = "address:port",
        };
        Option<LogLevel> log = Logging.Option(LogLevel.Information);
        Option<bool> untilInputCloses = CommonOptions.UntilInputCloses();
        Command command = new("node", Description)
        {
            listen,
            advertise,
            data,
            directIO,
            zone,
            found,
            health,
            log,
            untilInputCloses,
        };
        cluster.AddTo(command);
        return CommandErrors.SetAction(command, async (result, cancellationToken) =>
        {
            PaxtorOptions options = cluster.Read(result);
            options.Listen = result.GetValue(listen);
            options.Advertise = result.GetValue(advertise);
            options.Zone = result.GetValue(zone) ?? Variables.Read("PAXTOR_ZONE");
            options.Found = result.GetValue(found) ?? Variables.ReadSwitch("PAXTOR_FOUND") ?? true;
            options.DataDirectory = result.GetValue(data) ?? Variables.Read(Variables.Data);
            options.DirectIO = result.GetValue(directIO) ?? Variables.ReadSwitch("PAXTOR_DIRECT_IO") ?? true;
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
                    .WaitAsync(TimeSpan.FromSeconds(2) + options.StallAllowance, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                Environment.Exit(ExitCodes.Fatal);
                return ExitCodes.Fatal;
            }
        });
    }
}
