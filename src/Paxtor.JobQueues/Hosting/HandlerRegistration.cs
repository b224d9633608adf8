using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Paxtor.JobQueues;

/// <summary>A queue's handler, which is also registered as <see cref="IJobHandler{TJob}"/> to be decorated.</summary>
/// <remarks>
/// Attempts resolve that interface only if it leads to this handler. A registration that the application has made may
/// just as well be another handler, so it gets a warning instead.
/// </remarks>
/// <param name="registrations">The application's services, which may change until the host is built.</param>
/// <param name="contract">The closed <see cref="IJobHandler{TJob}"/>.</param>
/// <param name="type">The handler.</param>
internal sealed class HandlerRegistration(IServiceCollection registrations, Type contract, Type type)
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    private bool hasAddedContract;

    public Type Type => type;

    private Type Contract => contract;

    public static HandlerRegistration Add<TJob, [DynamicallyAccessedMembers(Constructors)] THandler>(
        IServiceCollection services
    )
        where THandler : class, IJobHandler<TJob>
    {
        HandlerRegistration handler = new(services, typeof(IJobHandler<TJob>), typeof(THandler));
        if (!typeof(THandler).IsAbstract)
            services.TryAddScoped<THandler>();
        handler.hasAddedContract = handler.Type != handler.Contract && handler.FindContracts().Length == 0;
        if (handler.hasAddedContract)
            services.AddScoped<IJobHandler<TJob>, Forwarder<TJob, THandler>>();
        return handler;
    }

    /// <summary>Returns the type that attempts resolve, and warns if that may skip a decorator.</summary>
    /// <exception cref="PaxtorConfigurationException">The handler is an interface that nothing implements.</exception>
    public Type ChooseService(IServiceProvider services, JobQueue queue)
    {
        string jobType = contract.GenericTypeArguments[0].Name;
        if (type.IsAbstract && services.GetService<IServiceProviderIsService>()?.IsService(type) == false)
            throw new PaxtorConfigurationException(
                $"The queue '{queue.Name}' has an interface or abstract class as its handler of {jobType}, but no "
                    + "service is registered under it. Register one, or pass the handler's class to AddJobQueue."
            );
        if (type == contract)
            return type;

        HandlerRegistration[] siblings =
        [
            .. services
                .GetServices<QueueRegistration>()
                .Select(static other => other.Handler)
                .OfType<HandlerRegistration>()
                .Where(other => other.Contract == contract),
        ];
        ServiceDescriptor[] found = FindContracts();

        // A library that decorates a service replaces its registration, so the count stays the same.
        bool isOwn = found.Length == 1 && Array.Exists(siblings, static other => other.hasAddedContract);
        if (isOwn && Array.TrueForAll(siblings, other => other.Type == type))
            return contract;
        if (!Array.TrueForAll(found, service => IsUndecorated(service, siblings)))
            QueueLog.DecoratorSkipped(queue.Queues.Log, queue.Name, type.Name, jobType);
        return type;
    }

    private static bool IsUndecorated(ServiceDescriptor service, HandlerRegistration[] handlers)
    {
        Type? implementation = service.ImplementationType ?? service.ImplementationInstance?.GetType();
        return implementation?.DeclaringType == typeof(HandlerRegistration)
            || Array.Exists(handlers, handler => handler.Type == implementation);
    }

    private ServiceDescriptor[] FindContracts() =>
        [
            .. registrations.Where(service =>
                !service.IsKeyedService
                && (service.ServiceType == contract || service.ServiceType == typeof(IJobHandler<>))
            ),
        ];

    /// <summary>A factory that returned the handler itself would make each scope dispose it, even a singleton.</summary>
    [SuppressMessage("Performance", "CA1812", Justification = "The container creates it.")]
    private sealed class Forwarder<TJob, THandler>(THandler handler) : IJobHandler<TJob>
        where THandler : class, IJobHandler<TJob>
    {
        public Task RunAsync(TJob job, JobAttempt attempt, CancellationToken cancellationToken) =>
            handler.RunAsync(job, attempt, cancellationToken);
    }
}
