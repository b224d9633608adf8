using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Paxtor.JobQueues;

/// <summary>Finds the filters or handlers that a service leads to, through constructors and factories.</summary>
/// <remarks>
/// It reads constructors without calling them. A factory tells nothing until it runs, so it is called with this object
/// as its provider, which notes what it requests.
/// </remarks>
/// <param name="registered">The application's registrations.</param>
/// <param name="scope">Builds what a factory requests.</param>
/// <param name="contracts">The interfaces of the services to follow.</param>
/// <param name="log">The log.</param>
internal sealed class ServiceWalk(IServiceCollection registered, IServiceProvider scope, Type[] contracts, ILogger log)
    : IKeyedServiceProvider
{
    private readonly HashSet<ServiceDescriptor> reached = [];
    private readonly HashSet<Type> classes = [];

    /// <summary>Whether a factory has thrown, so that the walk may have missed what it builds.</summary>
    public bool IsIncomplete { get; private set; }

    /// <summary>Follows a request for a service, or for all services in a list.</summary>
    public void Follow(Type type, object? key = null)
    {
        if (IsFollowed(type))
        {
            if (registered.Find(type, key) is [.., ServiceDescriptor last])
                Visit(last);
            // The constructor of an open generic wrapper does not show what it wraps.
            foreach (Type wrapped in type.GenericTypeArguments)
                Follow(wrapped);
        }
        else if (type.GenericTypeArguments is [Type element] && IsFollowed(element))
        {
            Array.ForEach(registered.Find(element, key), Visit);
        }
    }

    /// <summary>Whether the walk has come to a registration, or to the same class through another one.</summary>
    public bool HasReached(ServiceDescriptor service)
    {
        Type type = service.KnownType();
        // All classes implement a contract, so it identifies none.
        return reached.Contains(service)
            || (!contracts.Contains(type) && classes.Any(one => one.IsAssignableTo(type) || one.IsOrCloses(type)));
    }

    object? IServiceProvider.GetService(Type serviceType)
    {
        Follow(serviceType);
        return scope.GetService(serviceType);
    }

    object? IKeyedServiceProvider.GetKeyedService(Type serviceType, object? serviceKey)
    {
        Follow(serviceType, serviceKey);
        return scope.GetKeyedService(serviceType, serviceKey);
    }

    object IKeyedServiceProvider.GetRequiredKeyedService(Type serviceType, object? serviceKey)
    {
        Follow(serviceType, serviceKey);
        return scope.GetRequiredKeyedService(serviceType, serviceKey);
    }

    private bool IsFollowed(Type type) => Array.Exists(contracts, type.IsAssignableTo);

    private void Visit(ServiceDescriptor service)
    {
        if (!reached.Add(service))
            return;
        classes.Add(service.KnownType());
        CallFactory(service);
        foreach (ParameterInfo parameter in service.Parameters())
        {
            FromKeyedServicesAttribute? keyed = parameter.GetCustomAttribute<FromKeyedServicesAttribute>();
            bool inheritsKey = keyed?.LookupMode == ServiceKeyLookupMode.InheritKey;
            Follow(parameter.ParameterType, inheritsKey ? service.ServiceKey : keyed?.Key);
        }
    }

    private void CallFactory(ServiceDescriptor service)
    {
        try
        {
            object? built = service.IsKeyedService
                ? service.KeyedImplementationFactory?.Invoke(this, service.ServiceKey)
                : service.ImplementationFactory?.Invoke(this);
            if (built is not null)
                classes.Add(built.GetType());
        }
#pragma warning disable CA1031 // It may need a job's tenant. What it has requested so far still counts.
        catch (Exception e)
#pragma warning restore CA1031
        {
            IsIncomplete = true;
            QueueLog.NotBuiltAtStart(log, e, service.ServiceType.Name);
        }
    }
}
