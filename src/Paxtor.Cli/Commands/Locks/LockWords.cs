using System.CommandLine;
using System.CommandLine.Parsing;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Text;
using Paxtor.Foundation.Unix;
using Paxtor.Transport;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Reads the command line of <c>paxtor lock</c>, in its own form or in that of flock(1), and rewrites it as
/// <c>lock OPTIONS -- KEY COMMAND</c>, which the parser cannot misread. A line that has two readings is refused: the
/// command could run under the wrong key, and so exclude nobody.
/// </summary>
internal sealed class LockWords
{
    /// <summary>The options that flock has too, by their letters.</summary>
    private const string FlockLetters = "nwsxeEcouFV";

    /// <summary>Up to this length, a word such as <c>-nz</c> or <c>-w5s</c> is a mistyped option, not a key.</summary>
    private const int MaxTypoLength = 6;

    private const int MaxFiles = 100;
    private const int MaxFileLength = 1 << 20;

    private const string Usage = "Usage: paxtor lock [OPTIONS] KEY -- COMMAND";

    private readonly Command command;
    private readonly List<string> options = [];

    /// <summary>The values of options by their long names. As with flock, the last one counts.</summary>
    private readonly Dictionary<string, string> last = new(StringComparer.Ordinal);

    private string[] words;
    private string[] raw;
    private int at = 1;
    private int files;
    private string? key;
    private string? line;
    private bool isFlock;
    private bool wantsHelp;
    private bool mayListEndpoints;

    /// <summary>A word that was read as the value of <c>-n</c>, but may be the key.</summary>
    private string? doubtful;

    private LockWords(Command command, string[] words, string[] raw) =>
        (this.command, this.words, this.raw) = (command, words, raw);

    /// <summary>Rewrites a command line that begins with <c>lock</c>.</summary>
    /// <param name="root">All commands.</param>
    /// <param name="args">The command line, for the key and the options.</param>
    /// <param name="raw">The same with its original bytes, for the command.</param>
    /// <exception cref="FormatException">The line is wrong or ambiguous.</exception>
    /// <exception cref="FileNotFoundException">The line has <c>-c</c>, and there is no shell.</exception>
    public static string[] Rewrite(RootCommand root, string[] args, string[] raw) =>
        new LockWords(root.Subcommands.Single(static c => c.Name == LockCommand.Name), args, raw).Rewrite();

    private string[] Rewrite()
    {
        while (at < words.Length && words[at] != "--" && !wantsHelp && TryRead()) { }
        if (wantsHelp)
            return [LockCommand.Name, "--help"];
        bool isSeparated = Skip("--");
        if (doubtful is not null && (key is null || !isSeparated))
            throw Ambiguous(doubtful);
        if (string.IsNullOrEmpty(key))
            throw new FormatException(
                $"the key is {(key is null ? "missing" : "empty")}{(isSeparated ? " before '--'" : "")}. "
                    + $"{Usage}, or --key=KEY for any key."
            );
        if (!isSeparated)
            CheckCommand(key);
        if (mayListEndpoints && at < words.Length && !File.Exists(ProgramPath.Find(words[at])))
            throw new FormatException($"there is no program '{words[at]}'. Separate the --endpoints by commas.");
        if (isFlock && last.ContainsKey(LockCommand.NoWait))
            last.Remove(LockCommand.Timeout);
        foreach ((string name, string value) in last)
            Add(name, value);
        return [LockCommand.Name, .. options, "--", key, .. Program()];
    }

    private string[] Program()
    {
        if (line is null)
            return at < raw.Length ? raw[at..] : throw new FormatException($"the command is missing. {Usage}");
        if (at < raw.Length)
            throw new FormatException($"-c takes one argument, but '{words[at]}' follows. Quote the whole line.");
        string shell = Environment.GetEnvironmentVariable("SHELL") is { Length: > 0 } own ? own : CommandPlatform.Shell;
        return shell != CommandPlatform.Shell || (!OperatingSystem.IsWindows() && File.Exists(shell))
            ? [shell, "-c", line]
            : throw new FileNotFoundException(CommandPlatform.NoShell("-c", shell), shell);
    }

