using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>
/// Returns the names of a contract's methods between nodes, as the runtime makes them by reflection. This is the
/// declared name, or else the method's own name. Overloads also have the types of their parameters. If two names are
/// still equal, the interface that declares the method is put in front.
/// </summary>
internal static class MethodNames
{
    public static string[] Of(IReadOnlyList<IMethodSymbol> methods)
    {
        string?[] given = [.. methods.Select(KnownTypes.GivenName)];
        string[] names = [.. methods.Select((m, i) => given[i] ?? m.Name)];
        Distinguish(Signature);
        Distinguish(static m => $"{TypeNames.Of(m.ContainingType)}.{Signature(m)}");
        return names;

        void Distinguish(Func<IMethodSymbol, string> longer) =>
            names = [
                .. names.Select((n, i) => given[i] is null && names.Count(o => o == n) > 1 ? longer(methods[i]) : n),
            ];
    }

    private static string Signature(IMethodSymbol method) =>
        $"{method.Name}({string.Join(",", method.Parameters.Select(static p => TypeNames.Of(p.Type)))})";
}
