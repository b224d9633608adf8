using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>Finds the states and messages of contracts, actors and JSON contexts.</summary>
internal sealed class TypeRoots(Compilation compilation)
{
    public const string Serializable = "System.Text.Json.Serialization.JsonSerializableAttribute";

    /// <summary><c>JsonSourceGenerationMode.Serialization</c>, with which a context cannot read.</summary>
    private const int WritesOnly = 2;

    private readonly TypeParts parts = new(compilation);

    /// <summary>Statements, and attributes for the method that has them.</summary>
    public List<string> Lines => parts.Lines;

    public void AddKey(INamedTypeSymbol type)
    {
        parts.Add(type);
        if (type.IsGenericType && parts.IsVisible(type))
            Lines.Add($"Keep(typeof({Formats.Open(type)}));");
    }

    /// <summary>Adds a <c>DurableState</c>, or the type arguments of one of Paxtor's methods.</summary>
    public void AddUse(ISymbol? symbol)
    {
        if (symbol is INamedTypeSymbol state && StateRules.IsState(state))
            AddState(state.TypeArguments[0]);
        if (symbol is not IMethodSymbol { ContainingAssembly.Name: "Paxtor" } method)
            return;
        foreach (INamedTypeSymbol type in method.TypeArguments.OfType<INamedTypeSymbol>())
        {
            foreach (
                INamedTypeSymbol contract in KnownTypes.ContractsOf(type).Append(type).Where(KnownTypes.IsContract)
            )
                AddContract(contract);
            foreach (IParameterSymbol parameter in type.InstanceConstructors.SelectMany(static c => c.Parameters))
            {
                if (StateRules.IsState(parameter.Type))
                    AddUse(parameter.Type);
                else if (KnownTypes.Attribute(parameter, KnownTypes.StartArgumentAttribute) is not null)
                    AddArgument(parameter.Type);
            }
        }
    }

    public void AddContract(INamedTypeSymbol contract)
    {
        foreach (IMethodSymbol method in KnownTypes.Methods(contract))
        {
            foreach (IParameterSymbol parameter in method.Parameters)
                parts.Add(parameter.Type);
            if (ReturnShapes.Of(method) is { } shape && ReturnShapes.HasResult(shape))
                parts.Add(((INamedTypeSymbol)method.ReturnType).TypeArguments[0]);
        }

        if (
            !SymbolEqualityComparer.Default.Equals(contract.ContainingAssembly, compilation.Assembly)
            || !KnownTypes.IsContract(contract)
            || ContractReader.Read(contract.OriginalDefinition, CancellationToken.None) is not { } model
        )
            return;
        string holder = $"global::Paxtor.Generated.{model.Holder}";
        string open = model.TypeParameters.Count == 0 ? "" : $"<{new string(',', model.TypeParameters.Count - 1)}>";
        // The size of a waiting message is estimated from the fields of its request.
        Lines.AddRange(model.Methods.Select(m => $"Keep(typeof({holder}{open}.{m.Request}));"));
        string arguments = string.Join(", ", TypeParts.Arguments(contract).Select(parts.NameOf));
        if (open.Length > 0 && parts.NameOf(contract) is not null)
            Lines.Add($"AddContract<{holder}<{arguments}>.Definition>();");
    }

    public void AddArgument(ITypeSymbol? type)
    {
        parts.Add(type);
        if (parts.NameOf(type) is { } name)
            Lines.Add($"AddArgument<{name}>();");
    }

    /// <summary>Keeps the fields of an exception, and the type itself in a program that only catches it.</summary>
    public void AddException(ISymbol? symbol)
    {
        const string Analysis = "global::System.Diagnostics.CodeAnalysis";
        const string Members = Analysis + ".DynamicallyAccessedMemberTypes";
        if (
            symbol is INamedTypeSymbol type
            && PayloadRules
                .WithBases(type)
                .Any(static t => t is { Name: "Exception", ContainingNamespace.Name: "System" })
            && parts.NameOf(type) is { } name
        )
            Lines.Add(
                $"[{Analysis}.DynamicDependency({Members}.PublicFields | {Members}.NonPublicFields | "
                    + $"{Members}.PublicConstructors, typeof({name}))]"
            );
    }

    public void AddContext(INamedTypeSymbol context)
    {
        if (context.IsAbstract || !PayloadRules.WithBases(context).Any(static t => t.Name == "JsonSerializerContext"))
            return;
        foreach (ITypeSymbol type in PayloadRules.TypesIn(context, "JsonSerializableAttribute"))
            parts.Add(type);
        bool reads = !context
            .GetAttributes()
            .SelectMany(static a => a.NamedArguments)
            .Any(static a => a is { Key: "GenerationMode", Value.Value: WritesOnly });
        if (reads && parts.NameOf(context) is { } name)
            Lines.Add($"AddContext(static () => {name}.Default);");
    }

    private void AddState(ITypeSymbol state)
    {
        HashSet<ITypeSymbol> versions = new(SymbolEqualityComparer.Default);
        for (ITypeSymbol? type = state; parts.NameOf(type) is { } name && versions.Add(type!); )
        {
            parts.Add(type);
            Lines.Add($"AddState<{name}>();");
            bool hasFrom = !type!.GetMembers("From").IsEmpty;
            type = PayloadRules.TypesIn(type, "StateFromAttribute").FirstOrDefault();
            if (type is not null && hasFrom)
                Lines.Add($"[global::System.Diagnostics.CodeAnalysis.DynamicDependency(\"From\", typeof({name}))]");
        }
    }
}
