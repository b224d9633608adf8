using System.CommandLine;
using Paxtor.Node;
using Paxtor.Pool.Workers;

namespace Paxtor.Cli.Commands;

/// <summary>The options that name the hosts of a pool.</summary>
internal sealed class HostOptions
{
    private readonly Option<string[]> hosts = new("--host")
    {
        Description =
            "A worker host, or host:count to run that many concurrent jobs on it. Can be repeated. "
            + "Overrides the hosts file.",
        HelpName = "host[:count]",
    };

    private readonly Option<string?> file = new("--hosts", "--hosts-file", "-f")
    {
        Description = "The hosts file.",
        HelpName = "file",
    };

    private readonly Option<string?> shell = new("--remote-shell")
    {
        Description = "The program used to run commands on other hosts. Default: ssh.",
        HelpName = "program",
    };

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        command.Add(hosts);
        command.Add(file);
        command.Add(shell);
    }

    /// <summary>Whether hosts are named by an option, or by a hosts file in one of the usual places.</summary>
    public bool AreNamed(ParseResult parsed) =>
        parsed.GetValue(hosts) is { Length: > 0 }
        || parsed.GetValue(file) is not null
        || HostsFile.Search(HostsFile.Directories) is not null;

    /// <summary>Reads the hosts, and sets them.</summary>
    /// <exception cref="PaxtorConfigurationException">
    /// There is no hosts file, it cannot be read, or an option is wrong.
    /// </exception>
    public void Apply(ParseResult parsed, PoolOptions options)
    {
        try
        {
            options.Hosts = parsed.GetValue(hosts) is { Length: > 0 } given
                ? [.. given.Select(static host => HostOf(SettingText.Clean(host) ?? host))]
                : HostsFile.Read(SettingText.CleanPath(parsed.GetValue(file)));
        }
        catch (PoolException e)
        {
            throw new PaxtorConfigurationException(e.Message, e);
        }

        options.RemoteShell = SettingText.CleanPath(parsed.GetValue(shell)) ?? options.RemoteShell;
    }

    /// <summary>
    /// Reads a host, or host:count. The colons of an IPv6 address begin no count, unless the address is in brackets and
    /// the colon follows them.
    /// </summary>
    private static PoolHost HostOf(string text)
    {
        int colon = text.LastIndexOf(':');
        bool isCount = colon > 0 && (text.IndexOf(':', StringComparison.Ordinal) == colon || text[colon - 1] == ']');
        string host = (isCount ? text[..colon] : text).Trim('[', ']');
        if (!isCount)
            return new PoolHost(host);
        return int.TryParse(text[(colon + 1)..], out int count) && count > 0
            ? new PoolHost(host, count)
            : throw new PaxtorConfigurationException($"--host {text}: expected a slot count after the colon.");
    }
}
