using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Node;
using Paxtor.Processes;

namespace Paxtor.Hosting;

/// <summary>Reports the registrations that no node uses, when the host starts.</summary>
internal sealed partial class RegistrationCheck(IServiceCollection registered, IServiceProvider services)
    : IHostedService
{
    private readonly string[] clusters = [.. services.GetServices<NodeRegistration>().Select(static n => n.Name)];

    public static IServiceCollection Add(IServiceCollection services) =>
        services.AddHostedService(s => new RegistrationCheck(services, s));

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (NodeNeed need in services.GetServices<NodeNeed>().Distinct())
        {
            if (need.Cluster is null ? clusters is [] : !IsCluster(need.Cluster))
                Report(need.Problem);
        }

        CheckFilters<IIncomingCallFilter>();
        CheckFilters<IOutgoingCallFilter>();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void CheckFilters<TFilter>()
        where TFilter : class
    {
        string role = typeof(TFilter).Name;
        foreach (var filter in registered.Where(static d => d.ServiceType.IsAssignableTo(typeof(TFilter))))
        {
            if (filter.ServiceType != typeof(TFilter))
            {
                TFilter[] used = [.. clusters.SelectMany(c => CallFilters.Find<TFilter>(services, c))];
                if (!Array.Exists(used, filter.ServiceType.IsInstanceOfType))
                    Report(
                        $"No node runs the call filter {filter.ServiceType.Name}. Unless another filter calls it, "
                            + $"register it as {role}: AddSingleton<{role}, {filter.ServiceType.Name}>().",
                        isCertain: used is []
                    );
            }
            else if (filter.ServiceKey is { } key && (key is "" || !IsCluster(key as string)))
            {
                Report(
                    $"No node runs the {role} with the key '{key}'. Use the name that was passed to AddPaxtor as the "
                        + "key, or register it without a key for all clusters."
                );
            }
        }
    }

    private bool IsCluster(string? name) => clusters.Contains(name, StringComparer.Ordinal);

    private void Report(string problem, bool isCertain = true)
    {
        if (isCertain && Array.Exists(clusters, c => services.GetNode(c).Node.IsStrict))
            throw new PaxtorConfigurationException(problem);
        LogUnused(GuardedLoggerFactory.Of(services.GetService<ILoggerFactory>()).CreateLogger("Paxtor.Node"), problem);
    }

    [LoggerMessage(EventId = 240, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogUnused(ILogger log, string problem);
}
