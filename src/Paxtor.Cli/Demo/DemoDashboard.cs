using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Cli.Running;
using Paxtor.Quorum.Membership;

namespace Paxtor.Cli.Demo;

/// <summary>Shows the demo's cluster in the browser. After the demo, the cluster stays, with work to look at.</summary>
internal sealed class DemoDashboard(Narrator narrator, DemoCluster cluster, PaxtorNode node, LocalDashboard dashboard)
    : IAsyncDisposable
{
    /// <summary>Opens the browser.</summary>
    public static async Task<DemoDashboard> StartAsync(DemoStage stage)
    {
        (Narrator narrator, DemoCluster cluster, _, CancellationToken cancellationToken) = stage;
        PaxtorNode client = await cluster.StartClientAsync("dashboard", cancellationToken).ConfigureAwait(false);
        LocalDashboard page = await LocalDashboard
            .StartAsync(client, null, NullLoggerFactory.Instance, cancellationToken)
            .ConfigureAwait(false);
        narrator.Plain($"The dashboard is at {page.Url}");
        Browser.Open(page.UrlForOnce());
        return new DemoDashboard(narrator, cluster, client, page);
    }

    /// <summary>Lets the cluster work until the user ends the demo.</summary>
    public async Task StayAsync(EventStream events, CancellationToken cancellationToken)
    {
        if (cluster.Engine is DemoQuorum quorum)
        {
            // Voters can be replaced too: there is a node that may vote, and a key that may command.
            string voter = await quorum.LeaderAsync(node, cancellationToken).ConfigureAwait(false)
                ?? quorum.Names.Last();
            node.Quorum.Signer = MemberSigner.Read(quorum.DataOf(voter));
            quorum.StartSpare();
        }

        cluster.StartWorkers(DemoSettings.Workers);
        foreach (DemoChild host in cluster.StartHosts())
            await host.SendAsync(DemoHost.Call).ConfigureAwait(false);
        narrator.Plain($"The cluster is still running. Explore it at {dashboard.Url} and press Ctrl+C to stop it.");
        try
        {
            while (true)
                await events.NextAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The user has seen enough.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await dashboard.DisposeAsync().ConfigureAwait(false);
        await node.DisposeAsync().ConfigureAwait(false);
    }
}
