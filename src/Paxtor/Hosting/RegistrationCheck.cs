using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Stops the start of a host whose registrations do not fit its nodes.</summary>
internal sealed class RegistrationCheck(IServiceCollection registered, IServiceProvider services) : IHostedService
{
    public static IServiceCollection Add(IServiceCollection services) =>
        services.AddHostedService(s => new RegistrationCheck(services, s));

    /// <exception cref="PaxtorConfigurationException">The message lists all problems.</exception>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        // Applications omit registrations while a tool generates their OpenAPI document.
        if (HostKinds.Of(registered, services.GetService<IHostEnvironment>()) == HostKind.DocumentTool)
            return Task.CompletedTask;
        string[] clusters = [.. services.GetServices<NodeRegistration>().Select(static node => node.Name)];
        string[] problems =
        [
            .. services.GetServices<NodeNeed>().Where(need => !need.IsMetBy(clusters)).Select(static n => n.Problem),
            .. UnusedCallFilters.Explain(registered, services, clusters),
            .. NodeChecks.FindUncheckedVoters(registered, services),
        ];
        if (problems.Length > 0)
            throw new PaxtorConfigurationException(string.Join(Environment.NewLine, problems.Distinct()));
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
