using System.CommandLine;
using System.Globalization;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.JobQueues;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor status</c>: shows the voters of a cluster.</summary>
internal static class StatusCommand
{
    private const string Description = """
        Shows the voters of a cluster, and whether there is a quorum.

        Each line shows a voter's role, term, log, snapshot and sessions. The command briefly joins as a client, so its
        own session is included in the count. With --engine etcd, the voters are the etcd members. With
        --engine postgres, it shows whether the server can be used, and why not. Without --json, it also names the job
        queues that are full, lack workers or have failing jobs.

        Exit codes: 0 there is a quorum; 69 no quorum, or the voters belong to different clusters; 77 the engine
        denies access; 78 invalid configuration.

        Examples:
          paxtor status --secret-file paxtor.secret \
            --quorum n1@n1.example:4700,n2@n2.example:4700,n3@n3.example:4700
          paxtor status --json | jq '.voters[] | select(.role == "leader") | .name'
          paxtor status --engine etcd --endpoints https://10.0.0.1:2379,https://10.0.0.2:2379
          paxtor status --engine postgres --connection-string 'Host=db;Database=shop;Username=shop'
        """;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    public static Command Create()
    {
        Option<double> wait = new("--timeout", "-t")
        {
            Description = "How long to wait for voters that do not respond. Default: 3.",
            DefaultValueFactory = static _ => 3,
            CustomParser = static result => Seconds.Parse(result) ?? 0,
            HelpName = "seconds",
        };
        Option<bool> json = Output.JsonOption();
        Command command = new("status", Description) { wait, json };
        Client client = new(command);
        return CommandErrors.SetAction(command, (parsed, cancellationToken) =>
        {
            CommandSources sources = ProjectSettings.Load(parsed);
            PaxtorOptions options = ClusterOptions.ReadClient(sources);
            EngineOptions.Apply(sources, options);
            return client.RunAsync(parsed, options, audit: false, cancellationToken, async call =>
            {
                TimeSpan timeout = Seconds.ToTime("--timeout", parsed.GetValue(wait));
                ClusterView view = options.Engine is PostgresEngine postgres
                    ? await PostgresStatus.ReadAsync(call, postgres, timeout).ConfigureAwait(false)
                    : ClusterView.Of(options.Cluster, await PollAsync(call, timeout).ConfigureAwait(false));
                if (view.HasQuorum)
                    view = view with { Credentials = await ReadCredentialsAsync(call.Node).ConfigureAwait(false) };
                if (parsed.GetValue(json))
                    Output.Json(view);
                else if (options.Engine is PostgresEngine)
                    PostgresStatus.Print(view);
                else
                    Print(view, isEmbedded: options.Engine is null);
                if (!parsed.GetValue(json) && view.Credentials.Count > 1)
                    Print(view.Credentials);
                if (!parsed.GetValue(json) && view.HasQuorum)
                    await PrintQueueProblemsAsync(call).ConfigureAwait(false);
                return view is { HasQuorum: true, IsSplit: false } ? ExitCodes.Ok : ExitCodes.NoQuorum;
            });
        });
    }

    /// <summary>
    /// Polls the voters until all are reached and have a quorum, and one leads, or until the time-out.
    /// </summary>
    private static async Task<IReadOnlyList<PaxtorVoterStatus>> PollAsync(ClientCall call, TimeSpan timeout)
    {
        PaxtorNode node = call.Node;
        long begun = TimeProvider.System.GetTimestamp();
        using PeriodicTimer timer = new(PollInterval);
        while (true)
        {
            // If the problem is that the engine denies this node access, a read ends the command with the reason.
            if (node.Engine is not null && node.Status is { HasQuorum: true, Problem: not null })
                await ReadCredentialsAsync(node).ConfigureAwait(false);
            IReadOnlyList<PaxtorVoterStatus> voters = await node.GetVotersAsync(call.Stop).ConfigureAwait(false);
            bool complete =
                voters.All(static v => v is { IsReached: true, HasQuorum: true })
                && voters.Any(static v => v.Role is "leader" or VoterRoleNames.Unknown)
                // A proxy passes on the status of a member before the node has refused it.
                && (node.Engine is null || node.Status.HasQuorum);
            if (complete || TimeProvider.System.GetElapsedTime(begun) >= timeout)
                return voters;
            await timer.WaitForNextTickAsync(call.Stop).ConfigureAwait(false);
        }
    }

    /// <summary>Reads which nodes accept which secrets. Empty if the quorum is lost meanwhile.</summary>
    private static async Task<IReadOnlyList<CredentialUse>> ReadCredentialsAsync(PaxtorNode node)
    {
        try
        {
            return await node.Admin.GetCredentialUseAsync().ConfigureAwait(false);
        }
        catch (QuorumUnavailableException)
        {
            return [];
        }
    }

