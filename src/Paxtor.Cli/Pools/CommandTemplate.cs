using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Paxtor.Cli.Pools;

/// <summary>
/// A command, or the name of a file, with replacement strings for the input. They are those of GNU parallel.
/// </summary>
internal sealed partial class CommandTemplate
{
    /// <summary>The environment variable with the number of the place where a command runs, from 1.</summary>
    public const string SlotVariable = "PAXTOR_SLOT";

    /// <summary>
    /// Words that change the shell that runs them, or that begin a longer command. They need a shell of their own.
    /// </summary>
    private static readonly HashSet<string> ShellWords = new(
        (
            ". : alias bg bind break builtin caller case cd command compgen complete compopt continue declare dirs "
            + "disown do done elif else enable esac eval exec exit export fc fg fi for function getopts hash help "
            + "history if in jobs kill let local logout mapfile popd pushd read readarray readonly return select set "
            + "shift shopt source suspend then time times trap type typeset ulimit umask unalias unset until wait while"
        ).Split(' '),
        StringComparer.Ordinal
    );

    private readonly List<Part> parts = [];

    private CommandTemplate(string text)
    {
        int end = 0;
        foreach (Match match in Replacements().Matches(text))
        {
            if (match.Groups["code"].Success)
                throw new PaxtorConfigurationException(
                    $"{match.Value}: Perl expressions are not supported. Use the replacement strings listed in "
                        + "--help, or transform the value in the command."
                );
            if (match.Index > end)
                parts.Add(new Part(text[end..match.Index], null, 0));
            string index = match.Groups["index"].Value;
            parts.Add(
                new Part(
                    match.Value,
                    match.Groups["kind"].Value,
                    index.Length > 0 ? int.Parse(index, CultureInfo.InvariantCulture) : 0
                )
            );
            end = match.Index + match.Length;
        }

        if (end < text.Length)
            parts.Add(new Part(text[end..], null, 0));
        IsSimple =
            parts is [{ Kind: null } first, ..]
            && parts.TrueForAll(static p => p.Kind is not null || SimpleText().IsMatch(p.Text))
            && FirstWord().Match(parts.Count == 1 ? first.Text + " " : first.Text) is { Success: true } word
            && !ShellWords.Contains(word.Groups[1].Value);
    }

    /// <summary>
    /// Whether the command is one program with its arguments, without quotes, pipes and such. It needs no shell of its
    /// own.
    /// </summary>
    public bool IsSimple { get; }

    /// <summary>Whether there is a replacement string.</summary>
    public bool HasReplacements => parts.Exists(static p => p.Kind is not null);

    /// <summary>Reads the words of a command. The input is appended if there is no replacement string.</summary>
    /// <param name="words">The words. If there are none, each input is a command.</param>
    /// <exception cref="PaxtorConfigurationException">A replacement string is not supported.</exception>
    public static CommandTemplate Command(IEnumerable<string> words)
    {
        string text = ByteText.From(string.Join(' ', words));
        CommandTemplate template = new(text);
        return template.HasReplacements || text.Length == 0 ? template : new CommandTemplate(text + " {}");
    }

    /// <summary>Reads the name of a file.</summary>
    /// <exception cref="PaxtorConfigurationException">A replacement string is not supported.</exception>
    public static CommandTemplate File(string text) => new(ByteText.From(text));

    /// <summary>Returns the command for an input, with quoted values.</summary>
    /// <param name="values">The values of the input, as <see cref="ByteText"/>.</param>
    /// <param name="number">The number of the input, from 1.</param>
    public string Fill(string[] values, int number) =>
        parts.Count == 0 ? string.Join(' ', values) : Fill(values, number, ByteText.Quote);

    /// <summary>Returns the name of a file for an input, with the values as they are.</summary>
    /// <inheritdoc cref="Fill(string[], int)"/>
    public string FillFile(string[] values, int number) => Fill(values, number, static v => v);

    private string Fill(string[] values, int number, Func<string, string> quote)
    {
        StringBuilder text = new();
        foreach (Part part in parts)
        {
            switch (part.Kind)
            {
                case null:
                    text.Append(part.Text);
                    break;
                case "#":
                    text.Append(CultureInfo.InvariantCulture, $"{number}");
                    break;
                case "%":
                    text.Append('$').Append(SlotVariable);
                    break;
                default:
                    IEnumerable<string> chosen =
                        part.Index == 0 ? values
                        : part.Index <= values.Length ? [values[part.Index - 1]]
                        : [];
                    text.AppendJoin(' ', chosen.Select(v => quote(Change(v, part.Kind))));
                    break;
            }
        }

        return text.ToString();
    }

    private static string Change(string value, string kind)
    {
        int slash = value.LastIndexOf('/');
        return kind switch
        {
            "." => WithoutExtension(value),
            "/" => value[(slash + 1)..],
            "//" => slash switch
            {
                < 0 => ".",
                0 => "/",
                _ => value[..slash],
            },
            "/." => WithoutExtension(value[(slash + 1)..]),
            _ => value,
        };
    }

    private static string WithoutExtension(string path)
    {
        int dot = path.LastIndexOf('.');
        return dot > path.LastIndexOf('/') && dot < path.Length - 1 ? path[..dot] : path;
    }

    [GeneratedRegex(@"\{(?:(?<index>[1-9][0-9]{0,3})?(?<kind>//|/\.|/|\.|)|(?<kind>[#%]))\}|(?<code>\{=.*?=\})")]
    private static partial Regex Replacements();

    [GeneratedRegex(@"\A[A-Za-z0-9_./:,+@%^= -]*\z")]
    private static partial Regex SimpleText();

    [GeneratedRegex(@"\A([A-Za-z0-9_./+-]+) ")]
    private static partial Regex FirstWord();

    /// <summary>A text, or a replacement string if <c>Kind</c> is set. <c>Index</c> is 0 for all values.</summary>
    private readonly record struct Part(string Text, string? Kind, int Index);
}
