using System.ComponentModel;
using System.Reflection;

namespace Paxtor.Processes;

/// <summary>Resolves the wire names of contracts. For generated code only.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ContractName
{
    /// <summary>
    /// Returns the name of a contract: that of its <see cref="ProcessContractAttribute"/>, or its full name. Type
    /// arguments follow in angle brackets.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    public static string Of<TContract>()
        where TContract : class => Of(typeof(TContract));

    internal static string Of(Type contract)
    {
        if (contract.GetCustomAttribute<ProcessContractAttribute>(inherit: false)?.Name is not { Length: > 0 } name)
            return WireTypeNames.Of(contract);
        return contract.IsGenericType
            ? $"{name}<{string.Join(',', contract.GetGenericArguments().Select(WireTypeNames.Of))}>"
            : name;
    }
}
