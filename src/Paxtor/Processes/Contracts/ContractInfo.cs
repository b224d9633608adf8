using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Paxtor.Processes;

/// <summary>Describes a contract by reflection, with the same names and positions as the source generator.</summary>
internal sealed class ContractInfo
{
    private ContractInfo(Type contract, IReadOnlyList<ContractMethodInfo> methods)
    {
        Contract = contract;
        Methods = methods;
        Name = ContractName.Of(contract);
    }

    public Type Contract { get; }

    public string Name { get; }

    public IReadOnlyList<ContractMethodInfo> Methods { get; }

    /// <summary>Reads the contract that an interface declares.</summary>
    /// <exception cref="ContractException">The interface cannot be used as a contract.</exception>
    [RequiresUnreferencedCode(ContractCatalog.Reflects)]
    public static ContractInfo Of(Type contract)
    {
        Check(contract);
        // The names come from the open interface, because those of overloads must not depend on the type arguments.
        Type open = contract.IsGenericType ? contract.GetGenericTypeDefinition() : contract;
        List<MethodInfo> named = All(open);
        List<MethodInfo> actual = All(contract);
        string[] names = WireMethodNames.Of(named);
        return new ContractInfo(contract, [.. actual.Select((m, i) => new ContractMethodInfo(m, names[i]))]);
    }

    /// <exception cref="ContractException">The type is not marked as a contract.</exception>
    public static void Check(Type contract)
    {
        if (!contract.IsInterface || !contract.IsDefined(typeof(ProcessContractAttribute), inherit: false))
            throw new ContractException(
                $"{WireTypeNames.Of(contract)} is not a contract: use an interface marked with [ProcessContract]."
            );
    }

    // First the methods of the interface itself, then those of each inherited interface, each once, in the order of
    // their declaration.
    [RequiresUnreferencedCode(ContractCatalog.Reflects)]
    public static List<MethodInfo> All(Type contract)
    {
        List<MethodInfo> all = [];
        foreach (Type one in contract.GetInterfaces().Prepend(contract))
            all.AddRange(
                one.GetMethods(
                        BindingFlags.Public
                            | BindingFlags.NonPublic
                            | BindingFlags.Instance
                            | BindingFlags.Static
                            | BindingFlags.DeclaredOnly
                    )
                    .OrderBy(static m => m.HasMetadataToken() ? m.MetadataToken : 0)
            );
        all.RemoveAll(static m => !m.IsAbstract && (m.IsStatic || !m.IsVirtual || m.IsPrivate));
        return all;
    }
}

/// <summary>
/// Finds the names that the methods of a contract have on the wire. The source generator follows the same rules. A
/// method has the name of its <see cref="ContractMethodAttribute"/>, or else its own. If several methods have the same
/// name, the types of their parameters follow it: <c>Add(System.Int32,System.String)</c>. If names are still equal, as
/// for an inherited method and one that hides it, the declaring interface comes first.
/// </summary>
internal static class WireMethodNames
{
    public static string[] Of(IReadOnlyList<MethodInfo> methods)
    {
        string?[] given =
        [
            .. methods.Select(static m => m.GetCustomAttribute<ContractMethodAttribute>(inherit: false)?.Name),
        ];
        string[] names = [.. methods.Select((m, i) => given[i] ?? m.Name)];
        Distinguish(methods, given, names, static m =>
            $"{m.Name}({string.Join(',', m.GetParameters().Select(static p => WireTypeNames.Of(p.ParameterType)))})"
        );
        Distinguish(methods, given, names, static m =>
            $"{WireTypeNames.Of(m.DeclaringType!)}.{m.Name}({string.Join(',', m.GetParameters().Select(static p => WireTypeNames.Of(p.ParameterType)))})"
        );
        if (
            names.GroupBy(static n => n, StringComparer.Ordinal).FirstOrDefault(static g => g.Skip(1).Any()) is
            { } twice
        )
            throw new ContractException(
                $"{WireTypeNames.Of(methods[0].DeclaringType!)} has two methods with the wire name '{twice.Key}': give "
                    + "them different names with [ContractMethod]."
            );
        return names;
    }

    private static void Distinguish(
        IReadOnlyList<MethodInfo> methods,
        string?[] given,
        string[] names,
        Func<MethodInfo, string> longer
    )
    {
        HashSet<string> twice =
        [
            .. names
                .GroupBy(static n => n, StringComparer.Ordinal)
                .Where(static g => g.Skip(1).Any())
                .Select(static g => g.Key),
        ];
        for (int i = 0; i < names.Length; i++)
        {
            if (given[i] is null && twice.Contains(names[i]))
                names[i] = longer(methods[i]);
        }
    }
}
