using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Wire;
using Paxtor.Serialization;
using Paxtor.State;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// The process classes that a node declares, with their contracts. They are checked when this object is made, so that
/// errors are found before the first call. Other nodes can only start and call these classes.
/// </summary>
internal sealed class ProcessDeclarations
{
    private readonly FrozenDictionary<Type, ProcessDeclaration> byType;
    private readonly FrozenDictionary<string, ProcessDeclaration> byName;
    private readonly FrozenDictionary<ulong, ContractMethod> methods;
    private readonly ConcurrentDictionary<Type, ContractDefinition> called = new();
    private readonly ConcurrentDictionary<Type, (string Class, NameOptions Names)> byKey = new();
    private readonly FrozenDictionary<Type, string> clients;
    private readonly bool? verifies;

    /// <summary>Checks classes and their contracts.</summary>
    /// <param name="options">The classes, and the serializer for types that Paxtor does not write itself.</param>
    /// <exception cref="ContractException">A class or contract cannot be used, or two have the same name.</exception>
    public ProcessDeclarations(ProcessOptions options)
    {
        ScheduleJsonConverter.Register();
        clients = options.Clients.ToFrozenDictionary();
        MaxWaitingBytes = options.MaxWaitingBytes;
        CallOptions = new CallOptions { Timeout = options.CallTimeout, Source = TimeoutSource.Node };
        (PlainSerializer, verifies) = (options.Serializer, options.VerifyRoundTrips);
        Serializer = new DeclaringSerializer(PlainSerializer, verifies, this);
        List<ProcessDeclaration> declared = [.. options.Classes.Select(c => Declare(c.Value.Type, c.Value.Names))];
        byType = declared.ToFrozenDictionary(static d => d.Type);
        byName = DuplicateNames.Refuse(
            declared,
            static d => d.Name,
            static d => WireTypeNames.Of(d.Type),
            "classes",
            "[Process(\"…\")]"
        );
        ContractDefinition[] contracts = [.. declared.SelectMany(static d => d.Contracts).Distinct()];
        DuplicateNames.Refuse(
            contracts,
            static c => c.Name,
            static c => WireTypeNames.Of(c.Contract),
            "contracts",
            "[ProcessContract(\"…\")]"
        );
        methods = DuplicateNames.Refuse(
            contracts.SelectMany(static c => c.Methods),
            static m => m.Id,
            static m => m.ToString(),
            "methods",
            "[ContractMethod(\"…\")]"
        );
        foreach (ContractDefinition contract in contracts)
            called[contract.Contract] = contract;
        Topics = new Dictionary<Type, DeclaredTopic>(options.Topics);
        foreach (DeclaredTopic topic in Topics.Values)
            PayloadCheck.Run(Serializer, topic.MessageType, () => $"The topic '{topic.Name}'");
    }

    /// <summary>The application's serializer, without the checks of <see cref="Serializer"/>.</summary>
    public IPayloadSerializer PlainSerializer { get; }

    /// <inheritdoc cref="ProcessOptions.Topics"/>
    public IReadOnlyDictionary<Type, DeclaredTopic> Topics { get; }

    /// <summary>See <see cref="ProcessOptions.MaxWaitingBytes"/>.</summary>
    public long? MaxWaitingBytes { get; }

    /// <summary>The options of calls for which nothing else sets any.</summary>
    public CallOptions CallOptions { get; }

    /// <summary>
    /// The application's serializer, which also knows these declarations. Every <see cref="PayloadWriter"/> and
    /// <see cref="PayloadReader"/> of the node uses it.
    /// </summary>
    public IPayloadSerializer Serializer { get; }

    /// <summary>Tells what a type does not read of stored JSON. Null with a custom serializer.</summary>
    public JsonStateReader? JsonReader => (PlainSerializer as IJsonSerializer)?.States;

    public IEnumerable<ProcessDeclaration> All => byType.Values;

