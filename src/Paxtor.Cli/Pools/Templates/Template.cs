using System.Text;

namespace Paxtor.Cli.Pools;

/// <summary>A text with placeholders, such as a tag or the name of a file. Values are inserted as they are.</summary>
internal sealed class Template
{
    /// <param name="text">The text, as <see cref="ByteText"/>.</param>
    /// <param name="syntax">The placeholders that exist.</param>
    /// <exception cref="PaxtorConfigurationException">A placeholder is not supported.</exception>
    public Template(string text, PlaceholderSyntax syntax)
    {
        StringBuilder rest = new();
        List<Placeholder> found = [];
        for (int at = 0; at < text.Length; )
        {
            Placeholder? next = PlaceholderAt(text.AsSpan(at), syntax);
            if (next is not null)
                found.Add(next);
            rest.Append(next is null ? text[at] : ShellLexer.Hole);
            at += next?.Text.Length ?? 1;
        }

        (Text, Placeholders) = (rest.ToString(), found);
    }

    /// <summary>The text, with a <see cref="ShellLexer.Hole"/> for each placeholder.</summary>
    public string Text { get; }

    public IReadOnlyList<Placeholder> Placeholders { get; }

    /// <summary>Returns the text, with spaces between the values of a placeholder.</summary>
    /// <param name="filling">The values.</param>
    /// <param name="write">Changes each value, such as by quoting it.</param>
    public string Fill(Filling filling, Func<string, string>? write = null) =>
        Fill(p =>
            string.Join(
                ' ',
                p.Positions(filling.Values.Length).Select(i => p.TextAt(i, filling)).Select(write ?? (static v => v))
            )
        );

    /// <summary>Returns one text for each value that <c>{}</c> stands for, as for the names of files.</summary>
    /// <param name="filling">The values.</param>
    /// <param name="write">Changes each value.</param>
    public IEnumerable<string> FillEach(Filling filling, Func<string, string> write) =>
        Placeholders.Any(static p => p.Index == 0)
            ? Enumerable
                .Range(0, filling.Values.Length)
                .Select(each =>
                    Fill(p =>
                        string.Concat(
                            (p.Index == 0 ? [each] : p.Positions(filling.Values.Length)).Select(i =>
                                write(p.TextAt(i, filling))
                            )
                        )
                    )
                )
            : [Fill(filling, write)];

    private static Placeholder? PlaceholderAt(ReadOnlySpan<char> text, PlaceholderSyntax syntax)
    {
        if (syntax.Replacement is { } own && text.StartsWith(own, StringComparison.Ordinal))
            return Placeholder.OfValue(own, 0, static v => v);
        if (text[0] != '{')
            return null;
        if (text[1..].TrimStart("-0123456789 ") is ['=', .. var code] && code.IndexOf("=}") is >= 0 and var length)
            throw new PaxtorConfigurationException(
                $"{{={ByteText.ToText(code[..length].ToString())}=}}: Perl expressions are not supported. Use the "
                    + "placeholders in --help, such as {/old/new} with --plus, or transform the value in the command."
            );
        int end = text[1..].IndexOfAny('{', '}') + 1;
        return text[end] == '}' ? Placeholder.Parse(text[1..end].ToString(), syntax) : null;
    }

    private string Fill(Func<Placeholder, string> replace)
    {
        StringBuilder result = new();
        int next = 0;
        foreach (char c in Text)
            _ = c == ShellLexer.Hole ? result.Append(replace(Placeholders[next++])) : result.Append(c);
        return result.ToString();
    }
}
