using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Parsing;
using Paxtor.Etcd;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>A value that a word processor has changed is refused, and the error names the character.</summary>
public sealed class TypedTextTests
{
    [Theory]
    [InlineData("0 7 * * MON\u2013FRI", "UTC", @"MON\u2013FRI", "character 12 is U+2013")]
    [InlineData("0\u00A07 * * *", "UTC", @"0\u00a07", "U+00A0")]
    [InlineData("TZ=\u201CUTC\u201D 0 7 * * *", "UTC", @"\u201cUTC", "U+201C")]
    [InlineData("0 7 * * *", "Europe/\u200BBerlin", @"Europe/\u200bBerlin", "U+200B")]
    public void Schedule_IsRefused(string cron, string zone, string shown, string character)
    {
        string message = Assert.Throws<ArgumentException>(() => Schedule.Cron(cron, zone)).Message;
        Assert.Contains(shown, message, StringComparison.Ordinal);
        Assert.Contains(character, message, StringComparison.Ordinal);
    }

    [Fact]
    public void Schedule_IsStoredWithoutStraySpaces() =>
        Assert.Equal(
            Schedule.Cron("0 7,9 * * MON-FRI", "Europe/Berlin").Encode(),
            Schedule.Cron(" 0\t7, 9  * * MON - FRI\r\n", " Europe/Berlin\r").Encode()
        );

    [Fact]
    public void Address_NeverNamesAnotherHost()
    {
        Refuses("U+2013", static () => QuorumSetting.Read(["n\u20131@db:4700"]));
        Refuses("U+2011", static () => QuorumSetting.Read(["n1@db=db\u20111:4700"]));
        Refuses("U+2013", static () => EndpointSetting.ReadListen("db\u20131:4700"));
        EtcdOptions etcd = new() { Endpoints = { "https://db\u20131:2379" } };
        Refuses("U+2013", () => EtcdSettings.Read(etcd, "paxtor", TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void Setting_IsRefused_ButAPathIsKept()
    {
        using ConfigurationManager settings = new() { ["Durability"] = "Mem\u00ADory", ["DataDirectory"] = "a\u2013b" };
        PaxtorOptions options = new();
        SettingFindings findings = new();
        new SettingBinder(findings).Bind(settings, options);
        Assert.Contains("U+00AD", Assert.Single(findings.Errors), StringComparison.Ordinal);
        Assert.Equal("a\u2013b", options.DataDirectory);
    }

    [Theory]
    [InlineData("locks \u2014json", "U+2014")]
    [InlineData("locks release \u2013-cluster staging k", "U+2013")]
    [InlineData("status --timeout \u201C5\u201D", "U+201C")]
    public void Option_IsRefused(string line, string character)
    {
        ParseResult parsed = CommandTree.Create().Parse(line.Split(' '));
        Assert.Contains(character, UnknownOptions.Check(parsed) ?? parsed.Errors[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void ValueOfAMap_IsRefused()
    {
        Refuses("U+2013", static () => MapValues.Slots("\u20131", processors: 4));
        Refuses("U+00A0", static () => MapValues.Size("10\u00A0MiB"));
        Refuses("U+202F", static () => MapValues.Time("--timeout", "1\u202Fh", allowsZero: false));
    }

    private static void Refuses(string character, Func<object?> read) =>
        Assert.Contains(character, Assert.Throws<PaxtorConfigurationException>(read).Message, StringComparison.Ordinal);
}
