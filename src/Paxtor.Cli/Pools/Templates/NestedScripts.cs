namespace Paxtor.Cli.Pools;

/// <summary>
/// Knows the programs that pass some of their arguments to a shell: <c>sh -c</c>, <c>ssh</c>, <c>eval</c> and the like.
/// A value there is read twice, so it is quoted twice.
/// </summary>
internal static class NestedScripts
{
    /// <summary>The options of ssh that take a value.</summary>
    private const string SshValues = "BbcDEeFIiJLlmOoPpQRSWw";

    /// <summary>Whether the word after these is the name of a command.</summary>
    public static bool IsCommandNext(List<Word> words) => words.TrueForAll(static w => IsPrefix(w.ToString()));

    /// <summary>Returns the words that are a script, or none if a shell runs its standard input.</summary>
    /// <param name="words">A command.</param>
    /// <param name="own">The shell that runs the command.</param>
    /// <returns>Null if the command starts no shell.</returns>
    public static (List<Word> Script, Dialect Reader)? Find(List<Word> words, Dialect own)
    {
        string[] texts = [.. words.Select(static w => w.ToString())];
        int start = Array.FindIndex(texts, static t => !IsPrefix(t));
        bool isWrapped = false;
        for (int at = 0; at < texts.Length; at++)
        {
            // Elsewhere, as in `grep ssh {}`, the word is only an argument.
            bool isProgram = at == start || isWrapped;
            string name = Placeholder.NameOf(texts[at]);
            isWrapped |= at <= start && IsWrapper(name);
            if (ShellWords.DialectOf(name) is { } dialect)
            {
                int script = at + 1;
                while (
                    script < texts.Length
                    && (texts[script] is ['-' or '+', ..] || texts[script - 1] is ['-' or '+', .., 'o' or 'O'])
                )
                    script++;
                if (script < texts.Length && texts[at..script].Any(IsScriptOption))
                    return ([words[script]], dialect);
                if (isProgram && (script == texts.Length || texts[at..script].Contains("-s")))
                    return ([], dialect);
            }
            else if (isProgram && name is "su" or "runuser" or "flock" or "script" or "sg")
            {
                if (Array.FindIndex(texts, at, IsScriptOption) is >= 0 and var option && option + 1 < texts.Length)
                    return ([words[option + 1]], Dialect.Posix);
            }
            else if (isProgram && name is "ssh" or "rsh" or "autossh")
            {
                List<Word> remote = words[AfterOptions(texts, AfterOptions(texts, at + 1, SshValues) + 1, SshValues)..];
                return
                    remote is [var shell, ..]
                    && remote.TrueForAll(static w => w.Holes.Count == 0)
                    && ShellWords.DialectOf(shell.ToString()) is { } reader
                    ? ([], reader)
                    : (remote, Dialect.Posix);
            }
            else if (isProgram && name == "watch" && !texts.Contains("-x"))
            {
                return (words[AfterOptions(texts, at + 1, "n")..], Dialect.Posix);
            }
            else if (texts.AsSpan(at) is ["pool", "run", var line] && line.Contains(' ', StringComparison.Ordinal))
            {
                return ([words[^1]], own);
            }
            else if (at == start && name is "eval" or "trap" && at + 1 < texts.Length)
            {
                return (name == "eval" ? words[(at + 1)..] : [words[at + 1]], own);
            }
        }

        return null;
    }

    private static int AfterOptions(string[] texts, int at, string withValues)
    {
        while (at < texts.Length && texts[at] is ['-', ..] option)
            at += option.AsSpan().IndexOfAny(withValues) == option.Length - 1 ? 2 : 1;
        return Math.Min(at, texts.Length);
    }

    private static bool IsScriptOption(string word) =>
        word == "--command"
        || word is ['-', not '-', ..] && word.Length <= 6 && word.Contains('c', StringComparison.Ordinal);

    /// <summary>Whether a word is an assignment, or a keyword or the like that a command follows.</summary>
    private static bool IsPrefix(string word) =>
        word
            is "if"
                or "then"
                or "elif"
                or "else"
                or "while"
                or "until"
                or "do"
                or "!"
                or "{"
                or "time"
                or "exec"
                or "sudo"
                or "nohup"
        || word.IndexOf('=', StringComparison.Ordinal) is > 0 and var equals
            && word[..equals].All(static c => char.IsAsciiLetterOrDigit(c) || c == '_');

    /// <summary>Whether a program runs another one that its arguments name.</summary>
    private static bool IsWrapper(string name) =>
        name
            is "sudo"
                or "doas"
                or "env"
                or "command"
                or "timeout"
                or "time"
                or "nice"
                or "ionice"
                or "setsid"
                or "stdbuf"
                or "sshpass"
                or "xargs"
                or "busybox";
}
