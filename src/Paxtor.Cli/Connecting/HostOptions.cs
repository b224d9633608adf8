using System.CommandLine;
using Paxtor.Foundation.Text;
using Paxtor.Node;
using Paxtor.Pool.Hosts;
using Paxtor.Transport;

namespace Paxtor.Cli.Connecting;

/// <summary>The options that name the hosts of a pool, and say how they and the master reach each other.</summary>
internal sealed class HostOptions
{
    private readonly Option<string[]> hosts = new("--host")
    {
        Description =
            "A worker host, or host:count to run that many concurrent jobs on it. Can be repeated. "
            + "Overrides the hosts file.",
        HelpName = "host[:count]",
    };

    private readonly Option<string?> file = new("--hosts", "-f")
    {
        Description = "The hosts file, or - for standard input.",
        HelpName = "file",
    };

    private readonly Option<string[]> logins = new("--sshlogin", "-S")
    {
        Description =
            "Hosts as for GNU parallel, separated by commas: [@group/][count/][command ][user@]host[:port], or : for "
            + "this machine. Can be repeated.",
        HelpName = "logins",
    };

    private readonly Option<string[]> loginFiles = new("--sshloginfile", "--slf")
    {
        Description = "A file with one --sshlogin per line; .. is ~/.parallel/sshloginfile. Can be repeated.",
        HelpName = "file",
    };

    private readonly Option<string?> ssh = new("--ssh")
    {
        Description =
            "The command that runs commands on other hosts, such as 'ssh -i key'. Default: ssh, or for logins "
            + "$PARALLEL_SSH.",
        HelpName = "command",
    };

    private readonly Option<string?> master = new("--master-host")
    {
        Description = "The name or address at which other hosts reach this machine. Default: its host name.",
        HelpName = "host",
    };

    /// <summary>What was read last. A source may be a pipe, which can be read only once.</summary>
    private Named? named;

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        foreach (Option option in (Option[])[hosts, file, logins, loginFiles, ssh, master])
            command.Add(option);
    }

    /// <summary>Whether hosts are named by an option, or by a hosts file in one of the usual places.</summary>
    public bool AreNamed(ParseResult parsed) =>
        parsed.GetValue(hosts) is { Length: > 0 }
        || parsed.GetValue(file) is not null
        || HasLogins(parsed)
        || HostsFile.Search(HostsFile.Directories) is not null;

    /// <summary>Whether the only host is the login <c>:</c>, so that no pool is needed.</summary>
    /// <exception cref="PaxtorConfigurationException">As for <see cref="Apply"/>.</exception>
    public bool IsOnlyHere(ParseResult parsed) => HasLogins(parsed) && Read(parsed).IsOnlyHere;

    /// <summary>Reads the hosts, and sets them. Each source is read once, however often this is called.</summary>
    /// <exception cref="PaxtorConfigurationException">
    /// There is no hosts file, it cannot be read, or an option is wrong.
    /// </exception>
    public void Apply(ParseResult parsed, PoolOptions options)
    {
        options.Hosts = Read(parsed).Hosts;
        options.SharesSettings = false;
        RemoteShell remote = ShellOf(parsed);
        (options.RemoteShell, options.RemoteShellArguments) = (remote.Program, remote.Arguments);
        if (TypedText.Unpad(parsed.GetValue(master)) is not { } given)
            return;
        options.Host = HostsParser.WithoutBrackets(given);
        if (!NodeName.IsValid("x@" + options.Host) || !HostsParser.IsNameOrAddress(options.Host))
            throw new PaxtorConfigurationException(
                $"--master-host is '{given}'; expected a host name or an address, without a port."
            );
    }

    /// <summary>Call it if standard input has other data.</summary>
    /// <exception cref="PaxtorConfigurationException">The hosts are to be read from there too.</exception>
    public void RefuseStandardInput(ParseResult parsed)
    {
        string?[] sources =
        [
            parsed.GetValue(file),
            .. parsed.GetValue(loginFiles) ?? [],
            .. parsed.GetValue(logins) ?? [],
        ];
        if (sources.Contains("-"))
            throw new PaxtorConfigurationException(
                "Standard input cannot have both the hosts and the input. Put one into a file."
            );
    }

    private bool HasLogins(ParseResult parsed) =>
        parsed.GetValue(logins) is { Length: > 0 } || parsed.GetValue(loginFiles) is { Length: > 0 };

    private Named Read(ParseResult parsed)
    {
        if (named?.Parsed == parsed)
            return named;
        try
        {
            string? path = SettingText.CleanPath(parsed.GetValue(file));
            IReadOnlyList<PoolHost> own =
                parsed.GetValue(hosts) is { Length: > 0 } given ? [.. given.Select(HostOf)]
                : path is not null ? HostsParser.Parse(TextOf(path), NameOf(path))
                : HasLogins(parsed) ? []
                : HostsFile.Read(null);
            SshLogins? more = HasLogins(parsed) ? ReadLogins(parsed) : null;
            return named = new Named(parsed, [.. own, .. more?.Hosts ?? []], own.Count == 0 && more!.IsOnlyHere);
        }
        catch (PoolException e)
        {
            throw new PaxtorConfigurationException(e.Message, e);
        }
    }

    private SshLogins ReadLogins(ParseResult parsed)
    {
        string? command = parsed.GetValue(ssh) ?? Environment.GetEnvironmentVariable("PARALLEL_SSH");
        SshLogins read = new(
            string.IsNullOrWhiteSpace(command) ? null : SshCommand.Parse(command),
            ShellOf(parsed),
            TextOf
        );
        foreach (string list in parsed.GetValue(logins) ?? [])
            read.AddList(list, "--sshlogin");
        foreach (string path in parsed.GetValue(loginFiles) ?? [])
            read.AddFile(SettingText.CleanPath(path) ?? path);
        return read;
    }

    private RemoteShell ShellOf(ParseResult parsed)
    {
        PoolOptions defaults = new();
        string? command = parsed.GetValue(ssh);
        return string.IsNullOrWhiteSpace(command)
            ? new RemoteShell(defaults.RemoteShell, defaults.RemoteShellArguments)
            : SshCommand.Parse(command);
    }

    private static string NameOf(string path) => path == "-" ? "standard input" : path;

    private static string TextOf(string path) =>
        HostsFile.ReadText(NameOf(path), () => path == "-" ? Console.OpenStandardInput() : File.OpenRead(path));

    /// <summary>Reads a host, or host:count.</summary>
    private static PoolHost HostOf(string given)
    {
        string text = TypedText.Unpad(given) ?? given;
        (string name, string? suffix) = HostsParser.SplitAtColon(text);
        PoolHost host = new(name.Trim('[', ']'));
        if (suffix is not null)
            host =
                int.TryParse(suffix, out int count) && count > 0
                    ? host with
                    {
                        Slots = count,
                    }
                    : throw new PaxtorConfigurationException($"--host {text}: expected a slot count after the colon.");
        return HostList.Problem(host) is { } problem
            ? throw new PaxtorConfigurationException($"--host: {problem}")
            : host;
    }

    private sealed record Named(ParseResult Parsed, IReadOnlyList<PoolHost> Hosts, bool IsOnlyHere);
}
