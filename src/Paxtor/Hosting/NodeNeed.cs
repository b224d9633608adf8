using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Paxtor.Hosting;

/// <summary>A registration that has no effect without <c>AddPaxtor</c>, which may come before or after it.</summary>
/// <param name="Call">The method that the application has called.</param>
/// <param name="Cluster">The name for <c>AddPaxtor</c>. Empty for the default cluster, and null for any.</param>
internal sealed record NodeNeed(string Call, string? Cluster)
{
    public string Problem =>
        $"{Call} has no node: also call builder.AddPaxtor({Argument}) or services.AddPaxtor({Argument}), or pass "
        + "the same cluster name to both.";

    private string? Key => Cluster is "" ? null : Cluster;

    private string Argument => Key is null ? "" : $"\"{Key}\"";

    /// <summary>Makes room for the services of a node.</summary>
    public static void RemovePlaceholders(IServiceCollection services, string cluster)
    {
        foreach (Placeholder placeholder in services.OfType<Placeholder>().Where(p => p.Cluster == cluster).ToList())
            services.Remove(placeholder);
    }

    public bool IsMetBy(string[] clusters) =>
        Cluster is null ? clusters.Length > 0 : clusters.Contains(Cluster, StringComparer.Ordinal);

    public IServiceCollection AddTo(IServiceCollection services) => RegistrationCheck.Add(services).AddSingleton(this);

    /// <summary>Also explains the missing node to code that asks for the services that call actors.</summary>
    public IServiceCollection AddWithPlaceholdersTo(IServiceCollection services)
    {
        services.TryAdd([new Placeholder(typeof(INames), this), new Placeholder(typeof(IProcesses), this)]);
        return AddTo(services);
    }

    /// <summary>Returns the type of error that the container has for a missing service.</summary>
    public InvalidOperationException Error() => new(Problem);

    private sealed class Placeholder(Type type, NodeNeed need)
        : ServiceDescriptor(type, need.Key, (_, _) => throw need.Error(), ServiceLifetime.Singleton)
    {
        public string? Cluster { get; } = need.Cluster;
    }
}
