using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>The shell in which the user wrote a command.</summary>
internal static class CallerShell
{
    private const int MaxAncestors = 64;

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
        if (Environment.GetEnvironmentVariable("PARALLEL_SHELL") is { Length: > 0 } chosen)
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
