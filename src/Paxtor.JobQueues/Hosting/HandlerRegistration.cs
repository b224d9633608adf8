using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Paxtor.JobQueues;

/// <summary>A queue's handler in the application's services.</summary>
/// <param name="Type">The type that the application has named.</param>
/// <param name="Contract">The queue's <see cref="IJobHandler{TJob}"/>.</param>
/// <param name="UsesInterface">Whether the type is that interface, or takes it in a constructor.</param>
/// <param name="Forwarder">The <see cref="HandlerForwarder"/>, if this queue has registered one.</param>
internal sealed record HandlerRegistration(Type Type, Type Contract, bool UsesInterface, ServiceDescriptor? Forwarder)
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
        bool isRegistered = services.Find(contract, key: null).Length > 0;

        if (!typeof(THandler).IsAbstract)
            services.TryAddScoped<THandler>();
        services.TryAddScoped<HandlerForwarder.Trace>();
        ServiceDescriptor? forwarder = null;
        if (!usesInterface && !isRegistered)
        {
            forwarder = ServiceDescriptor.Scoped<IJobHandler<TJob>, HandlerForwarder<TJob, THandler>>();
            services.Add(forwarder);
        }

        return new HandlerRegistration(typeof(THandler), contract, usesInterface, forwarder);
    }
}
