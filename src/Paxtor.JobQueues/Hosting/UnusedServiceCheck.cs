using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Paxtor.Serialization;

namespace Paxtor.JobQueues;

/// <summary>Refuses the filters and decorators that are registered where no queue looks for them.</summary>
/// <param name="registered">The application's registrations.</param>
/// <param name="scope">A scope for the application's factories.</param>
/// <param name="log">The log.</param>
internal sealed class UnusedServiceCheck(IServiceCollection registered, IServiceProvider scope, ILogger log)
{
    /// <exception cref="PaxtorConfigurationException">No queue would run a filter.</exception>
    public void CheckFilters()
    {
        Type contract = typeof(IQueuedJobFilter);
        ServiceDescriptor[] others =
        [
            .. registered
                .Where(service => service.KnownType().IsAssignableTo(contract))
                .Except(registered.Find(contract, key: null)),
        ];
        if (others.Length == 0)
            return;

        ServiceWalk walk = new(registered, scope, [contract], log);
        walk.Follow(typeof(IEnumerable<IQueuedJobFilter>));
        ServiceDescriptor? unused = Array.Find(others, service => !walk.HasReached(service));
        if (unused is null)
            return;
        string name = unused.KnownType().IsAbstract ? "TFilter" : Difference.NameOf(unused.KnownType());
        throw new PaxtorConfigurationException(
            $"No queue would run the job filter {Describe(unused)}. Register it without a key, as in "
                + $"services.AddScoped<IQueuedJobFilter, {name}>(), which applies it to the queues of all clusters. "
                + "If another filter calls it, take it in that filter's constructor."
        );
    }

    /// <param name="queues">The queues that have handlers.</param>
    /// <exception cref="PaxtorConfigurationException">No queue would run a decorator.</exception>
    public void CheckDecorators(QueueRegistration[] queues)
    {
        Type[] contracts = [.. queues.Select(static queue => queue.Handler!.Contract)];
        ServiceDescriptor[] decorators =
        [
            .. registered.Where(service =>
                IsDecorator(service, contracts) || Array.Exists(queues, queue => IsKeyedFor(queue, service))
            ),
        ];
        if (decorators.Length == 0)
            return;

        ServiceWalk walk = new(registered, scope, contracts, log);
        foreach (QueueRegistration queue in queues)
        {
            walk.Follow(queue.Handler!.Type);
            walk.Follow(queue.Handler.Contract); // HandlerResolver either uses what that leads to, or refuses it.
        }

        // Unlike a filter, a handler may well need a tenant, and the factory of its decorator then throws.
        ServiceDescriptor? unused = Array.Find(decorators, service => !walk.HasReached(service));
        if (unused is not null && !walk.IsIncomplete)
            throw new PaxtorConfigurationException(
                $"No queue would run the decorator {Describe(unused)}. Let it wrap the last registration of "
                    + "IJobHandler<TJob> without a key, as Scrutor's Decorate does, or remove it. To run code around "
                    + "the jobs of all types, write an IQueuedJobFilter."
            );
    }

    /// <summary>Whether its class takes and implements the interface of a queue, or the open generic one.</summary>
    private static bool IsDecorator(ServiceDescriptor service, Type[] contracts)
    {
        Type type = service.KnownType();
        if (!type.IsGenericTypeDefinition && !Array.Exists(contracts, type.IsAssignableTo))
            return false;
        return service
            .Parameters()
            .Select(static parameter => parameter.ParameterType)
            .Any(inner => IsHandler(inner) && type.IsAssignableTo(inner));

        bool IsHandler(Type inner) =>
            inner.ContainsGenericParameters ? inner.IsOrCloses(typeof(IJobHandler<>)) : contracts.Contains(inner);
    }

    /// <summary>Whether it has the key of the queue's other services, and so seems to belong to the queue.</summary>
    private static bool IsKeyedFor(QueueRegistration queue, ServiceDescriptor service) =>
        service.ServiceType == queue.Handler!.Contract
        && service.ServiceKey is string key
        && (key == queue.Name || key == queue.Cluster);

    private static string Describe(ServiceDescriptor service)
    {
        string key = service.IsKeyedService ? $" with the key '{service.ServiceKey}'" : "";
        string name = Difference.NameOf(service.KnownType());
        return $"{name}, which is registered as {Difference.NameOf(service.ServiceType)}{key}";
    }
}
