using System.CommandLine;
using System.CommandLine.Parsing;

namespace Paxtor.Cli.Parsing;

/// <summary>
/// Tells a file of options, <c>@FILE</c>, from a value or argument that begins with <c>@</c>, such as the key
/// <c>@"seat"{"A", 7}</c>. By itself, the parser takes every such word for a file.
/// </summary>
internal static class ResponseFiles
{
    /// <summary>Parses a command line. A word stands for a file only if that exists, and no option takes it.</summary>
    /// <exception cref="FormatException">A word has two readings.</exception>
    public static ParseResult Parse(RootCommand root, string[] args)
    {
        ParseResult literal = root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (!args.Any(static word => word is ['@', .. var file] && File.Exists(file)))
            return literal;
        SymbolResult[] found = [.. literal.CommandResult.Children];
        HashSet<string> values =
        [
            .. found.OfType<OptionResult>().SelectMany(static o => o.Tokens.Take(1)).Select(Text),
        ];
        HashSet<string> arguments = [.. found.OfType<ArgumentResult>().SelectMany(static a => a.Tokens).Select(Text)];
        TryReplaceToken read = new ParserConfiguration().ResponseFileTokenReplacer!;
        return root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = TryRead });

        bool TryRead(string file, out IReadOnlyList<string>? words, out string? error)
        {
            (words, error) = (null, null);
            if (values.Contains($"@{file}") || !File.Exists(file) || !read(file, out words, out error))
                return false;
            // As in `paxtor locks release @daily`, where the first word of the script daily would become the key.
            if (arguments.Contains($"@{file}") && words is [not ['-', ..], ..])
                throw new FormatException(
                    $"'@{file}' may be an argument or a response file. "
                        + "Put the argument after '--', or begin that file with an option."
                );
            return true;
        }

        static string Text(Token token) => token.Value;
    }
}
