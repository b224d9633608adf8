using System.CommandLine;
using System.Net.Sockets;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Quorum.Membership;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor dashboard</c>: shows the cluster in a browser.</summary>
internal static class DashboardCommand
{
    public const string Name = "dashboard";

    private const string Description = """
        Serves a live web dashboard to monitor and manage the cluster.

        Joins the cluster as a client, prints the dashboard's URL, and serves it on localhost only until stopped
        (Ctrl+C). Anyone with the URL can do whatever this command's credential allows. If there is no quorum, the
        dashboard shows what is missing.

        For access from another machine, forward the port: ssh -L 4790:127.0.0.1:4790 HOST. Then open the URL that the
        command printed on HOST.

        Exit codes: 0 stopped; 77 PostgreSQL refuses the login; 78 invalid configuration, or ASP.NET Core is not
        installed.

        Examples:
          paxtor dashboard --open --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor dashboard --data /var/lib/paxtor          # on a voter's machine; can also replace voters
          paxtor dashboard --engine etcd --endpoints https://etcd1.example:2379
          paxtor dashboard --engine postgres --connection-string 'Host=db;Database=shop;Username=shop'
        """;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        Option<int?> port = new("--port", "-p")
        {
            Description = "The port to listen on. Default: 4790, or a free port if that is in use.",
            HelpName = "port",
        };
        port.Expect("a number from 1 to 65535", static text => ushort.TryParse(text, out ushort number) && number > 0);
        Option<bool> open = new("--open", "-o") { Description = "Open the dashboard in a browser." };
        Option<string?> data = QuorumAction.DataOption();
        Option<bool> untilInputCloses = CommonOptions.UntilInputCloses();
        Command command = new(Name, Description) { port, open, data, untilInputCloses };
        Client client = new(command);
        return CommandErrors.SetAction(command, async (parsed, cancellationToken) =>
        {
            if (!Running.AspNetCore.IsPresent)
                return await Running.AspNetCore.RunAgainAsync().ConfigureAwait(false);

            CommandSources sources = ProjectSettings.Load(parsed);
            PaxtorOptions options = ClusterOptions.ReadClient(sources);
            EngineOptions.Apply(sources, options);
            MemberSigner? signer = ReadSigner(parsed.GetValue(data), options);
            return await client
                .RunAsync(parsed, options, audit: true, cancellationToken, ShowAsync)
                .ConfigureAwait(false);

            async Task<int> ShowAsync(ClientCall call)
            {
                // The page shows an outage, but a wrong name or password ends the command.
                if (options.Engine is PostgresEngine postgres)
                    await postgres.ConnectAsync(call.Node, ConnectTimeout, cancellationToken).ConfigureAwait(false);
                LocalPools.Watch();
                if (signer is not null)
                    call.Node.Quorum.Signer = signer;
                LocalDashboard dashboard = await ServeAsync(call, call.Get(port)).ConfigureAwait(false);
                await using (dashboard.ConfigureAwait(false))
                {
                    Output.Line($"The dashboard is at {dashboard.Url}");
                    if (parsed.GetValue(open))
                        Browser.Open(dashboard.UrlForOnce());
                    await ShutdownSignal.WaitAsync(call.Get(untilInputCloses), call.Stop).ConfigureAwait(false);
                }

                return ExitCodes.Ok;
            }
        });
    }

    /// <summary>
    /// Reads the key of a voter, if there is one. The environment may name the directory of a node that does not vote.
    /// </summary>
    private static MemberSigner? ReadSigner(string? directory, PaxtorOptions options)
    {
        if (directory is not null)
            return QuorumAction.ReadSigner(directory, options);
        if (Variables.Read(Variables.Data) is not { } usual)
            return null;
        try
        {
            return QuorumAction.ReadSigner(usual, options);
        }
        catch (PaxtorConfigurationException) when (options.Quorum.Count > 0)
        {
            return null;
        }
    }

    private static async Task<LocalDashboard> ServeAsync(ClientCall call, int? port)
    {
        try
        {
            return await LocalDashboard.StartAsync(call.Node, port, call.Loggers, call.Stop).ConfigureAwait(false);
        }
        catch (Exception e) when (port is not null && e is IOException or SocketException)
        {
            throw new PaxtorConfigurationException($"--port {port} cannot be used: {e.Message}", e);
        }
    }
}
