using System.Text;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Commands;

/// <summary>Standard error for the parser, which prints the words that it refuses, and unhandled exceptions.</summary>
internal sealed class ParserErrors(string[] args) : TextWriter
{
    public override Encoding Encoding => Console.Error.Encoding;

    public override void Write(char value) => Console.Error.Write(value);

    public override void Write(string? value)
    {
        string text = value?.TrimEnd('\r', '\n') ?? "";
        string? end = value?[text.Length..];
        // The word after a guessed option, such as --etcd-password.
        foreach (string word in args.Skip(1).Where((_, i) => args[i].Split('-') is ["", .., "password" or "secret"]))
            text = text.Replace($"'{word}'", $"'{Secrets.Mask}'", StringComparison.Ordinal);
        Console.Error.Write(Output.Diagnostic(text) + end);
    }
}
