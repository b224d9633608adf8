using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.JobQueues;

/// <summary>Reads an application's registrations, with or without keys.</summary>
internal static class ServiceDescriptors
{
    /// <summary>Returns the registrations of a service. The container builds the last one.</summary>
    public static ServiceDescriptor[] Find(this IServiceCollection registered, Type type, object? key) =>
        [
            .. registered
                .Where(service => Equals(service.ServiceKey, key) && type.IsOrCloses(service.ServiceType))
                .OrderBy(static service => !service.ServiceType.IsGenericTypeDefinition),
        ];

    /// <summary>Whether a type is the other one, or is made from that open generic type.</summary>
    public static bool IsOrCloses(this Type type, Type other) =>
        type == other
        || (other.IsGenericTypeDefinition && type.IsGenericType && type.GetGenericTypeDefinition() == other);

    /// <summary>Returns the class of the service. For a factory, only the service's type is known.</summary>
    public static Type KnownType(this ServiceDescriptor service) =>
        service.IsKeyedService
            ? service.KeyedImplementationType ?? service.KeyedImplementationInstance?.GetType() ?? service.ServiceType
            : service.ImplementationType ?? service.ImplementationInstance?.GetType() ?? service.ServiceType;

    /// <summary>Returns the parameters of the class's constructors; none for a factory or an instance.</summary>
    public static IEnumerable<ParameterInfo> Parameters(this ServiceDescriptor service)
    {
        Type? type = service.IsKeyedService ? service.KeyedImplementationType : service.ImplementationType;
        return (type?.GetConstructors() ?? []).SelectMany(static constructor => constructor.GetParameters());
    }
}