    /// <summary>The classes that are not Paxtor's own.</summary>
    public IEnumerable<ProcessDeclaration> OfApplication =>
        All.Where(static d => !d.IsBuiltIn && d.Type != typeof(Supervisor));

    /// <summary>See <see cref="StateSerializer.Warn"/>. Null until the node has a log.</summary>
    public Action<string>? Warn { get; private set; }

    /// <summary>The node through which deserialized references call. Null until it starts.</summary>
    public ProcessRuntime? Runtime { get; set; }

    /// <summary>Makes what writes and reads the states of a node.</summary>
    public StateSerializer ForStates(TimeProvider time, ILogger log)
    {
        StateSerializer states = new(PlainSerializer, verifies, time, log) { Runtime = Runtime };
        Warn = states.Warn;
        return states;
    }

    /// <summary>
    /// Whether <see cref="PaxtorOptions.TakesWork"/> is false. Then the classes serve only to call actors by key, and
    /// for starts that code requests on this node.
    /// </summary>
    public bool TakesNoWork { get; init; }

    /// <summary>
    /// Whether the node takes work, and the application declares a class of its own. <see cref="Supervisor"/> is always
    /// declared. A node that declares nothing else hosts no names, because it may only be a command that runs for a
    /// moment.
    /// </summary>
    public bool HostsNames =>
        !TakesNoWork && All.Any(static d => d.Type != typeof(Supervisor) && d.Name != DeclaredTopic.Relay);

    /// <summary>Finds the declaration of a class. Returns null when it is not declared.</summary>
    public ProcessDeclaration? Find(Type type) => byType.GetValueOrDefault(type);

    /// <summary>Finds a declared class by its name between nodes. Returns null when there is none.</summary>
    public ProcessDeclaration? Find(string name) => byName.GetValueOrDefault(name);

    /// <summary>
    /// Finds a method of a declared contract by its <see cref="ContractMethod.Id"/>. Returns null when there is none.
    /// The declaration of a process says whether the process has the method.
    /// </summary>
    public ContractMethod? FindMethod(ulong id) => methods.GetValueOrDefault(id);

    /// <summary>
    /// Returns a contract that is called from this node. It need not be declared. It is checked the first time.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <exception cref="ContractException">The contract cannot be used.</exception>
    public ContractDefinition<TContract> GetContract<TContract>()
        where TContract : class =>
        called.TryGetValue(typeof(TContract), out ContractDefinition? known)
            ? (ContractDefinition<TContract>)known
            : (ContractDefinition<TContract>)called.GetOrAdd(typeof(TContract), CheckContract(typeof(TContract)));

    /// <summary>Finds the class that is called by a contract and a key, and the options of its processes.</summary>
    /// <exception cref="ContractException">
    /// The interface is not a contract, or several classes implement it.
    /// </exception>
    public (string Class, NameOptions Names) FindByContract(Type contract) =>
        byKey.GetOrAdd(contract, static (c, self) => self.ReadByContract(c), this);

    private (string Class, NameOptions Names) ReadByContract(Type contract)
    {
        string name = WireTypeNames.Of(ContractCatalog.Get(contract).Contract);
        if (clients.TryGetValue(contract, out string? called))
            return (called, Find(called)?.Names ?? NameOptions.Default);
        ProcessDeclaration[] found = [.. All.Where(d => d.Contracts.Any(c => c.Contract == contract))];
        return found switch
        {
            [var only] => (only.Name, only.Names),
            [] => throw new ContractException(
                $"This node declares no actor class that implements {name}. Declare one with services.AddProcess<…>(). "
                    + $"If only other nodes have the class, call services.AddProcessClient<{contract.Name}>(\"…\") "
                    + "with the name in its [Process] attribute."
            ),
            _ => throw new ContractException(
                $"{string.Join(" and ", found.Select(static d => d.Info))} implement {name}. Specify which of them "
                    + $"handles calls by key: services.AddProcessClient<{contract.Name}>(\"{found[0].Name}\")."
            ),
        };
    }

