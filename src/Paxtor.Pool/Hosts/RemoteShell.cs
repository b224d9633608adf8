namespace Paxtor.Pool.Hosts;

/// <summary>A program that runs a command on another host. Two are equal if they run the same words.</summary>
/// <param name="Program">The program.</param>
/// <param name="Arguments">Its arguments before the host and the command.</param>
internal sealed record RemoteShell(string Program, IReadOnlyList<string> Arguments)
{
    /// <summary>The default of <see cref="PoolOptions.RemoteShellArguments"/>.</summary>
    public static IReadOnlyList<string> DefaultSshArguments =>
        ["-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=15"];

    /// <summary>What messages call it.</summary>
    public string Name { get; init; } = Program;

    /// <summary>Whether it is ssh, or is named like a wrapper of it, and so takes the option <c>-R</c>.</summary>
    public bool IsSsh =>
        Path.GetFileName(Name).Contains("ssh", StringComparison.OrdinalIgnoreCase)
        || Arguments.Any(static word => Path.GetFileNameWithoutExtension(word) == "ssh");

    /// <summary>Returns all arguments with which it runs a script on a host.</summary>
    /// <param name="host">The host.</param>
    /// <param name="script">The script, for <c>sh</c>.</param>
    /// <param name="forwards">Options of ssh.</param>
    public string[] ArgumentsFor(string host, string script, params string[] forwards)
    {
        // With "ControlMaster auto" in the user's configuration, the first ssh would carry all others, and its end
        // would be theirs. It still uses a shared connection that the user has opened. Wrappers may not take -o.
        string[] unshared = IsOpenSsh(Name) ? ["-o", "ControlMaster=no"] : [];
        return [.. Arguments, .. forwards, .. unshared, host, ForLoginShell(script)];
    }

    /// <summary>
    /// Returns the command by which the login shell of another host runs a script. It first ends the line that a login
    /// script may have begun. Backslashes and exclamation marks stand outside of the quotes, within which fish and csh
    /// would interpret them.
    /// </summary>
    public static string ForLoginShell(string script) =>
        $"sh -c 'echo; {string.Concat(script.Select(static c => c is '\'' or '\\' or '!' ? $"'\\{c}'" : $"{c}"))}'";

    /// <summary>Whether a program is ssh itself.</summary>
    public static bool IsOpenSsh(string program) => Path.GetFileName(program) is "ssh" or "ssh.exe";

    public bool Equals(RemoteShell? other) =>
        Program == other?.Program && Arguments.SequenceEqual(other.Arguments, StringComparer.Ordinal);

    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(string.Join(' ', [Program, .. Arguments]));
}
