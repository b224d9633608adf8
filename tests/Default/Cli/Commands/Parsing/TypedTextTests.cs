using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Parsing;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>A value that is pasted from a document reads like its clean form.</summary>
public sealed class TypedTextTests
{
    [Theory]
    [InlineData("0 7,9 * * MON–FRI", " Europe/Berlin")]
    [InlineData("0 7, 9 * * MON — FRI", "\uFEFFEurope/\u200BBerlin\r\n")]
    [InlineData("“0\u00A07,9\u202F∗ * MON\u2011FRI”", "„Europe/Berlin“")]
    [InlineData("`０ ７，９ ＊ * MON−FRI`", "'Europe/Berlin'")]
    [InlineData("TZ=“Europe/Berlin” 0 7,9 * * MON-FRI", " UTC ")]
    public void Schedule_IsStoredInItsCleanForm(string cron, string zone) =>
        Assert.Equal(Schedule.Cron("0 7,9 * * MON-FRI", "Europe/Berlin").Encode(), Schedule.Cron(cron, zone).Encode());

    [Fact]
    public void Settings_AreRead_ButPathsAreKept()
    {
        using ConfigurationManager settings = new()
        {
            ["SessionTimeToLive"] = "３０ \u200B s",
            ["Durability"] = "„Mem\u00ADory“",
            ["DataDirectory"] = "a–b",
        };
        PaxtorOptions options = new();
        new SettingBinder(new()).Bind(settings, options);
        Assert.Equal(
            (TimeSpan.FromSeconds(30), DurabilityMode.Memory, "a–b"),
            (options.SessionTimeToLive, options.Durability, options.DataDirectory)
        );
        Assert.Equal(QuorumSetting.Read(["n-1@db-1:4700"]), QuorumSetting.Read(["n–1@db\u20111：4700"]));
        Assert.Equal("db-1:4700", EndpointSetting.ReadListen("db–1:\u200B4700"));
    }

    [Theory]
    [InlineData("status|--engine| Etcd\r|—json", "status|--engine|etcd|--json")]
    [InlineData("status|–-timeout=“5”|--log|Error\u200B", "status|--timeout|5|--log|error")]
    [InlineData("locks|A–b|--engine|ETCD|--etcd-prefix|A–b", "locks|A–b|--engine|etcd|--etcd-prefix|A–b")]
    [InlineData("lock|--timeout|“5”|--|k|ls|—timeout|“5”", "lock|--timeout|5|--|k|ls|—timeout|“5”")]
    [InlineData("locks|—json", "locks|—json")]
    public void Options_AreRead_ButKeysAndCommandsAreKept(string typed, string clean)
    {
        ParseResult parsed = TypedOptions.Parse(CommandTree.Create(), typed.Split('|'), new ParserConfiguration());
        Assert.Empty(parsed.Errors);
        Assert.Equal(clean.Split('|'), parsed.Tokens.Select(static t => t.Value));
    }

    [Fact]
    public void ValuesOfAMap_AreRead()
    {
        Assert.Equal(3, MapValues.Slots("–1", processors: 4));
        Assert.Equal(10 << 20, MapValues.Size("10\u00A0MiB\r"));
        Assert.Equal(TimeSpan.FromMinutes(90), MapValues.Time("--timeout", "“1 h 30 m”", allowsZero: false));
        Assert.Throws<PaxtorConfigurationException>(() => MapValues.Time("--timeout", "1 30", allowsZero: false));
    }
}
