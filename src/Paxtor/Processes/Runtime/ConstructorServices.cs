using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Paxtor.Processes;

/// <summary>
/// Finds the constructor parameters of actors, singletons and job handlers that cannot be injected, without creating
/// any service. It reports only what is certain to fail.
/// </summary>
internal static class ConstructorServices
{
    public const string OneState = "A class has one DurableState: put the values of both into one state class.";

    /// <summary>Returns one message for each parameter of an actor class that cannot be injected.</summary>
    /// <param name="info">The class.</param>
    /// <param name="services">The application's services; null for a node without them.</param>
    /// <param name="names">The type that <see cref="IClusterNames.FindService"/> supplies.</param>
    public static IEnumerable<string> OfActor(ProcessClassInfo info, IServiceProvider? services, Type names) =>
        info
            .Constructor.GetParameters()
            .Where(p => !ProcessFactory.Supplies(p, services is not null, names) && IsMissing(p, services))
            .Select(p => ForActor(p, services is not null));

    /// <summary>
    /// Returns one message for each parameter of a singleton that cannot be injected. Like
    /// <see cref="ActivatorUtilities"/>, it uses the marked constructor, or else any whose parameters all can be.
    /// </summary>
    public static IEnumerable<string> OfSingleton(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type type,
        IServiceProvider services
    )
    {
        ConstructorInfo[] all = type.GetConstructors();
        if (all.Length == 0)
            return [$"The singleton {WireTypeNames.Of(type)} has no public constructor. Add one."];
        ConstructorInfo[] marked = Marked(all);
        return (marked.Length > 0 ? marked : all)
            .Select(c => Array.FindAll(c.GetParameters(), p => !IsFirstState(c, p) && IsMissing(p, services)))
            .MinBy(static missing => missing.Length)!
            .Select(static p => $"{Subject("singleton", p)} is not a registered service. {SingletonRemedy(p)}");
    }

    /// <summary>Returns one message for each parameter of a job handler that the container cannot inject.</summary>
    public static IEnumerable<string> OfHandler(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type type,
        IServiceProvider services
    )
    {
        ParameterInfo[]? missing = type.GetConstructors()
            .Select(c => Array.FindAll(c.GetParameters(), p => IsMissing(p, services)))
            .MinBy(static parameters => parameters.Length);
        return missing?.Select(static p => $"{Subject("job handler", p)} is not a registered service. {Register(p)}")
            ?? [];
    }

    /// <summary>Says that a parameter of an actor class is not a service, and what to do.</summary>
    public static string ForActor(ParameterInfo parameter, bool hasServices)
    {
        string cause = hasServices
            ? "is not a registered service."
            : "cannot be injected, because the node was started without services (PaxtorNode.StartAsync).";
        return $"{Subject("actor class", parameter)} {cause} {ActorRemedy(parameter, hasServices)}";
    }

    public static ConstructorInfo[] Marked(ConstructorInfo[] all) =>
        Array.FindAll(all, static c => c.IsDefined(typeof(ActivatorUtilitiesConstructorAttribute), inherit: false));

    public static bool IsState(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(DurableState<>);

    /// <summary>Returns the key in <see cref="FromKeyedServicesAttribute"/>, or null.</summary>
    public static object? KeyOf(ParameterInfo parameter) =>
        parameter.GetCustomAttribute<FromKeyedServicesAttribute>(inherit: false)?.Key;

    private static bool IsFirstState(ConstructorInfo constructor, ParameterInfo parameter) =>
        Array.FindIndex(constructor.GetParameters(), static p => IsState(p.ParameterType)) == parameter.Position;

    private static bool IsMissing(ParameterInfo parameter, IServiceProvider? services)
    {
        if (parameter.HasDefaultValue)
            return false;
        if (services is null)
            return true;
        (Type type, object? key) = (parameter.ParameterType, KeyOf(parameter));
        // Null for a container that cannot tell. Resolving instead would run constructors before the node exists.
        bool? isRegistered = key is null
            ? services.GetService<IServiceProviderIsService>()?.IsService(type)
            : services.GetService<IServiceProviderIsKeyedService>()?.IsKeyedService(type, key);
        return isRegistered == false && !IsResolvedAnyway(type, key, services);
    }

    /// <summary>Some containers resolve more than they admit to, such as classes that were never registered.</summary>
    private static bool IsResolvedAnyway(Type type, object? key, IServiceProvider services)
    {
        try
        {
            using IServiceScope scope = services.CreateScope();
            return key is null
                ? scope.ServiceProvider.GetService(type) is not null
                : (scope.ServiceProvider as IKeyedServiceProvider)?.GetKeyedService(type, key) is not null;
        }
#pragma warning disable CA1031 // The container knows the type. If it fails later too, the activation reports why.
        catch (Exception)
#pragma warning restore CA1031
        {
            return true;
        }
    }

    private static string Subject(string kind, ParameterInfo parameter) =>
        $"The constructor parameter '{parameter.Name}' of the {kind} "
        + $"{WireTypeNames.Of(parameter.Member.DeclaringType!)} "
        + $"has the type {WireTypeNames.Of(parameter.ParameterType)}, which"
        + (KeyOf(parameter) is { } key ? $", with the key '{key}'," : "");

    private static string ActorRemedy(ParameterInfo parameter, bool hasServices)
    {
        Type type = parameter.ParameterType;
        if (KeyOf(parameter) is null && (type.IsValueType || KeyDecoder.IsKeyType(type)))
            return "Mark it with [StartArgument] if it is the actor's key or another start argument.";
        if (type == typeof(TimeProvider))
            return "Use ProcessContext.Time.";
        if (hasServices || type == typeof(ILogger))
            return $"{Register(parameter)} If it is a start argument, mark it with [StartArgument].";
        return "Mark it with [StartArgument] if it is one. Otherwise run the node in a host (builder.AddPaxtor()), and "
            + "register the service there.";
    }

    private static string SingletonRemedy(ParameterInfo parameter) =>
        IsState(parameter.ParameterType) ? OneState
        : ProcessFactory.IsPartOfActor(parameter.ParameterType) ? "Only actors have it. Use SingletonTenure."
        : Register(parameter);

    private static string Register(ParameterInfo parameter)
    {
        if (parameter.ParameterType == typeof(ILogger))
            return $"Use ILogger<{KeyMismatch.Show(parameter.Member.DeclaringType!)}>.";
        string type = KeyMismatch.Show(parameter.ParameterType);
        string call = KeyOf(parameter) is null ? $"AddSingleton<{type}>(…)" : $"AddKeyedSingleton<{type}>(key, …)";
        return $"Register it, for example with services.{call}, or give the parameter a default value.";
    }
}
