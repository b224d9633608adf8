using System.Globalization;

namespace Paxtor.Cli.Pools;

/// <summary>What the placeholders of one command are replaced by.</summary>
/// <param name="Values">The values of the input, as <see cref="ByteText"/>.</param>
/// <param name="Number">The number of the command, from 1.</param>
/// <param name="Total">The number of all commands, if a placeholder needs it.</param>
internal sealed record Filling(string[] Values, int Number, int Total = 0);

/// <summary>A replacement string of GNU parallel.</summary>
/// <param name="Text">As the user wrote it.</param>
/// <param name="Compute">Returns its text from one value, which is empty unless it <see cref="TakesValue"/>.</param>
internal sealed record Placeholder(string Text, Func<string, Filling, string> Compute)
{
    /// <summary>The value that it takes: from 1, from -1 for the last, or 0 for all. Null for none.</summary>
    public int? Index { get; private init; }

    public bool TakesValue => Index is not null;

    public bool NeedsTotal { get; private init; }

    public bool IsSlot { get; private init; }

    /// <summary>Reads the text between braces. Null if it is no placeholder.</summary>
    /// <exception cref="PaxtorConfigurationException">It is one that is not supported.</exception>
    public static Placeholder? Parse(string body, PlaceholderSyntax syntax)
    {
        string text = $"{{{body}}}";
        foreach ((int index, string name) in syntax.Names.Index())
        {
            if (
                name.Length > 0
                && body.StartsWith(name, StringComparison.Ordinal)
                && PathPart(body[name.Length..]) is { } part
            )
                return OfValue(text, index + 1, part);
        }

        switch (body)
        {
            case "#":
                return new Placeholder(text, static (_, f) => Digits(f.Number));
            case "%":
            case "slot" when syntax.HasPlus:
                return new Placeholder(text, static (_, _) => $"{ShellWords.Slot}") { IsSlot = true };
            case "##" when syntax.HasPlus:
                return new Placeholder(text, static (_, f) => Digits(f.Total)) { NeedsTotal = true };
            case "0#" when syntax.HasPlus:
                return new Placeholder(text, static (_, f) => Digits(f.Number).PadLeft(Digits(f.Total).Length, '0'))
                {
                    NeedsTotal = true,
                };
            case "0%"
            or "choose_k"
            or "uniq"
            or "host"
            or "sshlogin"
            or "agrp"
            or "hgrp"
            or "pwd"
            or "cwd" when syntax.HasPlus:
                throw new PaxtorConfigurationException(
                    $"{text} is not supported. Compute it in the command, as with $(hostname) or $PARALLEL_JOBSLOT."
                );
        }

        int digits = body.StartsWith('-') ? 1 : 0;
        while (digits < body.Length && char.IsAsciiDigit(body[digits]))
            digits++;
        int number = 0;
        if (
            digits > 0
            && (
                digits > 5
                || !int.TryParse(body[..digits], CultureInfo.InvariantCulture, out number)
                || number == 0
                || body[0] == '0'
            )
        )
            return null;
        string kind = body[digits..];
        // With -I, the braces are text.
        if (kind.Length == 0 && syntax.Replacement is not null)
            return null;
        return (PathPart(kind) ?? (syntax.HasPlus ? PlusPlaceholders.Parse(kind) : null)) is { } change
            ? OfValue(text, number, change)
            : null;
    }

    public static Placeholder OfValue(string text, int index, Func<string, string> change) =>
        new(text, (value, _) => change(value)) { Index = index };

    /// <summary>Returns the part of a path after its last slash.</summary>
    public static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];

    /// <summary>Removes so many extensions, or none if the path has fewer.</summary>
    public static string WithoutExtensions(string path, int count)
    {
        int dot = path.Length;
        for (int i = 0; i < count && dot >= 0; i++)
            dot = path.AsSpan(0, dot).LastIndexOf('.');
        return dot > path.LastIndexOf('/') ? path[..dot] : path;
    }

    /// <summary>Returns the positions of its values among so many. One of -1 if it takes none.</summary>
    public IEnumerable<int> Positions(int count) =>
        Index switch
        {
            null => [-1],
            0 => Enumerable.Range(0, count),
            int index when Math.Abs(index) > count => [],
            int index => [index > 0 ? index - 1 : count + index],
        };

    /// <summary>Returns its text for one of its <see cref="Positions"/>.</summary>
    public string TextAt(int position, Filling filling) =>
        Compute(position < 0 ? "" : filling.Values[position], filling);

    private static Func<string, string>? PathPart(string kind) =>
        kind switch
        {
            "" => static v => v,
            "." => static v => WithoutExtensions(v, 1),
            "/" => NameOf,
            "//" => DirectoryOf,
            "/." => static v => WithoutExtensions(NameOf(v), 1),
            _ => null,
        };

    /// <summary>As dirname(1).</summary>
    private static string DirectoryOf(string path)
    {
        string trimmed = path.TrimEnd('/');
        string directory = trimmed[..(trimmed.LastIndexOf('/') + 1)].TrimEnd('/');
        return directory.Length > 0 ? directory
            : path.StartsWith('/') ? "/"
            : ".";
    }

    private static string Digits(int number) => number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>Says which placeholders there are.</summary>
/// <param name="Replacement">What stands instead of <c>{}</c>, as with <c>-I</c>.</param>
/// <param name="HasPlus">Whether those of <c>--plus</c> exist.</param>
/// <param name="Names">The names of the values, from <c>--header</c>.</param>
internal sealed record PlaceholderSyntax(string? Replacement, bool HasPlus, IReadOnlyList<string> Names)
{
    public static PlaceholderSyntax Default { get; } = new(null, false, []);
}