    /// <summary>Checks a command that no <c>--</c> precedes.</summary>
    private void CheckCommand(string given)
    {
        if (given is ['-', ..] && words.AsSpan(at).Contains("--"))
            throw Unknown(given);
        if (isFlock)
            return;
        bool hasCluster =
            options.Exists(static o => o is "--quorum" or "--engine")
            || CommandSettings.Quorum.IsInEnvironment
            || CommandSettings.Engine.IsInEnvironment;
        for (int i = at; i < words.Length && words[i] != "--"; i++)
        {
            string name = words[i].Split('=')[0];
            bool isOwn =
                name is ['-', '-', ..] ? Find(name) is not null && !LockCommand.IsOfFlock(name) && name != "--key"
                : !hasCluster ? name is ['-', 'q', ..]
                // Without its voters, the lock would be taken in another cluster.
                : name == "-q"
                    && words.ElementAtOrDefault(i + 1) is { } voters
                    && voters.Contains('@')
                    && voters.Contains(':');
            if (isOwn)
                throw new FormatException(
                    $"'{name}' follows the command, and may be meant for paxtor or for '{words[at]}'. Put paxtor's "
                        + $"options first, and '--' before the command. {Usage}"
                );
        }
    }

    /// <summary>Reads an option or the key. Returns false at the first word of the command.</summary>
    private bool TryRead()
    {
        string word = words[at++];
        if (word is "-h" or "-?" or "--help")
            wantsHelp = true;
        else if (word is ['@', .. var file] && File.Exists(file))
            Insert(file);
        else if (word is ['-', '-', ..] ? TryReadLong(word) : word is ['-', _, ..] && TryReadShort(word))
            return true;
        else if (key is null && !LooksLikeOption(word))
            key = word;
        else if (word is ['-', _, ..] || LooksLikeOption(word))
            throw Unknown(word);
        else
        {
            at--;
            return false;
        }

        return true;
    }

    /// <summary>Replaces the last word by those of its response file: a line is a comment, or has words.</summary>
    private void Insert(string file)
    {
        string[] more;
        try
        {
            if (++files > MaxFiles)
                throw new IOException($"there are more than {MaxFiles} files.");
            using FileStream stream = File.OpenRead(file);
            more =
            [
                .. TextFile
                    .ReadAll(stream, "it", MaxFileLength)
                    .Split('\r', '\n')
                    .Where(static l => !l.TrimStart().StartsWith('#'))
                    .SelectMany(CommandLineParser.SplitCommandLine),
            ];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new FormatException($"the response file {file} cannot be read: {e.Message}", e);
        }

        // As in `paxtor lock @daily ./daily`, where the script's first word would become the key.
        if (key is null && more is [not ['-', ..], ..])
            throw new FormatException(
                $"'@{file}' may be the key or a response file. "
                    + $"Write --key=@{file}, or begin that file with an option, such as --key."
            );
        at--;
        words = [.. words[..at], .. more, .. words[(at + 1)..]];
        raw = [.. raw[..at], .. more, .. raw[(at + 1)..]];
    }

    private bool TryReadLong(string word)
    {
        int end = word.AsSpan().IndexOfAny('=', ':');
        string name = end < 0 ? word : word[..end];
        Refuse(name);
        if (Find(name) is not { } option)
            return false;
        Read(name, option, end < 0 ? null : end + 1);
        return true;
    }

    /// <summary>Reads <c>-n</c>, <c>-w5</c> or <c>-xnE 3</c>; returns false for a key such as <c>-wA7_k</c>.</summary>
    private bool TryReadShort(string word)
    {
        if (TryReadName(word))
            return true;
        int valued = word.AsSpan(1).IndexOfAnyExcept("nsxeouFV") + 1;
        int start = valued + (word.ElementAtOrDefault(valued + 1) is '=' or ':' ? 2 : 1);
        if (valued > 0 && !Accepts(word[valued], word[start..]))
            return false;
        foreach (char letter in valued > 0 ? word[1..(valued + 1)] : word[1..])
        {
            string name = $"-{letter}";
            Refuse(name);
            Option option = Find(letter == 'n' ? LockCommand.NoWait : name)!;
            Read(name, option, option.ValueType != typeof(bool) && start < word.Length ? start : null);
        }

        return true;

        static bool Accepts(char letter, string value) =>
            letter switch
            {
                'w' or 't' or 'E' => value.Length == 0 || Seconds.ParseNumber(value) is not null,
                'q' => value is "" or PaxtorOptions.SingleQuorum || value.AsSpan().ContainsAny("@=:"),
                'c' => value.Length == 0,
                _ => false,
            };
    }

