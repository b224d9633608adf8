using System.Globalization;
using System.Text.RegularExpressions;
using Paxtor.Foundation.Text;
using Paxtor.Node;
using Paxtor.Pool.Platform;

namespace Paxtor.Pool.Hosts;

/// <summary>
/// Reads hosts as GNU parallel names them: <c>[@group+group/][slots/][command ][user@]host[:port]</c>. <c>:</c> is this
/// machine, and <c>@group</c> alone selects a group. Unlike in a hosts file, a login that is repeated counts once, with
/// the last slot count that is given.
/// </summary>
/// <param name="chosen">The remote shell that the user has chosen for these logins. Null for the pool's.</param>
/// <param name="ofPool">The pool's remote shell.</param>
/// <param name="readText">Returns the text of a file, or of standard input for <c>-</c>.</param>
internal sealed partial class SshLogins(RemoteShell? chosen, RemoteShell ofPool, Func<string, string> readText)
{
    private const string Here = ":";

    private readonly OrderedDictionary<string, (PoolHost Host, string[] Groups)> logins = new(StringComparer.Ordinal);
    private readonly HashSet<string> selected = new(StringComparer.Ordinal);
    private readonly HashSet<string> files = new(StringComparer.Ordinal);

    /// <summary>The hosts in the selected groups, or all if no group is selected.</summary>
    /// <exception cref="PoolException">There is none.</exception>
    public IReadOnlyList<PoolHost> Hosts =>
        Used.Select(login => logins[login].Host).ToArray() is { Length: > 0 } hosts
            ? hosts
            : throw new PoolException(
                selected.Count > 0
                    ? $"No login is in the group @{string.Join(" or @", selected)}. Add one, as in @group/host."
                    : "--sshlogin and --sshloginfile name no hosts. Add one, or ':' for this machine."
            );

    /// <summary>Whether <c>:</c> is the only login in use.</summary>
    public bool IsOnlyHere => Used.SequenceEqual([Here], StringComparer.Ordinal);

    private IEnumerable<string> Used =>
        logins.Where(l => selected.Count == 0 || selected.Overlaps(l.Value.Groups)).Select(static l => l.Key);

    /// <summary>Adds logins that are separated by commas or lines. <c>\,</c> and <c>,,</c> stand for a comma.</summary>
    /// <param name="text">The logins.</param>
    /// <param name="source">Where they stand, for messages.</param>
    /// <exception cref="PoolException">A login is malformed, or a file cannot be read.</exception>
    public void AddList(string text, string source)
    {
        foreach (string line in HostsFile.Lines(text))
        {
            foreach (string item in EscapedComma().Replace(Comment().Replace(line, ""), "\n").Split(','))
            {
                string login = item.Replace('\n', ',').Trim();
                if (login is ".." or "-")
                    AddFile(login);
                else if (login.Length > 0 && Add(login) is { } problem)
                    throw new PoolException($"{source}: {SettingText.Show(problem)}");
            }
        }
    }

    /// <summary>
    /// Adds the logins in a file. <c>..</c> is the user's file, <c>.</c> the system's, and <c>-</c> standard input.
    /// </summary>
    /// <exception cref="PoolException">A login is malformed, or a file cannot be read.</exception>
    public void AddFile(string name)
    {
        string path = name switch
        {
            "-" => name,
            "." => "/etc/parallel/sshloginfile",
            ".." => InSettings("sshloginfile") ?? Path.Combine(UserHome.Directory(), ".parallel", "sshloginfile"),
            _ => Path.Exists(name) ? name : InSettings(name) ?? name,
        };
        // A file may name itself.
        if (!files.Add(path))
            return;
        int number = 0;
        foreach (string line in HostsFile.Lines(readText(path)))
            AddList(line, $"{(path == "-" ? "standard input" : path)}, line {++number}");
    }

    /// <summary>Finds a file in the directories of GNU parallel's settings.</summary>
    private static string? InSettings(string name)
    {
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        string config = Environment.GetEnvironmentVariable("XDG_CONFIG_HOME") ?? Path.Combine(home, ".config");
        string?[] directories =
        [
            Environment.GetEnvironmentVariable("PARALLEL_HOME"),
            Path.Combine(config, "parallel"),
            Path.Combine(home, ".parallel"),
        ];
        return directories.OfType<string>().Select(d => Path.Combine(d, name)).FirstOrDefault(File.Exists);
    }

    /// <returns>What is wrong with the login, or null.</returns>
    private string? Add(string text)
    {
        GroupCollection parts = Login().Match(text).Groups;
        string[] groups = parts["groups"].Value.Split('+', StringSplitOptions.RemoveEmptyEntries);
        string login = parts["login"].Value;
        if (groups.Length > 0 && login.Length == 0 && !parts["slots"].Success)
        {
            selected.UnionWith(groups);
            return null;
        }

        int space = login.LastIndexOf(' ');
        string command = login[..(space + 1)].Trim();
        string target = login[(space + 1)..];
        if (target.LastIndexOf('@') is > 0 and var at && target.AsSpan(0, at).Contains(':'))
            return "a password in a login is not supported. Use a key, or --ssh 'sshpass -e ssh'.";
        // After an invisible character, a comment would be a command and a host.
        if (text.EnumerateRunes().Any(VisibleText.IsHidden))
            return $"'{text}' has an invisible character. Delete it, or type a plain space.";
        (string name, string? port) = PortAfterAddress().Match(target) is { Success: true } address
            ? (HostsParser.WithoutBrackets(address.Groups["host"].Value), address.Groups["port"].Value)
            : HostsParser.SplitAtColon(target);
        if (login != Here && (!HostsParser.IsNameOrAddress(name) || name.All(char.IsAsciiDigit)))
            return $"'{text}' does not end with a host. Write [slots/][command ][user@]host[:port], as in 4/me@host.";
        if (port is not null && CountOf(port) is not (> 0 and <= ushort.MaxValue))
            return $"'{port}' is not a valid port. A slot count goes before the host, as in 4/{name}.";
        int? slots = CountOf(parts["slots"].Value);
        if (slots is null && parts["slots"].Success)
            return $"'{parts["slots"].Value}' is not a valid slot count.";
        PoolHost host = login == Here ? new("localhost", slots) : new(name, slots) { Shell = ShellOf(command, port) };
        if (HostList.Problem(host) is { } problem)
            return problem;
        (PoolHost? known, string[]? its) = logins.GetValueOrDefault(login);
        logins[login] = (
            host with
            {
                Slots = slots ?? known?.Slots,
            },
            [.. (its ?? [login]).Union(groups, StringComparer.Ordinal)]
        );
        return null;
    }

    private RemoteShell? ShellOf(string command, string? port)
    {
        RemoteShell? shell = command.Length > 0 ? SshCommand.Parse(command) : chosen;
        if (port is null)
            return shell;
        shell ??= ofPool;
        return shell with { Arguments = [.. shell.Arguments, "-p", port] };
    }

    private static int? CountOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? count : null;

    [GeneratedRegex(@"\A(@(?<groups>[^/]+)/?)?((?<slots>[0-9]+)/)? *(?<login>.*)\z")]
    private static partial Regex Login();

    /// <summary>An IPv6 address, and a port after <c>p</c>, <c>#</c> or a dot.</summary>
    [GeneratedRegex(@"\A(?<host>([^@]+@)?\[?[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:]*\]?)[p#.](?<port>[0-9]+)\z")]
    private static partial Regex PortAfterAddress();

    [GeneratedRegex(@"(\A| )#.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"\\,|,,")]
    private static partial Regex EscapedComma();
}
