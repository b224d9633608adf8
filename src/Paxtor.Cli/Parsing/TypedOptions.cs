using System.CommandLine;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Parsing;

/// <summary>Reads the names of options, and values that are numbers or choices, as <see cref="TypedText"/>.</summary>
internal static class TypedOptions
{
    /// <summary>Parses a command line. One that is valid as it stands is not changed: its words may be keys.</summary>
    public static ParseResult Parse(RootCommand root, string[] args, ParserConfiguration parser)
    {
        ParseResult parsed = root.Parse(args, parser);
        if (parsed.Errors.Count == 0)
            return parsed;
        string[] words = [.. args];
        for (int i = 0; i < words.Length && words[i] != "--"; i++)
        {
            string[] parts = words[i].Split('=', 2);
            string name = TypedText.Clean(parts[0]);
            // Word processors make one long dash of two hyphens.
            string[] names = name == parts[0] ? [name] : [name, $"-{name}"];
            IList<Option> options = parsed.CommandResult.Command.Options;
            if (options.FirstOrDefault(o => o.Aliases.Append(o.Name).Any(names.Contains)) is not { } option)
                continue;
            words[i] = parts is [_, var value] ? $"{option.Name}={Clean(option, value)}" : option.Name;
            if (parts.Length == 1 && option.Arity.MinimumNumberOfValues > 0 && ++i < words.Length)
                words[i] = Clean(option, words[i]);
        }

        return root.Parse(words, parser) is { Errors.Count: 0 } clean ? clean : parsed;
    }

    private static string Clean(Option option, string value) =>
        option.ValueType.IsValueType || option.CompletionSources.Count > 0
            ? TypedText.Clean(value).ToLowerInvariant()
            : value;
}
