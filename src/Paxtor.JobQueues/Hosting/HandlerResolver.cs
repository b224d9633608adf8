using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Paxtor.Serialization;

namespace Paxtor.JobQueues;

/// <summary>Builds a queue's handler, with the decorators of <see cref="IJobHandler{TJob}"/>. Thread-safe.</summary>
/// <remarks>
/// Only the container knows what that interface leads to, so it is built to find out. It is used if it wraps the
/// <see cref="HandlerForwarder"/> of this handler, and ignored if it is the handler of a queue. Anything else is an
/// error: it may be a decorator, which must not be skipped, or a handler, which must not replace the named one.
/// </remarks>
internal sealed class HandlerResolver
{
    private readonly string queue;
    private readonly HandlerRegistration handler;

    /// <summary>The handlers of all queues of this job type, and the classes that are registered for them.</summary>
    private readonly Type[] allHandlers;

    /// <summary>Whether the registrations allow that the interface leads to this handler.</summary>
    private readonly bool mayLeadToHandler;

    /// <summary>The service to build for an attempt; null until one has found that out.</summary>
    private volatile Type? service;

    /// <exception cref="PaxtorConfigurationException">The handler is an interface that nothing implements.</exception>
    public HandlerResolver(QueueRegistration queue, IServiceCollection registered, IServiceProvider services)
    {
        this.queue = queue.Name;
        handler = queue.Handler!;
        if (
            handler.Type.IsAbstract
            && services.GetService<IServiceProviderIsService>()?.IsService(handler.Type) == false
        )
            throw new PaxtorConfigurationException(
                $"The queue '{queue.Name}' has an interface or abstract class as its handler, but no service is "
                    + "registered under that type. Register one, or pass the handler's class to AddJobQueue."
            );

        HandlerRegistration[] siblings =
        [
            .. services
                .GetServices<QueueRegistration>()
                .Select(static other => other.Handler)
                .OfType<HandlerRegistration>()
                .Where(other => other.Contract == handler.Contract),
        ];
        allHandlers = [.. siblings.SelectMany(other => (Type[])[other.Type, ClassOf(other.Type)])];
        Type registeredClass = ClassOf(handler.Contract);
        bool isOwn = registeredClass == ClassOf(handler.Type);
        bool isOfAnotherQueue = !isOwn && !registeredClass.IsAbstract && allHandlers.Contains(registeredClass);
        service = handler.UsesInterface || isOfAnotherQueue ? handler.Type : null;
        mayLeadToHandler =
            isOwn || Array.Exists(siblings, other => other.Type == handler.Type && MayBeBuilt(other.Forwarder));

        Type ClassOf(Type type) => registered.Find(type, key: null).LastOrDefault()?.KnownType() ?? type;

        // A library for decorators replaces the registration that it wraps.
        bool MayBeBuilt(ServiceDescriptor? forwarder) =>
            forwarder is not null
            && (!registered.Contains(forwarder) || registered.Find(handler.Contract, key: null)[^1] == forwarder);
    }

    /// <summary>Checks the decorators when the host starts, in a new scope.</summary>
    /// <exception cref="PaxtorConfigurationException">The queue would skip what is registered.</exception>
    public void Check(IServiceProvider scope, ILogger log)
    {
        if (service is not null)
            return;
        object? found;
        try
        {
            found = scope.GetService(handler.Contract);
        }
        catch (Exception e)
        {
            if (!mayLeadToHandler)
                throw Skipped(e);
            // It may need a job's tenant, so the first attempt decides.
            QueueLog.NotBuiltAtStart(log, e, handler.Contract.Name);
            return;
        }

        ChooseService(scope, found);
    }

    /// <summary>Builds the handler for an attempt.</summary>
    /// <inheritdoc cref="Check" path="/exception"/>
    public object Resolve(IServiceProvider scope)
    {
        service ??= ChooseService(scope, scope.GetService(handler.Contract));
        return scope.GetRequiredService(service);
    }

    /// <param name="scope">The scope that has built the interface.</param>
    /// <param name="found">What it has built.</param>
    private Type ChooseService(IServiceProvider scope, object? found)
    {
        if (found is null or HandlerForwarder || allHandlers.Contains(found.GetType()))
            return handler.Type;
        bool wrapsHandler = scope.GetRequiredService<HandlerForwarder.Trace>().Handler == handler.Type;
        return wrapsHandler ? handler.Contract : throw Skipped(null);
    }

    private PaxtorConfigurationException Skipped(Exception? error)
    {
        string job = Difference.NameOf(handler.Contract.GenericTypeArguments[0]);
        string message =
            $"The queue '{queue}' calls {Difference.NameOf(handler.Type)} directly, and would skip what is registered "
            + $"as IJobHandler<{job}>, such as a decorator. To run that, add the queue with "
            + $"AddJobQueue<{job}, IJobHandler<{job}>>; otherwise remove that registration. If two queues need "
            + "different handlers, give each a job type of its own.";
        return new PaxtorConfigurationException(message, error);
    }
}
