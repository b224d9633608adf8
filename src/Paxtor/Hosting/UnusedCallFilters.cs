using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.Processes;

namespace Paxtor.Hosting;

/// <summary>
/// Finds the call filters that are registered, but that neither a node nor another filter would call. Such a filter may
/// be the application's authorization.
/// </summary>
internal static class UnusedCallFilters
{
    private static readonly Type[] Roles = [typeof(IIncomingCallFilter), typeof(IOutgoingCallFilter)];

    /// <summary>Returns an error for each. The clusters are the names that were given to <c>AddPaxtor</c>.</summary>
    public static IEnumerable<string> Explain(
        IServiceCollection registered,
        IServiceProvider services,
        string[] clusters
    )
    {
        ServiceDescriptor[] filters = [.. registered.Where(static service => IsFilter(TypeOf(service)))];
        ServiceDescriptor[] doubtful = Array.FindAll(filters, filter => !IsTakenByNode(filter, clusters));
        if (doubtful.Length == 0)
            yield break;

        // The instances tell what a factory returns, and include those that only a third-party container knows.
        Type[] running =
        [
            .. clusters
                .SelectMany(c => CallFilters.Find<IIncomingCallFilter>(services, c))
                .Select(static f => f.GetType()),
            .. clusters
                .SelectMany(c => CallFilters.Find<IOutgoingCallFilter>(services, c))
                .Select(static f => f.GetType()),
        ];
        Type[] callers = [.. running, .. filters.Select(TypeOf)];
        foreach (ServiceDescriptor filter in doubtful)
        {
            Type type = TypeOf(filter);
            if (callers.Where(caller => caller != type).SelectMany(TypesTakenBy).Any(taken => LeadsTo(taken, filter)))
                continue;
            if (Roles.Contains(filter.ServiceType))
                yield return ExplainKey(filter);
            else if (!Array.Exists(running, other => Is(other, type)))
                yield return ExplainServiceType(type);
        }
    }

    private static bool IsTakenByNode(ServiceDescriptor filter, string[] clusters) =>
        Roles.Contains(filter.ServiceType)
        && (!filter.IsKeyedService || (filter.ServiceKey is string { Length: > 0 } key && clusters.Contains(key)));

    private static bool LeadsTo(Type taken, ServiceDescriptor filter) =>
        taken == filter.ServiceType || (IsFilter(taken) && (Is(TypeOf(filter), taken) || Is(taken, TypeOf(filter))));

    private static bool IsFilter(Type type) => Array.Exists(Roles, type.IsAssignableTo);

    private static bool Is(Type type, Type other) =>
        type.IsAssignableTo(other) || (type.IsGenericType && type.GetGenericTypeDefinition() == other);

    /// <summary>Returns the class of a service or, if a factory creates it, its service type.</summary>
    private static Type TypeOf(ServiceDescriptor service) =>
        (
            service.IsKeyedService
                ? service.KeyedImplementationType ?? service.KeyedImplementationInstance?.GetType()
                : service.ImplementationType ?? service.ImplementationInstance?.GetType()
        ) ?? service.ServiceType;

    /// <summary>
    /// Returns the types that a filter can call: its parameters, their type arguments as in <c>Lazy&lt;Inner&gt;</c>,
    /// and its own as in <c>Scoped&lt;Inner&gt;</c>.
    /// </summary>
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2070",
        Justification = "The container keeps the constructors that it calls."
    )]
    private static IEnumerable<Type> TypesTakenBy(Type filter) =>
        filter
            .GetConstructors()
            .SelectMany(static constructor => constructor.GetParameters())
            .Select(static parameter => parameter.ParameterType.GetElementType() ?? parameter.ParameterType)
            .SelectMany(static type => type.GenericTypeArguments.Append(type))
            .Concat(filter.GenericTypeArguments);

    private static string ExplainKey(ServiceDescriptor filter) =>
        $"No node runs the {filter.ServiceType.Name} with the key '{filter.ServiceKey}'. Use the name that was passed "
        + "to AddPaxtor as the key, or register it without a key for all clusters.";

    private static string ExplainServiceType(Type type)
    {
        string role = Array.Find(Roles, type.IsAssignableTo)!.Name;
        string name = KeyMismatch.Show(type);
        return $"No node runs the call filter {name}. Register it as {role}: AddSingleton<{role}, {name}>(). If "
            + $"another filter calls it, let that filter's constructor take it, or do not implement {role}.";
    }
}
