using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Paxtor.Generators;

/// <summary>
/// Generates the requests, the proxy and the definition of each interface that is marked with <c>[ProcessContract]</c>.
/// The runtime finds the definition.
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class ContractGenerator : IIncrementalGenerator
{
    /// <summary>The name of the step that writes the files. Tests use it to see what is generated again.</summary>
    public const string ModelStep = "PaxtorContracts";

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        // Text holds no objects of the compiler, and compares equal while the contract is unchanged.
        IncrementalValuesProvider<(string Name, string Code)> files = context
            .SyntaxProvider.ForAttributeWithMetadataName(
                KnownTypes.ContractAttribute,
                static (node, _) => node is InterfaceDeclarationSyntax,
                static (c, token) =>
                    ContractWriter.For((INamedTypeSymbol)c.TargetSymbol, token) is { } writer
                        ? (Name: writer.Holder + ".g.cs", Code: writer.Write())
                        : default
            )
            .Where(static file => file.Name is not null)
            .WithTrackingName(ModelStep);
        context.RegisterSourceOutput(files, static (output, file) => output.AddSource(file.Name, file.Code));
    }
}
