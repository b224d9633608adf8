using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.Foundation;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Describes a process class, whether this node declares it or not. It contains the name between nodes, the
/// constructor, the start parameters and the values of <see cref="ProcessAttribute"/>.
/// </summary>
internal sealed class ProcessClassInfo
{
    private static readonly WeakCache<Type, Lazy<ProcessClassInfo>> Infos = new();

    // Of the thread, because the nesting may pass through the application's serializer.
    [ThreadStatic]
    private static int writeDepth;

    private ProcessClassInfo([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type)
    {
        Type = type;
        ProcessAttribute attribute = type.GetCustomAttribute<ProcessAttribute>(inherit: false)
            ?? new ProcessAttribute();
        Name = attribute.Name is { Length: > 0 } name ? name : WireTypeNames.Of(type);
        ExitOnFault = attribute.ExitOnFault;
        FullyInterleaved = attribute.FullyInterleaved;
        MaxMailbox =
            attribute.MaxMailbox > 0
                ? attribute.MaxMailbox
                : throw new ContractException(
                    $"{this} has a MaxMailbox of {attribute.MaxMailbox}: it must be at least 1."
                );
        if (!type.IsClass || type.IsAbstract || type.ContainsGenericParameters)
            throw new ContractException(
                $"{this} cannot be an actor: use a class that is not abstract, static or an open generic type."
            );
        Constructor = Choose(type);
        StateVersion = attribute.StateVersion;
        StateType = Array.FindAll(Constructor.GetParameters(), static p =>
            ConstructorServices.IsState(p.ParameterType)
        ) switch
        {
            [] => null,
            [var only] => only.ParameterType.GenericTypeArguments[0],
            [var first, var second, ..] => throw new ContractException(
                $"{this} takes two states, '{first.Name}' and '{second.Name}'. {ConstructorServices.OneState}"
            ),
        };
        StartParameters =
        [
            .. Constructor
                .GetParameters()
                .Where(static p => p.IsDefined(typeof(StartArgumentAttribute), inherit: false))
                .Select(static (p, i) => new StartParameter(p, i + 1)),
        ];
        IsLoopDecodable = LoopDecodableTypes.Are(StartParameters.Select(static p => p.Type));
        if (StartParameters.FirstOrDefault(static p => p.Type.IsByRef || p.Type.IsByRefLike) is { } bad)
            throw new ContractException(
                $"{this}: the start argument '{bad.Info.Name}' is passed by reference: pass a value."
            );
    }

    [DynamicallyAccessedMembers(KeptTypes.Actor)]
    public Type Type { get; }

    /// <summary>The name of the class between nodes.</summary>
    public string Name { get; }

    /// <summary>
    /// The constructor: the only public one, or the one marked with
    /// <see cref="ActivatorUtilitiesConstructorAttribute"/>.
    /// </summary>
    public ConstructorInfo Constructor { get; }

    /// <summary>The constructor parameters that are start arguments.</summary>
    public IReadOnlyList<StartParameter> StartParameters { get; }

    /// <summary>Whether the start arguments can be read on the loop; see <see cref="LoopDecodableTypes"/>.</summary>
    public bool IsLoopDecodable { get; }

    /// <summary>The type of its <see cref="DurableState{T}"/>; null for none.</summary>
    public Type? StateType { get; }

    /// <summary>See <see cref="ProcessAttribute.StateVersion"/>.</summary>
    public int StateVersion { get; }

    /// <summary>Whether its named processes have a record that outlives them.</summary>
    public bool HasRecord => StateType is not null || typeof(IReminderHandler).IsAssignableFrom(Type);

    public bool ExitOnFault { get; }

    public bool FullyInterleaved { get; }

    public int MaxMailbox { get; }

    /// <summary>Describes a class. Each class is examined once.</summary>
    /// <exception cref="ContractException">The class cannot be a process.</exception>
    public static ProcessClassInfo Of([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type) =>
        (Infos.Table.TryGetValue(type, out Lazy<ProcessClassInfo>? known) ? known : Add(type)).Value;

    /// <summary>
    /// Returns one value for each of <see cref="StartParameters"/>. Missing arguments get their default values, and
    /// numbers are widened.
    /// </summary>
    /// <exception cref="ContractException">The number or the types of the arguments do not fit.</exception>
    public object?[] Fit(IReadOnlyList<object?> arguments)
    {
        if (arguments.Count > StartParameters.Count)
            throw new ContractException(
                $"{this} takes {Count(StartParameters.Count)}, but {arguments.Count} were given: mark the constructor parameters that are start arguments with [StartArgument]."
            );
        object?[] fitting = new object?[StartParameters.Count];
        for (int i = 0; i < fitting.Length; i++)
        {
            StartParameter parameter = StartParameters[i];
            if (i >= arguments.Count)
                fitting[i] = parameter.IsOptional
                    ? parameter.Default
                    : throw new ContractException(
                        $"{this} takes {Count(StartParameters.Count)}, but {arguments.Count} were given: '{parameter.Info.Name}' is missing."
                    );
            else if (!parameter.TryFit(arguments[i], out fitting[i]))
                throw new ContractException(
                    $"{this}: the start argument '{parameter.Info.Name}' is {(arguments[i] is { } a ? "of type " + WireTypeNames.Of(a.GetType()) : "null")}, but must be {WireTypeNames.Of(parameter.Type)}."
                );
        }

        return fitting;
    }

    /// <summary>Writes start arguments as fields, numbered by position.</summary>
    /// <exception cref="ContractException">The number or the types of the arguments do not fit.</exception>
    /// <exception cref="LimitReachedException">The arguments are nested too deeply.</exception>
    public void WriteArguments(PayloadWriter writer, IReadOnlyList<object?> arguments)
    {
        if (writeDepth >= MessageLimits.SpecDepth || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new LimitReachedException(
                $"The start arguments of {this} are nested in those of {writeDepth} other actors. The limit is "
                    + $"{MessageLimits.SpecDepth} levels, or fewer on a small stack. Check whether a spec contains "
                    + "itself, or let each actor create the specs of its children."
            );
        object?[] fitting = Fit(arguments);
        writeDepth++;
        try
        {
            for (int i = 0; i < fitting.Length; i++)
                StartParameters[i].Codec.Write(ref writer, i + 1, fitting[i]);
        }
        finally
        {
            writeDepth--;
        }
    }

    /// <summary>
    /// Reads what <see cref="WriteArguments"/> wrote, here or in another version of the class. The result fits
    /// <see cref="StartParameters"/>.
    /// </summary>
    /// <exception cref="ContractException">An argument without a default value is missing.</exception>
    public object?[] ReadArguments(PayloadReader reader)
    {
        object?[] values = new object?[StartParameters.Count];
        bool[] came = new bool[values.Length];
        while (reader.Next(out int field))
        {
            if (field > values.Length)
            {
                reader.Skip();
                continue;
            }

            values[field - 1] = StartParameters[field - 1].Codec.Read(ref reader);
            came[field - 1] = true;
        }

        for (int i = 0; i < values.Length; i++)
        {
            if (!came[i])
                values[i] = StartParameters[i].IsOptional
                    ? StartParameters[i].Default
                    : throw new ContractException(
                        $"{this}: the start argument '{StartParameters[i].Info.Name}' is missing, and it has no default value."
                    );
        }

        return values;
    }

    /// <summary>
    /// Makes the start arguments of a process that is called by its class and a key. A single start parameter gets the
    /// key. Several get the parts of a tuple.
    /// </summary>
    /// <exception cref="ContractException">The key does not fit.</exception>
    public object?[] ReadArguments(LockKey key)
    {
        LockKey[] parts = StartParameters.Count > 1 && KeyText.Parts(key.Encoded) is { } several ? several : [key];
        if (parts.Length > StartParameters.Count)
            throw new ContractException(
                $"{this} takes {Count(StartParameters.Count)}, but the key {key} has {parts.Length} parts."
            );
        object?[] values = new object?[StartParameters.Count];
        for (int i = 0; i < values.Length; i++)
        {
            StartParameter parameter = StartParameters[i];
            if (i >= parts.Length)
                values[i] = parameter.IsOptional
                    ? parameter.Default
                    : throw new ContractException(
                        $"{this} takes {Count(values.Length)}, but the key {key} has no part for '{parameter.Info.Name}'."
                    );
            else if (parameter.Read(parts[i], out values[i]) is { } mismatch)
                throw new ContractException(
                    $"{this}: the start argument '{parameter.Info.Name}' is "
                        + (parts[i] == key ? "the key, " : $"part {i + 1} of the key, ")
                        + $"{KeyMismatch.Show(parts[i])}, which is not of type {WireTypeNames.Of(parameter.Type)}: "
                        + $"{mismatch.Explain(parts[i])}. Pass a key of that type, or give the parameter the type "
                        + "LockKey, which accepts every key.",
                    mismatch.Cause
                );
        }

        return values;
    }

    /// <summary>Returns the name of the class.</summary>
    public override string ToString() => WireTypeNames.Of(Type);

    private static Lazy<ProcessClassInfo> Add([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type)
    {
        if (GeneratedTypes.AreNeeded)
            KeptTypes.Load(type);
        return Infos.Table.GetOrAdd(type, new Lazy<ProcessClassInfo>(() => new ProcessClassInfo(type)));
    }

    private static string Count(int count) => count == 1 ? "1 start argument" : $"{count} start arguments";

    private ConstructorInfo Choose([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type)
    {
        ConstructorInfo[] all = type.GetConstructors();
        return all switch
        {
            [var only] => only,
            [] => throw new ContractException($"{this} has no public constructor, so it cannot be started."),
            _ when ConstructorServices.Marked(all) is [var marked] => marked,
            _ => throw new ContractException(
                $"{this} has {all.Length} public constructors: keep only one, or mark one with [ActivatorUtilitiesConstructor]."
            ),
        };
    }
}
