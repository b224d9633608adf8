using Microsoft.CodeAnalysis;

namespace Paxtor.Generators.Protobuf;

/// <summary>Compiles the files in a project's <c>Protos</c> folder.</summary>
/// <remarks>
/// <code>
/// package a.b; // C#: Namespace, Kinds   the namespace, and optionally the enum of the frame kinds
/// message Claim {                        ClaimProto; a hand-written part may implement Validate, which Read calls
/// // C#: Name after the brace            another name; with a namespace, an existing enum, whose numbers are checked
/// // Kind 33. above a message            a frame: Write begins with that byte
/// optional                               nullable, and written even if it is zero
/// bytes, or a message                    a slice of the input
/// repeated                               a RepeatedField; write each value with the field's constant
/// </code>
/// </remarks>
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
