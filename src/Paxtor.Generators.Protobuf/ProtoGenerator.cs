using Microsoft.CodeAnalysis;

namespace Paxtor.Generators.Protobuf;

/// <summary>Compiles the files in a project's <c>Protos</c> folder. CONTRIBUTING.md describes the result.</summary>
[Generator]
public sealed class ProtoGenerator : IIncrementalGenerator
{
    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context) =>
        context.RegisterSourceOutput(
            context.AdditionalTextsProvider.Where(static f => f.Path.EndsWith(".proto", StringComparison.Ordinal)),
            static (output, file) =>
                output.AddSource(
                    $"{Path.GetFileName(file.Path)}.g.cs",
                    Compile(file.Path, file.GetText(output.CancellationToken)!.ToString())
                )
        );

    /// <summary>Returns the C# for a file. If the file is not understood, that is an <c>#error</c>.</summary>
    /// <param name="path">The file, for the error.</param>
    /// <param name="text">Its contents.</param>
    public static string Compile(string path, string text)
    {
        try
        {
            return new CSharpFile(new ProtoFile(text)).ToString();
        }
        catch (FormatException e)
        {
            return $"#error {path}: {e.Message}";
        }
    }
}
