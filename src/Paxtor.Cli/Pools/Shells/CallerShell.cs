using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>The shell in which the user wrote a command.</summary>
internal static class CallerShell
{
    private const int MaxAncestors = 64;

    /// <summary>Filters the errors of <c>csh -n</c>, which also objects to valid lines like <c>repeat $n</c>.</summary>
    private static readonly string[] OnlyShSyntax =
    [
        "sh",
        "-c",
        """
            LC_ALL=C "$0" -f "$@" 2>&1 |
            grep -E '^(Illegal variable name|Ambiguous output|Bad : modifier|Missing .?[}]|Too many [)]|Badly placed)'
            """,
    ];

    /// <summary>The shell that the environment names, or null. Only another one may be replaced by sh.</summary>
    public static string? Chosen => Parsing.Variables.ReadExact("PARALLEL_SHELL");

    /// <summary>Whether a variable is a function that bash has exported.</summary>
    public static bool IsFunction(string name) => name.StartsWith("BASH_FUNC_", StringComparison.Ordinal);

    /// <summary>Returns the name of the variable in which bash exports a function.</summary>
    public static string VariableOf(string function) => $"BASH_FUNC_{function}%%";

    /// <summary>Returns the variables of this process with certain names, as <see cref="OsText"/>.</summary>
    public static Dictionary<string, string> Variables(Func<string, bool> isWanted)
    {
        Dictionary<string, string> found = new(StringComparer.Ordinal);
        foreach (string variable in UserProgram.Inherited)
        {
            if (variable.Split('=', 2) is [var name, var value] && isWanted(name))
                found[name] = value;
        }

        return found;
    }

    /// <summary>
    /// Finds the shell as GNU parallel does: PARALLEL_SHELL, the nearest ancestor that is a shell, SHELL, or else sh.
    /// </summary>
    public static string Find()
    {
        if (Chosen is { } chosen)
            return chosen;
        int id = ProcessStat.IsOfThisNamespace ? Environment.ProcessId : 0;
        for (int i = 0; i < MaxAncestors && id > 0 && ProcessStat.Read(id) is { } stat; i++)
        {
            if (ShellOf(id = stat.Parent) is { } shell)
                return shell;
        }

        return
            Environment.GetEnvironmentVariable("SHELL") is { } login
            && ShellWords.DialectOf(login) is not null
            && File.Exists(login)
            ? login
            : "sh";
    }

    /// <summary>Whether sh runs a line, since it can parse it and fish or csh cannot. Warns if so.</summary>
    public static bool YieldsToSh(string shell, string line)
    {
        // For an error, fish -n may still exit with 0.
        if (
            ShellWords.DialectOf(shell) is not (Dialect.Fish or Dialect.Csh)
            || !Objects(shell, line)
            || Objects(shell, "")
            || Objects("sh", line)
        )
            return false;
        Output.Warn(
            $"{Placeholder.NameOf(shell)} cannot parse the command, so sh runs it. Set PARALLEL_SHELL=sh for that."
        );
        return true;

        static bool Objects(string shell, string line) =>
            new ShellProbe(new Dictionary<string, string>(StringComparer.Ordinal))
                .Run(
                    [.. ShellWords.DialectOf(shell) == Dialect.Csh ? OnlyShSyntax : [], shell, "-n", "-c", " " + line],
                    CancellationToken.None
                )
                .Printed != "";
    }

    /// <summary>Whether this host lacks the shell of another, which it may have in another directory.</summary>
    public static bool IsMissing(string shell) =>
        !(Path.IsPathRooted(shell) && File.Exists(shell)) && ProgramPath.Find(Placeholder.NameOf(shell)) is null;

    /// <summary>Returns the warning for a host on which sh stands in.</summary>
    public static string Lacking(string host, string shell) =>
        $"{host} has no {Placeholder.NameOf(shell)}, so sh runs commands there. Install it, or set PARALLEL_SHELL=sh.";

    private static string? ShellOf(int id)
    {
        try
        {
            // A login shell calls itself -bash. Called sh, bash behaves as sh.
            string name = ByteText.Of(File.ReadAllBytes($"/proc/{id}/cmdline")).Split('\0')[0].TrimStart('-');
            if (ShellWords.DialectOf(name) is not { } dialect)
                return null;
            return
                dialect != Dialect.Posix
                && File.ResolveLinkTarget($"/proc/{id}/exe", false)?.FullName is { } program
                && ShellWords.DialectOf(program) == dialect
                ? program
                : Placeholder.NameOf(name);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It has exited, or belongs to another user.
            return null;
        }
    }
}
