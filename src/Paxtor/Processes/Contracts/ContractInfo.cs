using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Paxtor.Serialization;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>Describes a contract by reflection, with the same names and positions as the source generator.</summary>
internal static class ContractInfo
{
    /// <summary>Reads the methods of a contract.</summary>
    /// <exception cref="ContractException">The interface cannot be used as a contract.</exception>
    [RequiresUnreferencedCode(ContractCatalog.Reflects)]
    public static ContractMethodInfo[] MethodsOf(Type contract)
    {
        Check(contract);
        // The names come from the open interface, because those of overloads must not depend on the type arguments.
        string[] names = WireMethodNames.Of(All(KeptTypes.Definition(contract)));
        return [.. All(contract).Select((m, i) => new ContractMethodInfo(m, names[i]))];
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
                one.GetMethods(DataField.Declared | BindingFlags.Static)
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
        Distinguish(Signature);
        Distinguish(static m => $"{WireTypeNames.Of(m.DeclaringType!)}.{Signature(m)}");
        if (Array.Find(names, IsShared) is { } twice)
            throw new ContractException(
                $"{WireTypeNames.Of(methods[0].DeclaringType!)} has two methods with the wire name '{twice}': give "
                    + "them different names with [ContractMethod]."
            );
        return names;

        bool IsShared(string name) => Array.IndexOf(names, name) != Array.LastIndexOf(names, name);

        void Distinguish(Func<MethodInfo, string> longer) =>
            names = [.. names.Select((name, i) => given[i] is null && IsShared(name) ? longer(methods[i]) : name)];
    }

    private static string Signature(MethodInfo m) =>
        $"{m.Name}({string.Join(',', m.GetParameters().Select(static p => WireTypeNames.Of(p.ParameterType)))})";
}