    /// <summary>
    /// Reads a process class with its start arguments, which <see cref="ProcessClassInfo.WriteArguments"/> has written.
    /// </summary>
    /// <param name="name">The name of the class between nodes.</param>
    /// <param name="arguments">The start arguments.</param>
    /// <param name="key">
    /// The name of the process, if it is started by one. When no arguments were sent, they come from the second part of
    /// <c>(class, key)</c>.
    /// </param>
    /// <exception cref="ContractException">
    /// The class is not declared on this node, or the arguments do not fit.
    /// </exception>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public ProcessSpec ReadSpec(string name, ReadOnlySpan<byte> arguments, LockKey key = default)
    {
        // A spec can be an argument of another spec. Malicious bytes must not overflow the stack.
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new WireFormatException("start arguments are nested too deeply");
        if (Find(name) is not { } declaration)
            throw new ContractException(
                $"The actor class '{name}' is not declared on this node: add it with services.AddProcess<…>() "
                    + "or PaxtorOptions.Processes."
            );
        if (
            arguments.IsEmpty
            && key != default
            && declaration.Info.StartParameters.Count > 0
            && KeyText.Parts(key.Encoded) is [var first, var own]
            && first == name
        )
            return ProcessSpec.Of(declaration.Type, declaration.Info.ReadArguments(own));
        if (!arguments.IsEmpty && declaration.Unsendable is { } reason)
            throw new ContractException($"{reason} Without that, the argument can only be passed as the actor's key.");
        return ProcessSpec.Of(
            declaration.Type,
            declaration.Info.ReadArguments(new PayloadReader(arguments, Serializer))
        );
    }

