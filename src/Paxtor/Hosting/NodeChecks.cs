using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Foundation.Time;

namespace Paxtor.Hosting;

/// <summary>Registers the health checks of all nodes, which may be added before or after the checks.</summary>
internal sealed class NodeChecks(IEnumerable<NodeRegistration> nodes, IEnumerable<SingletonRegistration> singletons)
    : IConfigureOptions<HealthCheckServiceOptions>
{
    /// <summary>Explains each voter that an application with health checks leaves out of them.</summary>
    public static IEnumerable<string> FindUncheckedVoters(IServiceCollection registered, IServiceProvider services)
    {
        bool hasChecks = registered.Any(static service => service.ServiceType == typeof(HealthCheckService));
        if (
            !hasChecks || services.GetServices<IConfigureOptions<HealthCheckServiceOptions>>().Any(c => c is NodeChecks)
        )
            return [];
        return services
            .GetServices<NodeRegistration>()
            .Select(node => services.GetNode(node.Name))
            .Where(static hosted => hosted.VotesWithOthers)
            .Select(static hosted =>
                $"The node {hosted.Node.Name} is a voter, but the application's health checks do not include it, so a "
                + "rolling update could stop a majority of the voters. Call AddHealthChecks().AddPaxtor(), and select "
                + "the checks of each probe by their tag: 'ready' for readiness, and 'live' for liveness."
            );
    }

    public void Configure(HealthCheckServiceOptions options)
    {
        foreach (string cluster in nodes.Select(static node => node.Name))
        {
            string prefix = cluster.Length > 0 ? $"paxtor.{cluster}" : "paxtor";
            Add($"{prefix}.live", ["live", "paxtor"], s => new LiveCheck(
                s.GetNode(cluster).Node,
                s.GetService<IHostEnvironment>()?.IsProduction() == true
            ));
            Add($"{prefix}.ready", ["ready", "paxtor"], s => new ReadyCheck(s.GetNode(cluster).Node));
            if (singletons.Any(singleton => singleton.Cluster == cluster))
                Add($"{prefix}.singletons", ["paxtor"], s => new SingletonCheck(cluster, s, BootTimeProvider.Instance));
        }

        void Add(string name, string[] tags, Func<IServiceProvider, IHealthCheck> create) =>
            options.Registrations.Add(new HealthCheckRegistration(name, create, failureStatus: null, tags));
    }
}
