using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.EntityFrameworkCore;

/// <summary>A scope's services, which remember what they have returned, and so what the container disposes.</summary>
internal sealed class ObservedServices(IServiceProvider scope) : IKeyedServiceProvider
{
    private readonly List<object?> returned = [];

    public object? GetService(Type serviceType) => Remember(scope.GetService(serviceType));

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        Remember(scope.GetKeyedService(serviceType, serviceKey));

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        Remember(scope.GetRequiredKeyedService(serviceType, serviceKey));

    public bool HasReturned(object service)
    {
        lock (returned)
            return returned.Exists(one => ReferenceEquals(one, service));
    }

    private T Remember<T>(T service)
    {
        lock (returned)
            returned.Add(service);
        return service;
    }
}
