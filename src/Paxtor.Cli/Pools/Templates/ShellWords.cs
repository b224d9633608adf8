using System.Text;

namespace Paxtor.Cli.Pools;

/// <summary>The families of shells whose quoting differs.</summary>
internal enum Dialect
{
    /// <summary><c>sh</c>, which may or may not know <c>$'…'</c>.</summary>
    Posix,

    /// <summary>bash, zsh and ksh.</summary>
    Bash,
    Fish,
    Csh,
}

/// <summary>Quotes and splits the words of a shell command, as <see cref="ByteText"/>.</summary>
internal static class ShellWords
{
    /// <summary>Stands for the number of the slot until a command has one. No input contains it.</summary>
    public const char Slot = '\0';

    /// <summary>The environment variable with the number of the slot, from 1.</summary>
    public const string SlotVariable = "PAXTOR_SLOT";

    /// <summary>Words that a shell runs by itself, even where a program of that name exists.</summary>
    private const string BuiltIn =
        " [ alias bg cd command echo enable eval exec exit false fc fg getopts hash jobs kill let login logout newgrp "
        + "print printf pwd read set test time times true type ulimit umask unalias wait watch which ";

    public static bool IsBuiltIn(string word) => BuiltIn.Contains($" {word} ", StringComparison.Ordinal);

    /// <summary>Returns the dialect of a shell, by its name or path. Null if it is no known shell.</summary>
    public static Dialect? DialectOf(string shell) =>
        shell[(shell.LastIndexOf('/') + 1)..] switch
        {
            "sh" or "dash" or "ash" or "posh" or "yash" => Dialect.Posix,
            "bash" or "zsh" or "ksh" or "ksh93" or "mksh" or "lksh" => Dialect.Bash,
            "fish" => Dialect.Fish,
            "csh" or "tcsh" or "bsd-csh" => Dialect.Csh,
            _ => null,
        };

    /// <summary>Whether a value is not empty, and has only letters, digits, <c>_./+-</c> and some more.</summary>
    public static bool IsPlain(string value, string more = "")
    {
        foreach (char c in value)
        {
            if (
                !char.IsAsciiLetterOrDigit(c)
                && c is not ('_' or '.' or '/' or '+' or '-' or Slot)
                && !more.Contains(c, StringComparison.Ordinal)
            )
                return false;
        }

        return value.Length > 0;
    }

    /// <summary>Quotes a word if it needs that. For POSIX shells, the text is that of GNU parallel.</summary>
    public static string Quote(string value, Dialect dialect = Dialect.Posix)
    {
        if (IsPlain(value))
            return value;
        string quoted = $"'{InsideQuotes(value, dialect)}'";
        return dialect is Dialect.Fish or Dialect.Csh || value.Length == 0
            ? quoted
            : quoted[(value[0] == '\'' ? 2 : 0)..^(value[^1] == '\'' ? 2 : 0)];
    }

    /// <summary>Escapes a value for a place between single quotes.</summary>
    public static string InsideQuotes(string value, Dialect dialect) =>
        dialect switch
        {
            Dialect.Fish => Replace(Replace(value, "\\", @"\\"), "'", @"\'"),
            Dialect.Csh => string.Concat(
                value.Select(static c =>
                    c switch
                    {
                        '\'' or '!' or '\\' => $@"'\{c}'",
                        '\n' => "\\\n",
                        _ => c.ToString(),
                    }
                )
            ),
            _ => Replace(value, "'", "'\"'\"'"),
        };

    /// <summary>Splits a POSIX command that has only plain and quoted words. Null if it needs a shell.</summary>
    public static List<string>? Split(string command)
    {
        List<string> words = [];
        StringBuilder? word = null;
        for (int at = 0; at <= command.Length; at++)
        {
            char c = at < command.Length ? command[at] : ' ';
            if (c == ' ')
            {
                if (word is not null)
                    words.Add(word.ToString());
                word = null;
                continue;
            }

            word ??= new StringBuilder();
            if (c is '\'' or '"')
            {
                int end = command.IndexOf(c, at + 1);
                if (end < 0 || c == '"' && command.AsSpan(at, end - at).ContainsAny('$', '`', '\\'))
                    return null;
                word.Append(command, at + 1, end - at - 1);
                at = end;
            }
            else if (
                char.IsAsciiLetterOrDigit(c)
                || c is '_' or '.' or '/' or '+' or '-' or ':' or ',' or '@' or '%'
                // Not an assignment, nor zsh's =program.
                || c == '=' && words.Count > 0 && word.Length > 0
            )
            {
                word.Append(c);
            }
            else
            {
                return null;
            }
        }

        return words;
    }

    private static string Replace(string text, string old, string by) =>
        text.Replace(old, by, StringComparison.Ordinal);
}
