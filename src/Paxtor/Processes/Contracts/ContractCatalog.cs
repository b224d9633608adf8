using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Paxtor.Foundation;
using Paxtor.Serialization;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Finds the definition of a contract: the one that the source generator wrote, or else one by reflection.
/// </summary>
internal static class ContractCatalog
{
    public const string Reflects = "A contract without generated code is read by reflection, and its proxy is emitted.";

    private static readonly WeakCache<Type, Lazy<ContractDefinition>> Definitions = new();

    /// <summary>Returns the definition of a contract.</summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <exception cref="ContractException">The interface cannot be used as a contract.</exception>
    public static ContractDefinition<TContract> Get<TContract>()
        where TContract : class =>
        Holder<TContract>.Definition ??= (ContractDefinition<TContract>)Get(typeof(TContract));

    /// <inheritdoc cref="Get{TContract}"/>
    /// <param name="contract">Returns the definition of a contract.</param>
    public static ContractDefinition Get(Type contract) =>
        Definitions
            .GetOrAdd(contract, static c => new Lazy<ContractDefinition>(() => CallAttributes.Apply(Make(c))))
            .Value;

    /// <summary>
    /// Finds the contracts that a class implements: its interfaces that are marked with
    /// <see cref="ProcessContractAttribute"/>.
    /// </summary>
    /// <param name="process">The class.</param>
    public static IEnumerable<Type> ContractsOf([DynamicallyAccessedMembers(KeptTypes.Actor)] Type process) =>
        process
            .GetInterfaces()
            .Where(static i => i.IsDefined(typeof(ProcessContractAttribute), inherit: false))
            .OrderBy(static i => WireTypeNames.Of(i), StringComparer.Ordinal);

    /// <summary>Makes a definition by reflection, even if there is generated code.</summary>
    /// <param name="contract">The contract.</param>
    /// <exception cref="ContractException">The interface cannot be used as a contract.</exception>
    [RequiresUnreferencedCode(ContractCatalog.Reflects)]
    [RequiresDynamicCode(ContractCatalog.Reflects)]
    public static ContractDefinition Reflect(Type contract)
    {
        // Throws a clear error before the generic type is made, which would fail with an unclear one.
        ContractInfo.MethodsOf(contract);
        return (ContractDefinition)Activator.CreateInstance(typeof(ReflectedDefinition<>).MakeGenericType(contract))!;
    }

    private static ContractDefinition Make(Type contract)
    {
        Type open = KeptTypes.Definition(contract);
        GeneratedContractAttribute? generated = contract
            .Assembly.GetCustomAttributes<GeneratedContractAttribute>()
            .FirstOrDefault(a => a.Contract == open);
        if (generated is not null)
            return contract.IsGenericType
                ? Instances.Of<ContractDefinition>(generated.Definition, contract.GetGenericArguments())
                : (ContractDefinition)Activator.CreateInstance(generated.Definition)!;
        if (ProgramCode.IsDynamic)
            return Reflect(contract);
        ContractInfo.Check(contract);
        throw new ContractException(
            $"{WireTypeNames.Of(contract)} has no generated proxy, and a trimmed, Native AOT or file-based app cannot "
                + "make one at run time. Declare it in a C# project that references the package Paxtor, or set "
                + "PublishAot and PublishTrimmed to false."
        );
    }

    private static class Holder<TContract>
        where TContract : class
    {
        // Not set by an initializer, so that each caller gets the error itself, and not a type initialization error.
        public static ContractDefinition<TContract>? Definition { get; set; }
    }
}

/// <summary>The proxy of a contract without generated code. Not sealed, because the runtime derives from it.</summary>
internal class ReflectedProxy : DispatchProxy, IActorReference
{
    public (Dictionary<MethodInfo, ReflectedMethod> Methods, ProcessEndpoint Endpoint) Target { get; set; }

    public override bool Equals(object? obj) => ProxyAddress.AreEqual(this, obj);

    public override int GetHashCode() => ProxyAddress.HashOf(this);

    public override string ToString() => $"{ProxyAddress.Of(this)}";

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        Target.Methods.TryGetValue(targetMethod!, out ReflectedMethod? method)
            ? method.Send(Target.Endpoint, args ?? [])
            : throw new ContractException(
                $"{targetMethod!.DeclaringType!.Name}.{targetMethod.Name} is not a method of the contract."
            );
}

/// <summary>
/// The definition of a contract without generated code, for F# and for assemblies that were compiled without the source
/// generator. It uses the same names and bytes as generated code. Its calls allocate more.
/// </summary>
/// <typeparam name="TContract">The contract.</typeparam>
[RequiresUnreferencedCode(ContractCatalog.Reflects)]
[RequiresDynamicCode(ContractCatalog.Reflects)]
internal sealed class ReflectedDefinition<TContract> : ContractDefinition<TContract>
    where TContract : class
{
    private readonly Dictionary<MethodInfo, ReflectedMethod> byInfo = [];

    /// <exception cref="ContractException">The interface cannot be used as a contract.</exception>
    public ReflectedDefinition()
    {
        ContractMethodInfo[] methods = ContractInfo.MethodsOf(typeof(TContract));
        foreach ((int number, ContractMethodInfo method) in methods.Index())
            byInfo.Add(method.Info, ReflectedMethod.Make(typeof(TContract), method, number));
        Methods = Array.ConvertAll(methods, m => byInfo[m.Info].Description);
    }

    public override string Name { get; } = ContractName.Of<TContract>();

    public override IReadOnlyList<ContractMethod> Methods { get; }

    public override TContract CreateProxy(ProcessEndpoint endpoint)
    {
        TContract proxy = DispatchProxy.Create<TContract, ReflectedProxy>();
        ((ReflectedProxy)(object)proxy).Target = (byInfo, endpoint);
        return proxy;
    }
}
