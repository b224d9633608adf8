using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>Finds the saves that fail because the actor's methods interleave.</summary>
internal static class SaveRules
{
    /// <summary>Checks a call that changes a durable state. Returns null if it is fine.</summary>
    public static Diagnostic? Check(IInvocationOperation save, IMethodSymbol caller)
    {
        string name = save.TargetMethod.Name;
        Location location = save.Syntax.GetLocation();
        IMethodSymbol[] implemented = ImplementedBy(caller);
        if (implemented.Any(IsReadOnly) && !IsInCallback(save))
            return Diagnostic.Create(Rules.ReadOnlySave, location, name, caller.Name);

        bool overwrites = name is "SaveAsync" or "SaveWithRemindersAsync";
        bool runsAlone = implemented.Any(IsStartOrStop) && !IsInCallback(save);
        return overwrites && !runsAlone && ProcessClassRules.IsFullyInterleaved(caller.ContainingType)
            ? Diagnostic.Create(Rules.InterleavedSave, location, name, caller.ContainingType.Name)
            : null;
    }

    private static IMethodSymbol[] ImplementedBy(IMethodSymbol method)
    {
        INamedTypeSymbol type = method.ContainingType;
        return
        [
            .. type
                .AllInterfaces.SelectMany(static i => i.GetMembers().OfType<IMethodSymbol>())
                .Where(m =>
                    SymbolEqualityComparer.Default.Equals(type.FindImplementationForInterfaceMember(m), method)
                ),
        ];
    }

    private static bool IsReadOnly(IMethodSymbol declared) =>
        KnownTypes.Attribute(declared, "Paxtor.AlwaysInterleaveAttribute") is not null
        || (KnownTypes.IsContract(declared.ContainingType) && declared.ReturnType.Name == "IAsyncEnumerable");

    private static bool IsStartOrStop(IMethodSymbol declared) =>
        KnownTypes.Is(declared.ContainingType, "Paxtor.IProcessStart")
        || KnownTypes.Is(declared.ContainingType, "Paxtor.IProcessStop");

    /// <summary>Such code may run as a message of its own, as a timer's does.</summary>
    private static bool IsInCallback(IOperation? code) =>
        code is not null
        && (code is IAnonymousFunctionOperation or ILocalFunctionOperation || IsInCallback(code.Parent));
}