    private ProcessDeclaration Declare([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type, NameOptions names)
    {
        ProcessClassInfo info = ProcessClassInfo.Of(type);
        string? unsendable = CheckStartParameters(info);
        ContractDefinition[] contracts = [.. ContractCatalog.ContractsOf(type).Select(CheckContract)];
        if (contracts.Length > 0 && typeof(IProcessBody).IsAssignableFrom(type))
            throw new ContractException(
                $"{info} is an IProcessBody, which receives no messages, but implements the contract "
                    + $"{WireTypeNames.Of(contracts[0].Contract)}. Remove one of the two interfaces."
            );
        CheckState(info);
        CallAttributes.CheckClass(type);
        return new ProcessDeclaration(info, contracts, names with { }) { Unsendable = unsendable };
    }

    /// <summary>Refuses what can be neither serialized nor read from a key.</summary>
    /// <returns>See <see cref="ProcessDeclaration.Unsendable"/>.</returns>
    private string? CheckStartParameters(ProcessClassInfo info)
    {
        string? unsendable = null;
        foreach (StartParameter parameter in info.StartParameters)
        {
            try
            {
                PayloadCheck.Run(Serializer, parameter.Type, () =>
                    $"{info.Type.Name} start argument '{parameter.Info.Name}'"
                );
            }
            catch (ContractException e) when (KeyDecoder.IsKeyType(parameter.Type))
            {
                unsendable ??= e.Message;
            }
        }

        return unsendable;
    }

    private void CheckState(ProcessClassInfo info)
    {
        if (
            info.HasRecord
            && info.Type.GetCustomAttribute<ProcessAttribute>(inherit: false)?.Name is not { Length: > 0 }
        )
            throw new ContractException(
                $"{info} has {(info.StateType is null ? "reminders" : "durable state")}, which would be orphaned if "
                    + "the class were renamed: give it a stable name with [Process(\"…\")]."
            );
        if (info.StateType is not { } type)
            return;
        try
        {
            StateReader.Check(Serializer, type, info.StateVersion);
        }
        catch (Exception e)
            when (e is ContractException or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            throw new ContractException($"The state of {info}, {WireTypeNames.Of(type)}: {e.Message}", e);
        }
    }

    private ContractDefinition CheckContract(Type contract)
    {
        ContractDefinition definition = ContractCatalog.Get(contract);
        foreach (ContractMethod method in definition.Methods)
            PayloadCheck.Run(Serializer, contract, method);
        return definition;
    }
}

/// <summary>
/// A process class that this node declares. Its processes can be started here and called by its contracts.
/// </summary>
/// <param name="Info">The description of the class.</param>
/// <param name="Contracts">The contracts that it implements.</param>
/// <param name="Names">The options of processes that are started by a key.</param>
internal sealed record ProcessDeclaration(
    ProcessClassInfo Info,
    IReadOnlyList<ContractDefinition> Contracts,
    NameOptions Names
)
{
    [DynamicallyAccessedMembers(KeptTypes.Actor)]
    public Type Type => Info.Type;

    /// <summary>Why a start argument cannot be serialized, and must come from the key. Null if all can.</summary>
    public string? Unsendable { get; init; }

    /// <summary>Whether its constructor needs a service that this node lacks. Set before the node joins.</summary>
    public bool LacksServices { get; set; }

    /// <summary>The name of the class between nodes.</summary>
    public string Name => Info.Name;

    /// <summary>Whether it is a part of Paxtor, such as a topic, and so does none of the application's work.</summary>
    public bool IsBuiltIn => Name.StartsWith("paxtor.", StringComparison.Ordinal);

    /// <summary>The methods of the class, by their <see cref="ContractMethod.Id"/>.</summary>
    public FrozenDictionary<ulong, ContractMethod> Methods { get; } =
        Contracts.SelectMany(static c => c.Methods).ToFrozenDictionary(static m => m.Id);
}

/// <summary>
/// Refuses two process classes, contracts or methods that have the same name or number between nodes.
/// </summary>
internal static class DuplicateNames
{
    public static FrozenDictionary<TKey, T> Refuse<TKey, T>(
        IEnumerable<T> items,
        Func<T, TKey> key,
        Func<T, string> describe,
        string kind,
        string remedy
    )
        where TKey : notnull
    {
        Dictionary<TKey, T> seen = [];
        foreach (T item in items)
        {
            if (!seen.TryAdd(key(item), item))
                throw new ContractException(
                    $"The {kind} {describe(seen[key(item)])} and {describe(item)} have the same wire name, "
                        + $"{key(item)}: rename one of them with {remedy}."
                );
        }

        return seen.ToFrozenDictionary();
    }
}

/// <summary>Lets the serializer check types when they are declared. The error says where the type was found.</summary>
internal static class PayloadCheck
{
    /// <exception cref="ContractException">The type cannot be sent.</exception>
    public static void Run(IPayloadSerializer serializer, Type type, Func<string> where)
    {
        try
        {
            serializer.Check(type);
        }
        catch (ContractException e)
        {
            throw new ContractException($"{where()} → {e.Message}", e);
        }
        catch (Exception e) when (e is NotSupportedException or InvalidOperationException or ArgumentException)
        {
            throw new ContractException($"{where()} → {WireTypeNames.Of(type)}: {e.Message}", e);
        }
    }

    /// <exception cref="ContractException">A type of the method cannot be sent.</exception>
    public static void Run(IPayloadSerializer serializer, Type contract, ContractMethod method)
    {
        foreach (Type type in method.PayloadTypes)
            Run(serializer, type, () => Find(contract, method, type));
    }

    private static string Find(Type contract, ContractMethod method, Type type)
    {
        if (!ProgramCode.IsUntrimmed)
            return $"{contract.Name}.{method.Name}";
        ContractMethodInfo info = ContractInfo.MethodsOf(contract).First(m => m.Name == method.Name);
        string name = $"{contract.Name}.{info.Info.Name}";
        return info.Sent.FirstOrDefault(p => p.ParameterType == type) is { } parameter
            ? $"{name} parameter '{parameter.Name}'"
            : $"{name} result";
    }
}
