using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Processes;
using Paxtor.Trimming;

namespace Paxtor.Hosting;

/// <summary>A singleton that was added by <c>AddClusterSingleton</c>.</summary>
/// <param name="Cluster">The name that was given to <c>AddPaxtor</c>. Empty for the default cluster.</param>
/// <param name="Key">The key of the lock whose owner runs the service.</param>
/// <param name="Service">The class of the service.</param>
/// <param name="Options">The options of the singleton.</param>
/// <param name="Schedule">When the service runs. Null: as long as a node has the ownership.</param>
internal sealed record SingletonRegistration(
    string Cluster,
    LockKey Key,
    [DynamicallyAccessedMembers(Instances.Constructors)]
    [property: DynamicallyAccessedMembers(Instances.Constructors)]
        Type Service,
    ClusterSingletonOptions Options,
    Schedule? Schedule = null
)
{
    /// <summary>The <see cref="DurableState{T}"/> that a constructor of the service takes; null for none.</summary>
    public Type? State { get; } =
        Service
            .GetConstructors()
            .SelectMany(static c => c.GetParameters())
            .Select(static p => p.ParameterType)
            .FirstOrDefault(static t => t.IsGenericType && t.GetGenericTypeDefinition() == typeof(DurableState<>));

    public override string ToString() => $"{Service.Name} ({Key})";
}

/// <summary>Checks that a singleton can run on only one node.</summary>
internal static class SingletonRules
{
    /// <summary>Refuses a service that is also an ordinary hosted service, because that runs on every node.</summary>
    public static void CheckNotHosted(SingletonRegistration registration, IServiceProvider services)
    {
        if (services.GetServices<IHostedService>().Any(s => s.GetType() == registration.Service))
        {
            throw new PaxtorConfigurationException(
                $"{registration.Service.FullName} is registered twice: as the cluster singleton {registration.Key} (AddClusterSingleton<{registration.Service.Name}>) and as an ordinary hosted service "
                    + $"(AddHostedService<{registration.Service.Name}>), which runs on every node. Remove one of the two."
            );
        }
    }

    /// <summary>Refuses a service that this node could never create.</summary>
    public static void CheckServices(SingletonRegistration registration, IServiceProvider services)
    {
        const string Elsewhere =
            "If only other nodes should run it, do not register it on this one, or set Paxtor:TakesWork to false.";
        string[] missing = [.. ConstructorServices.OfSingleton(registration.Service, services)];
        if (missing.Length > 0)
            throw new PaxtorConfigurationException(string.Join(Environment.NewLine, [.. missing, Elsewhere]));
    }

    /// <summary>Refuses two services with the same key, because a key has only one owner.</summary>
    public static void CheckKeyIsFree(SingletonRegistration registration, IServiceCollection services)
    {
        foreach (ServiceDescriptor descriptor in services)
        {
            if (
                !descriptor.IsKeyedService
                && descriptor.ImplementationInstance is SingletonRegistration other
                && other.Cluster == registration.Cluster
                && other.Key == registration.Key
            )
            {
                throw new InvalidOperationException(
                    $"The singletons {other.Service.FullName} and {registration.Service.FullName} have the same key, "
                        + $"{registration.Key}: give each a unique key."
                );
            }
        }
    }

    public static PaxtorConfigurationException NoNode(SingletonRegistration registration) =>
        new(
            registration.Cluster.Length == 0
                ? $"The singleton {registration} has no node: also call builder.AddPaxtor() or services.AddPaxtor()."
                : $"The singleton {registration} has no node: call builder.AddPaxtor(\"{registration.Cluster}\") or "
                    + $"services.AddPaxtor(\"{registration.Cluster}\"), too."
        );
}
