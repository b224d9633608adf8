using System.Text;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Parsing;

/// <summary>Standard error for the parser, which prints the words that it refuses, and unhandled exceptions.</summary>
internal sealed class ParserErrors(string[] args) : TextWriter
{
    public override Encoding Encoding => Console.Error.Encoding;

    public override void Write(char value) => Console.Error.Write(value);

    public override void Write(string? value)
    {
        string text = value?.TrimEnd('\r', '\n') ?? "";
        Console.Error.Write(Output.Diagnostic(Hide(text, args)) + value?[text.Length..]);
    }

    /// <summary>Hides the passwords of a command line, even after a guessed option such as --etcd-password.</summary>
    public static string Hide(string text, string[] args)
    {
        foreach (string word in args.Skip(1).Where((_, i) => args[i].Split('-') is ["", .., "password" or "secret"]))
            text = text.Replace($"'{word}'", $"'{Secrets.Mask}'", StringComparison.Ordinal);
        return args.Except([""])
            .Aggregate(text, static (t, w) => t.Replace(w, Secrets.Cut(w), StringComparison.Ordinal));
    }
}
