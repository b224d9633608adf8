using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Paxtor.Pool.Members;

/// <summary>
/// Provides the parts of the pool on a node to the constructors of its processes. The same in every scope.
/// </summary>
internal sealed class PoolServices : IKeyedServiceProvider, IServiceScopeFactory, IServiceScope
{
    private readonly ConcurrentDictionary<Type, object> services = new();

    public PoolServices(ILoggerFactory loggers)
    {
        Add<IServiceScopeFactory>(this);
        Add<IServiceProvider>(this);
        Add(loggers);
    }

    IServiceProvider IServiceScope.ServiceProvider => this;

    /// <summary>Adds a part. Call it before the first process starts that needs the part.</summary>
    public void Add<T>(T service)
        where T : class
    {
        if (!services.TryAdd(typeof(T), service))
            throw new InvalidOperationException($"{typeof(T).Name} is already registered.");
    }

    public object? GetService(Type serviceType) => services.GetValueOrDefault(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) => null;

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        throw new InvalidOperationException($"No keyed service of type {serviceType.Name} is registered.");

    public IServiceScope CreateScope() => this;

    public void Dispose()
    {
        // Scopes own nothing. The node disposes of each part.
    }
}
