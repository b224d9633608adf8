using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Paxtor.JobQueues;

/// <summary>A queue's handler in the application's services.</summary>
/// <param name="Type">The type that the application has named.</param>
/// <param name="UsesInterface">Whether that is <see cref="IJobHandler{TJob}"/>, or takes it in a constructor.</param>
internal sealed record HandlerRegistration(Type Type, bool UsesInterface)
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    public static HandlerRegistration Add<TJob, [DynamicallyAccessedMembers(Constructors)] THandler>(
        IServiceCollection services
    )
        where THandler : class, IJobHandler<TJob>
    {
        Type contract = typeof(IJobHandler<TJob>);
        bool usesInterface = typeof(THandler)
            .GetConstructors()
            .SelectMany(static constructor => constructor.GetParameters())
            .Select(static parameter => parameter.ParameterType)
            .Append(typeof(THandler))
            .Any(type => type == contract || type.GenericTypeArguments.Contains(contract));
        bool isRegistered = services.Any(service =>
            !service.IsKeyedService && (service.ServiceType == contract || service.ServiceType == typeof(IJobHandler<>))
        );

        if (!typeof(THandler).IsAbstract)
            services.TryAddScoped<THandler>();
        services.TryAddScoped<HandlerForwarder.Trace>();
        if (!usesInterface && !isRegistered)
            services.AddScoped<IJobHandler<TJob>, HandlerForwarder<TJob, THandler>>();
        return new HandlerRegistration(typeof(THandler), usesInterface);
    }

    /// <exception cref="PaxtorConfigurationException">The handler is an interface that nothing implements.</exception>
    public HandlerResolver<TJob> CreateResolver<TJob>(IServiceProvider services, JobQueue queue)
    {
        if (Type.IsAbstract && services.GetService<IServiceProviderIsService>()?.IsService(Type) == false)
            throw new PaxtorConfigurationException(
                $"The queue '{queue.Name}' has an interface or abstract class as its handler, but no service is "
                    + "registered under that type. Register one, or pass the handler's class to AddJobQueue."
            );
        IEnumerable<Type?> all = services.GetServices<QueueRegistration>().Select(static other => other.Handler?.Type);
        return new HandlerResolver<TJob>(queue, this, [.. all.OfType<Type>()]);
    }
}
