using System.CommandLine;
using Paxtor.Cli.Connecting;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>The options that name hosts. Nothing is started.</summary>
public sealed class HostOptionsTests : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly HostOptions hosts = new();

    [Theory]
    [InlineData("a, me@b 4, localhost 2", "-S", "a,4/me@b\n2/:")]
    [InlineData("a 22, a by ssh -T -p 22", "--host", "a:22", "--sshlogin", "a:22")]
    [InlineData("me@::2 4", "--host", "me@[::2]:4")]
    [InlineData("::2 by ssh -T -p 1, ::3 by ssh -T -p 2, ::4 by ssh -T -p 3, ::5", "-S", "[::2]:1,::3p2,::4#3,::5")]
    [InlineData("a 3", "-S", "a,2/a,3/a", "-S", "a")]
    [InlineData("a 4 by ssh -p 2222 -T, b 6 by /bin/rsh -x", "-S", "4/ssh -p 2222 a,6//bin/rsh -x b")]
    [InlineData("a by rsh -J x,y,z, b", "-S", @"rsh -J x,,y\,z a,b")]
    [InlineData("localhost by rsh -x, localhost", "--ssh", "rsh -x", "-S", "localhost,:")]
    [InlineData("a by sh -c exec env rsh 'x y' \"$@\" sh", "-S", "rsh 'x y' a")]
    [InlineData("a by rsh -p 2", "--ssh", "rsh", "-S", "a:2")]
    [InlineData("a, b 2", "-S", "@x/a,@y/2/b,c", "-S", "@x+y")]
    [InlineData("c", "-S", "@x/a,c,@c")]
    [NeedsLinux("sh")]
    public void Apply_ReadsHostsAndLogins(string expected, params string[] arguments) =>
        Assert.Equal(expected, Describe(Parse(arguments)));

    [Theory]
    [InlineData("--sshlogin: 'a 4' does not end with a host", "-S", "a 4")]
    [InlineData("'4/' does not end with a host", "-S", "4/")]
    [InlineData("'99999' is not a valid port", "-S", "a:99999")]
    [InlineData("0 slots on a", "-S", "0/a")]
    [InlineData("'-x' is not a valid host name", "-S", "ssh -x")]
    [InlineData("--sshlogin: a password in a login is not supported", "-S", "me:word@a")]
    [InlineData("No login is in the group @y", "-S", "@x/a,@y")]
    [InlineData("name no hosts", "-S", "")]
    [InlineData("/dev/zero is larger than", "--slf", "/dev/zero")]
    [InlineData("/nowhere cannot be read", "--slf", "/nowhere")]
    [InlineData("--host: 'a,b' is not a valid host name", "--host", "a,b")]
    [InlineData(@"'\ufeff# other hosts' has an invisible character", "-S", "a\n\ufeff# other hosts")]
    [InlineData("--master-host is 'm:80'", "--host", "a", "--master-host", "m:80")]
    [NeedsLinux("/dev/zero")]
    public void Apply_BadInput_NamesTheCause(string expected, params string[] arguments) =>
        Assert.Contains(
            expected,
            Assert.Throws<PaxtorConfigurationException>(() => Describe(Parse(arguments))).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Apply_CombinesFilesAndOptions_AndReadsEachOnce()
    {
        File.WriteAllText(folder["hosts"], "a:4");
        File.WriteAllText(folder["one"], "\ufeff# logins\r\n\r\n  2/b # two\r\n");
        File.WriteAllText(folder["two"], "c:4");
        ParseResult parsed = Parse(
            "--hosts",
            folder["hosts"],
            "--slf",
            folder["one"],
            "--slf",
            folder["two"],
            "-S",
            ":"
        );
        Assert.False(hosts.IsOnlyHere(parsed));
        File.WriteAllText(folder["one"], "b\nb 4");
        Assert.Equal("a 4, localhost, b 2, c by ssh -T -p 4", Describe(parsed));
        Assert.StartsWith(
            $"{folder["one"]}, line 2: ",
            Assert.Throws<PaxtorConfigurationException>(() => Describe(Parse("--slf", folder["one"]))).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(true, "-S", ":,4/:")]
    [InlineData(false, "-S", "localhost")]
    [InlineData(false, "-S", ":", "--host", "localhost")]
    [InlineData(false, "--host", "localhost")]
    public void IsOnlyHere_HoldsForTheColonAlone(bool expected, params string[] arguments) =>
        Assert.Equal(expected, hosts.IsOnlyHere(Parse(arguments)));

    [Fact]
    public void Apply_SetsTheRemoteShellAndTheMaster()
    {
        PoolOptions options = new();
        hosts.Apply(Parse("--host", "a", "--ssh", "ssh -i key", "--master-host", "[fd00::1]"), options);
        Assert.Equal(("ssh", "fd00::1"), (options.RemoteShell, options.Host));
        Assert.Equal(["-i", "key", .. new PoolOptions().RemoteShellArguments], options.RemoteShellArguments);
    }

    public void Dispose() => folder.Dispose();

    private ParseResult Parse(params string[] arguments)
    {
        Command command = new("map");
        hosts.AddTo(command);
        ParseResult parsed = command.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        Assert.Empty(parsed.Errors);
        return parsed;
    }

    /// <summary>Lists the hosts. <c>-T</c> stands for all default options of ssh.</summary>
    private string Describe(ParseResult parsed)
    {
        PoolOptions options = new();
        hosts.Apply(parsed, options);
        IEnumerable<string> each = options.Hosts!.Select(static h =>
            $"{h.Name} {h.Slots}".TrimEnd()
            + (h.Shell is { } shell ? $" by {shell.Program} {string.Join(' ', shell.Arguments)}" : "")
        );
        return string.Join(", ", each)
            .Replace(string.Join(' ', new PoolOptions().RemoteShellArguments), "-T", StringComparison.Ordinal);
    }
}