    /// <summary>Reads <c>-n</c> as the short form of <c>--name</c>, if a node's name follows.</summary>
    private bool TryReadName(string word)
    {
        if (word is not ['-', 'n', .. var joined])
            return false;
        string? name = joined is "" ? words.ElementAtOrDefault(at) : joined[(joined[0] is '=' or ':' ? 1 : 0)..];
        if (name is null || (TypedText.Unpad(name) is { } clean && !NodeName.IsValid(clean)))
            return false;
        if (joined is "")
        {
            at++;
            doubtful = key is null ? name : doubtful;
        }

        Add("--name", name);
        return true;
    }

    /// <param name="name">The option as it was written.</param>
    /// <param name="option">The option.</param>
    /// <param name="start">Where its value begins in the same word; null if it does not.</param>
    private void Read(string name, Option option, int? start)
    {
        bool isOfFlock = name is ['-', var letter] ? FlockLetters.Contains(letter) : LockCommand.IsOfFlock(name);
        isFlock |= isOfFlock;
        bool isSwitch = option.ValueType == typeof(bool);
        // The parser lets a switch have a value, but in "--no-wait true" at the end, true is the command.
        bool takesNext =
            start is null && (!isSwitch || (!isOfFlock && at + 1 < words.Length && bool.TryParse(words[at], out _)));
        if (takesNext && (at == words.Length || words[at++] == "--"))
            throw new FormatException($"{name} needs a value. See paxtor lock --help.");
        string value = start is null && !takesNext ? "true" : words[at - 1][(start ?? 0)..];
        if (isSwitch && !bool.TryParse(value, out _))
            throw new FormatException($"{name} takes no value, but has '{value}'.");
        mayListEndpoints |=
            option.AllowMultipleArgumentsPerToken
            && words.ElementAtOrDefault(at)?.Contains("://", StringComparison.Ordinal) == true;
        switch (option.Name)
        {
            case LockCommand.Key:
                key = key is null ? value : throw new FormatException($"there are two keys: '{key}' and '{value}'.");
                doubtful = null;
                break;
            case LockCommand.Line:
                line = raw[at - 1][(start ?? 0)..];
                break;
            case LockCommand.Exclusive:
                last.Remove(LockCommand.Shared);
                break;
            case LockCommand.NoWait or LockCommand.Timeout or LockCommand.Shared or LockCommand.ConflictExitCode:
                last[option.Name] = value;
                break;
            default:
                Add(option.Name, value);
                break;
        }
    }

    /// <summary>A separate value that begins with <c>@</c> would be read as a response file.</summary>
    private void Add(string name, string value) =>
        options.AddRange(value is ['@', ..] ? [$"{name}={value}"] : [name, value]);

    private bool Skip(string word)
    {
        bool isThere = words.ElementAtOrDefault(at) == word;
        at += isThere ? 1 : 0;
        return isThere;
    }

    private Option? Find(string name) =>
        command.Options.FirstOrDefault(option => option.Name == name || option.Aliases.Contains(name));

    private bool LooksLikeOption(string word)
    {
        if (UnknownOptions.LooksLikeOption(word, command))
            return true;
        if (word is not ['-', var letter, .. var rest] || word.Length > MaxTypoLength)
            return false;
        // As in: paxtor lock -sA_k -- command
        bool isRandom =
            words.ElementAtOrDefault(at) == "--"
            && rest.Length > 1
            && rest.Any(static c => c is '_' or >= 'A' and <= 'Z');
        return !isRandom && $"{FlockLetters}thq".Contains(letter);
    }

    private static void Refuse(string name)
    {
        if (InsteadOf(name) is { } instead)
            throw new FormatException($"flock's option '{name}' is not supported: {instead}");
    }

    private static string? InsteadOf(string name) =>
        name switch
        {
            "-u" or "--unlock" => "the lock ends with the command. To force a release: paxtor locks release KEY",
            "-F" or "--no-fork" => "paxtor must keep running to hold the lock. It relays signals to the command.",
            "-V" or "--version" => "use paxtor --version.",
            "--verbose" => "use --log Information.",
            _ => null,
        };

    private static FormatException Unknown(string word) =>
        new(
            $"unknown option '{word}'.{TypedText.Hint(word)} See paxtor lock --help. "
                + $"If it is the key, write --key={word}."
        );

    private static FormatException Ambiguous(string word) =>
        new(
            word.Length == 0
                ? $"the word after -n is empty. {Usage}"
                : $"'-n {word}' may give this node's name or the key. Write '--name {word} KEY' or '--no-wait {word}'."
        );
}