    private static async Task PrintQueueProblemsAsync(ClientCall call)
    {
        try
        {
            QueuesView.PrintProblems(await call.Node.GetJobQueues().ListAsync(call.Stop).ConfigureAwait(false));
        }
        catch (PaxtorException e)
        {
            Output.Warn($"the job queues could not be read: {e.Message}");
        }
    }

    /// <param name="view">The cluster.</param>
    /// <param name="isEmbedded">Whether the voters are nodes. Members of etcd do not tell all that nodes do.</param>
    private static void Print(ClusterView view, bool isEmbedded)
    {
        string id = view.ClusterId is { } known ? $", id {known}" : "";
        Output.Line(
            view.HasQuorum
                ? $"Cluster {view.Cluster}{id}: {view.Health}; leader {view.Leader ?? "unknown"} of term {view.Term}, {(isEmbedded ? $"{view.Sessions} sessions, " : "")}revision {view.Revision}"
                : $"Cluster {view.Cluster}{id}: {view.Health}"
        );
        Console.Out.WriteLine();
        string[] certificates = view.Voters.Any(static v => v.CertificateExpires is not null)
            ? ["CERTIFICATE EXPIRES"]
            : [];
        List<string[]> rows =
        [
            [
                "VOTER",
                "ENDPOINT",
                "ROLE",
                "TERM",
                "QUORUM",
                .. OfNodes("LOG"),
                "COMMIT",
                "APPLIED",
                .. OfNodes("SNAPSHOT", "SESSIONS"),
                "REVISION",
                .. certificates,
            ],
        ];
        foreach (PaxtorVoterStatus v in view.Voters)
        {
            string[] name = [v.Name, v.Endpoint];
            string[] state = v.IsReached
                ?
                [
                    v.Role,
                    Text(v.Term),
                    v.HasQuorum ? "yes" : "no",
                    .. OfNodes($"{v.FirstIndex}..{v.LastIndex}"),
                    v.Role == VoterRoleNames.Unknown ? "-" : Text(v.CommitIndex),
                    v.Role == VoterRoleNames.Unknown ? "-" : Text(v.AppliedIndex),
                ]
                : ["unreachable"];
            string[] store = v.IsReached
                ? [.. OfNodes(v.SnapshotIndex == 0 ? "-" : Text(v.SnapshotIndex), Text(v.Sessions)), Text(v.Revision)]
                : [];
            string[] certificate = v.CertificateExpires is { } ends
                ?
                [
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{ends.UtcDateTime:yyyy-MM-dd} ({(int)(ends - TimeProvider.System.GetUtcNow()).TotalDays} days)"
                    ),
                ]
                : [];
            rows.Add([.. name, .. state, .. store, .. certificate]);
        }

        Output.Table(rows);
        foreach (PaxtorVoterStatus v in view.Voters.Where(static v => v.Problem is not null))
            Output.Line($"{v.Name}: {v.Problem}");
        if (view.Voters.Any(static v => !v.IsReached))
            Console.Out.WriteLine(
                "Unreachable: the voter is not running, has a different address or secret, runs too distant a "
                    + "release, or is blocked by a firewall. Use --log Information for details."
            );
        if (view.Voters.Any(static v => v.Role == VoterRoleNames.Unknown))
            Console.Out.WriteLine(
                "Unknown: this version of etcd shows roles and log indexes only to root. Upgrade to 3.5.32, 3.6.12 or "
                    + "later to see them."
            );

        string[] OfNodes(params string[] cells) => isEmbedded ? cells : [];
    }

    /// <summary>Shows how far a change of the secret or the authority is.</summary>
    private static void Print(IReadOnlyList<CredentialUse> credentials)
    {
        bool isSecret = credentials.All(static c => c.CertificatesOf.Count == 0);
        string[] issued = isSecret ? [] : ["CERTIFICATES"];
        List<string[]> rows =
        [
            [isSecret ? "SECRET" : "CA", "ACCEPTED BY", .. issued, "NOT ACCEPTED BY"],
        ];
        foreach (CredentialUse c in credentials)
        {
            string[] certificates = isSecret ? [] : [Text(c.CertificatesOf.Count)];
            rows.Add([
                c.Line == 0 ? $"{c.Id}, not in your file" : $"{c.Id}, no. {c.Line} in your file",
                $"{c.Nodes - c.NotAcceptedBy.Count} of {c.Nodes} nodes",
                .. certificates,
                c.NotAcceptedBy.Count == 0 ? "-" : Output.Some(c.NotAcceptedBy),
            ]);
        }

        Console.Out.WriteLine();
        Output.Table(rows);
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
