using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Paxtor.State;

namespace Paxtor.Processes;

/// <summary>
/// Makes the objects of a process class. Constructor parameters are start arguments, parts of the process, or services
/// of the application. A process that needs services has its own scope.
/// </summary>
internal sealed class ProcessFactory
{
    private readonly ConstructorInvoker invoker;
    private readonly Source[] sources;
    private readonly ParameterInfo[] parameters;
    private readonly string name;

    public ProcessFactory(ProcessClassInfo info)
    {
        name = info.ToString();
        invoker = ConstructorInvoker.Create(info.Constructor);
        parameters = info.Constructor.GetParameters();
        sources = new Source[parameters.Length];
        int argument = 0;
        for (int i = 0; i < parameters.Length; i++)
            sources[i] = new Source(
                parameters[i],
                parameters[i].IsDefined(typeof(StartArgumentAttribute), inherit: false) ? argument++ : -1
            );
    }

    /// <summary>Whether Paxtor itself supplies a parameter, so that it needs no service of the application.</summary>
    /// <param name="parameter">A parameter of the constructor.</param>
    /// <param name="hasServices">Whether the node has services. Without them, Paxtor also supplies loggers.</param>
    /// <param name="names">The type that <see cref="IClusterNames.FindService"/> supplies.</param>
    public static bool Supplies(ParameterInfo parameter, bool hasServices, Type names)
    {
        if (parameter.IsDefined(typeof(StartArgumentAttribute), inherit: false))
            return true;
        Type type = parameter.ParameterType;
        bool isLogger =
            type == typeof(ILoggerFactory)
            || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ILogger<>));
        return ConstructorServices.KeyOf(parameter) is null
            && (
                IsPartOfActor(type)
                || type == typeof(ILocks)
                || type == typeof(IProcesses)
                || type == names
                || ConstructorServices.IsState(type)
                || (isLogger && !hasServices)
            );
    }

    public static bool IsPartOfActor(Type type) => type == typeof(ProcessContext) || type == typeof(NameTenure);

    /// <summary>Makes the object of a process.</summary>
    /// <param name="cell">The process.</param>
    /// <param name="arguments">The start arguments, one for each parameter.</param>
    /// <exception cref="Exception">The exception that the constructor threw.</exception>
    public object Create(ProcessCell cell, IReadOnlyList<object?> arguments)
    {
        object?[] values = new object?[sources.Length];
        for (int i = 0; i < values.Length; i++)
            values[i] = ValueOf(sources[i], parameters[i], cell, arguments);
        return invoker.Invoke(values.AsSpan());
    }

    private object? ValueOf(Source source, ParameterInfo parameter, ProcessCell cell, IReadOnlyList<object?> arguments)
    {
        if (source.Argument >= 0)
            return arguments[source.Argument];
        Type type = parameter.ParameterType;
        if (source.Key is null)
        {
            if (type == typeof(ProcessContext))
                return cell;
            if (type == typeof(ILocks))
                return cell.Locks;
            if (type == typeof(IProcesses))
                return cell.Processes;
            if (cell.Runtime.ClusterNames?.FindService(type) is { } names)
                return names;
            if (source.State is { } state)
                return cell.ClusterName?.State is { } owner
                    ? MakeState(state, owner, cell)
                    : Missing(
                        parameter,
                        "only virtual actors have durable state, and this actor was started without a key: "
                            + "call it through INames.Get"
                    );
            if (type == typeof(NameTenure))
                return cell.ClusterName is { } tenure
                    ? new NameTenure(tenure)
                    : Missing(
                        parameter,
                        "the actor was not started as a virtual actor (INames): if this is intended, give the "
                            + "parameter the default value null"
                    );
        }

        if (cell.Runtime.Services is null)
            return source.Key is null && cell.Runtime.FindLogger(type) is { } logger
                ? logger
                : NoService(parameter, hasServices: false);
        IServiceProvider services = cell.Resources.OpenScope();
        object? found = source.Key is null
            ? services.GetService(type)
            : ((IKeyedServiceProvider)services).GetKeyedService(type, source.Key);
        return found ?? NoService(parameter, hasServices: true);
    }

    private static object? NoService(ParameterInfo parameter, bool hasServices) =>
        parameter.HasDefaultValue
            ? parameter.DefaultValue
            : throw new InvalidOperationException(ConstructorServices.ForActor(parameter, hasServices));

    /// <exception cref="ContractException">The stored state cannot be read.</exception>
    private object MakeState(StateReader state, IStateOwner owner, ProcessCell cell)
    {
        try
        {
            return state.Open(owner, cell.Runtime.States);
        }
#pragma warning disable CA1031 // The application's serializer may throw any exception.
        catch (Exception e)
#pragma warning restore CA1031
        {
            throw new ContractException(
                $"The stored state of {cell.ClusterName!.Key} (version {owner.Version}) cannot be read by "
                    + $"{name}: {e.Message} The stored state is unchanged. Make the type compatible again. If it "
                    + "changed on purpose, migrate from the old type with [StateFrom]; to drop a property, "
                    + "declare it with [JsonIgnore].",
                e
            );
        }
    }

    private object? Missing(ParameterInfo parameter, string why) =>
        parameter.HasDefaultValue
            ? parameter.DefaultValue
            : throw new InvalidOperationException(
                $"The constructor parameter '{parameter.Name}' of {name} cannot be resolved: {why}."
            );

    private readonly struct Source(ParameterInfo parameter, int argument)
    {
        public readonly int Argument = argument;
        public readonly object? Key = ConstructorServices.KeyOf(parameter);

        /// <summary>Makes the <see cref="DurableState{T}"/>, if the parameter is one.</summary>
        public readonly StateReader? State = ConstructorServices.IsState(parameter.ParameterType)
            ? StateReader.For(parameter.ParameterType.GenericTypeArguments[0])
            : null;
    }
}
