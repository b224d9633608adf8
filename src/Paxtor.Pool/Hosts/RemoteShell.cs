namespace Paxtor.Pool.Hosts;

/// <summary>A program that runs a command on another host. Two are equal if they run the same words.</summary>
/// <param name="Program">The program.</param>
/// <param name="Arguments">Its arguments before the host and the command.</param>
internal sealed record RemoteShell(string Program, IReadOnlyList<string> Arguments)
{
    /// <summary>Overrides what the user's configuration may set for interactive logins.</summary>
    private static readonly string[] PlainSession =
    [
        // With "auto", the first ssh would carry all others, and its end would be theirs. It still uses a shared
        // connection that the user has opened.
        "ControlMaster=no",
        // A terminal would echo the worker's secret, and alter the bytes of its program.
        "RequestTTY=no",
        "RemoteCommand=none",
        // A local command shares ssh's standard input and output.
        "PermitLocalCommand=no",
        // Only the first connection gets the ports of the user's forwardings.
        "ExitOnForwardFailure=no",
        // OpenSSH before 8.7 lacks the next three. A list of them would replace the user's own IgnoreUnknown.
        "IgnoreUnknown=*",
        "SessionType=default",
        "StdinNull=no",
        "ForkAfterAuthentication=no",
    ];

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
        // The user's ClearAllForwardings would also remove these. Wrappers may not take -o.
        string[] options = forwards is [] ? PlainSession : ["ClearAllForwardings=no", .. PlainSession];
        IEnumerable<string> plain = IsOpenSsh(Name) ? options.SelectMany(static o => (string[])["-o", o]) : [];
        return [.. Arguments, .. forwards, .. plain, host, ForLoginShell(script)];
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
