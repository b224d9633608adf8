using Microsoft.Extensions.DependencyInjection;
using Paxtor.Processes;

namespace Paxtor.JobQueues;

/// <summary>Refuses a handler that needs a missing service, since its node would fail all of its jobs.</summary>
internal static class HandlerServices
{
    /// <exception cref="PaxtorConfigurationException">A handler of one of the queues cannot be created.</exception>
    public static void Check(QueueRegistration[] running, IServiceCollection registered, IServiceProvider services)
    {
        const string Elsewhere =
            "A node that only enqueues needs AddJobQueue without the handler, or Paxtor:TakesWork set to false.";
        string[] missing = [.. running.Select(static queue => queue.Handler!.Type).Distinct().SelectMany(FindMissing)];
        if (missing.Length > 0)
            throw new PaxtorConfigurationException(string.Join(Environment.NewLine, [.. missing, Elsewhere]));

        string[] FindMissing(Type handler)
        {
            // A factory passes what it likes.
            ServiceDescriptor? used = registered.LastOrDefault(s => !s.IsKeyedService && s.ServiceType == handler);
            if (used?.ImplementationType is null)
                return [];
            string[] found = [.. ConstructorServices.OfHandler(used.ImplementationType, services)];
            return found is [] || CanCreate(handler, services) ? [] : found;
        }
    }

    /// <summary>A third-party container may have a registration of its own, which passes the arguments.</summary>
    private static bool CanCreate(Type handler, IServiceProvider services)
    {
        object? created = null;
        try
        {
            using IServiceScope scope = services.CreateScope();
            created = scope.ServiceProvider.GetService(handler);
            return created is not null;
        }
#pragma warning disable CA1031 // Each container has its own exception, and the caller reports the cause.
        catch (Exception)
#pragma warning restore CA1031
        {
            // A handler that can only be disposed asynchronously fails after its creation.
            return created is not null;
        }
    }
}
