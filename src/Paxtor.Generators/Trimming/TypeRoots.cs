using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>Finds the states and messages of contracts, actors and JSON contexts.</summary>
internal sealed class TypeRoots
{
    public const string Serializable = "System.Text.Json.Serialization.JsonSerializableAttribute";

    /// <summary><c>JsonSourceGenerationMode.Serialization</c>, with which a context cannot read.</summary>
    private const int WritesOnly = 2;

    private readonly Compilation compilation;
    private readonly TypeParts parts;

    public TypeRoots(Compilation compilation) =>
        (this.compilation, parts) = (compilation, new(compilation, AddContract));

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
        if (method.Name == "AddPaxtorTopic")
            parts.Add(method.TypeArguments[0]);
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
            parts.Add(ReturnShape.Of(method)?.Result);
        }

        if (
            !SymbolEqualityComparer.Default.Equals(contract.ContainingAssembly, compilation.Assembly)
            || !KnownTypes.IsContract(contract)
            || ContractWriter.For(contract.OriginalDefinition, CancellationToken.None) is not { } writer
        )
            return;
        // The size of a waiting message is estimated from the fields of its request.
        Lines.AddRange(writer.Requests.Select(r => $"Keep(typeof({writer.OpenHolder}.{r.Name}));"));
        string arguments = string.Join(", ", TypeParts.Arguments(contract).Select(parts.NameOf));
        if (contract.IsGenericType && parts.NameOf(contract) is not null)
            Lines.Add($"AddContract<global::Paxtor.Generated.{writer.Holder}<{arguments}>.Definition>();");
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
        if (
            symbol is INamedTypeSymbol type
            && KnownTypes.Derives(type, "System.Exception")
            && parts.NameOf(type) is { } name
        )
            Lines.Add(
                $"[{Formats.Dependency}({Formats.Members}.PublicFields | {Formats.Members}.NonPublicFields | "
                    + $"{Formats.Members}.PublicConstructors, typeof({name}))]"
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
        foreach (ITypeSymbol type in StateRules.Versions(state))
        {
            if (parts.NameOf(type) is not { } name)
                return;
            parts.Add(type);
            Lines.Add($"AddState<{name}>();");
            if (PayloadRules.Has(type, "StateFromAttribute") && !type.GetMembers("From").IsEmpty)
                Lines.Add($"[{Formats.Dependency}(\"From\", typeof({name}))]");
        }
    }
}
