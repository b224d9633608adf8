using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Node;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Extension methods that add the Paxtor dashboard to an application.</summary>
public static class PaxtorDashboardEndpointExtensions
{
    /// <summary>
    /// Maps the dashboard, a live page for monitoring and operating the cluster of this application's node.
    /// </summary>
    /// <remarks>
    /// <para>Users sign in as in the rest of the application. Each action is recorded in the audit log and the events,
    /// under the user's <c>Identity.Name</c>, before it runs. Events are kept in the voters' memory, so they predate
    /// the page and are lost only if all voters stop. With PostgreSQL or etcd, the page shows only the events since
    /// this node started.</para>
    /// <para>All open pages share one reader of the cluster. While a page is visible, the application holds the keys of
    /// all locks and actors in memory. If they change too fast to follow, the lists are reread at intervals, and the
    /// page says so.</para>
    /// <para>The page works under any path prefix. A proxy must not buffer or compress its server-sent events, whose
    /// response has the header <c>X-Accel-Buffering: no</c> for nginx.</para>
    /// <para>The page shows the last 300 events, and charts of the last five minutes in steps of 5 s. With PostgreSQL
    /// or etcd, it connects to at most 100 nodes for the charts.</para>
    /// <para>Viewers also see the error messages of jobs. The list of actors has only active ones; to find another,
    /// enter its whole key. The pools shown are those of this process.</para>
    /// <para>A job queue shows 50 jobs at a time, with their ids, keys and stack traces. Each page reads the jobs and
    /// the history that it shows about every 2 s, or less often if that is slow. Retrying or deleting all failed jobs
    /// stops after a minute.</para>
    /// </remarks>
    /// <param name="endpoints">The application.</param>
    /// <param name="pattern">The path of the page.</param>
    /// <param name="configure">Configures the options, such as the role of each user.</param>
    /// <returns>
    /// The dashboard's endpoints, for <c>RequireAuthorization</c>. Outside the Development environment, all access is
    /// denied unless you pass a policy or a role to that method, or set <see cref="PaxtorDashboardOptions.RoleOf"/>.
    /// </returns>
    /// <exception cref="InvalidOperationException">No node is registered for the cluster.</exception>
    public static IEndpointConventionBuilder MapPaxtorDashboard(
        this IEndpointRouteBuilder endpoints,
        string pattern = "/paxtor",
        Action<PaxtorDashboardOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        PaxtorDashboardOptions options = new();
        configure?.Invoke(options);
        IServiceProvider services = endpoints.ServiceProvider;
        PaxtorNode node = (
            options.Cluster.Length == 0
                ? services.GetService<PaxtorNode>()
                : services.GetKeyedService<PaxtorNode>(options.Cluster)
        )
            ?? throw new InvalidOperationException(
                options.Cluster.Length == 0
                    ? "The dashboard requires a Paxtor node, but none is registered in this application. "
                        + "Call builder.AddPaxtor() or services.AddPaxtor()."
                    : $"No node is registered for the cluster '{options.Cluster}'. "
                        + $"Call AddPaxtor(\"{options.Cluster}\") on the builder or the services."
            );
        DashboardPage page = new(
            new DashboardAccess(options, node, services.GetService<IHostEnvironment>()),
            new DashboardFeed(
                node,
                TimeProvider.System,
                GuardedLoggerFactory.Of(services.GetService<ILoggerFactory>()).CreateLogger("Paxtor.Dashboard")
            ),
            new DashboardActions(node),
            node,
            services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None
        );
        RouteGroupBuilder group = endpoints.MapGroup(pattern);
        page.Map(group);
        return group;
    }
}
