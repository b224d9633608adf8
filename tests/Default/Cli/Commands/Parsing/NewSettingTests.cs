using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Paxtor.Cli.Connecting;
using Paxtor.Etcd;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>A property alone declares a setting, and one <see cref="CommandSetting"/> gives it a flag.</summary>
public sealed class NewSettingTests
{
    // No other test reads this variable, and those of one class run one at a time.
    private const string Variable = "NEW_SETTING_TESTS_LINGER";

    private static readonly CommandSetting Linger = new(nameof(NewOptions.Linger), "--linger", Variable);

    [Fact]
    public void Property_IsCleanedAndBound() =>
        Assert.Equal(TimeSpan.FromSeconds(90), Bind(("linger", "'1m30s'\r")).Linger);

    [Fact]
    public void ListProperty_IsReplacedByTheLastLayer() =>
        Assert.Equal(["c"], Bind(("Peers:0", "a"), ("Peers:1", "b"), ("Peers:0", "c")).Peers);

    [Theory]
    [InlineData("Linger", "Linger is 'soon': expected a time with a unit")]
    [InlineData("Lingre", "Did you mean 'Linger'?")]
    [InlineData("Color", "Valid settings: Linger, Peers.")]
    [InlineData("OnLinger", "It can be set only in code.")]
    public void Mistake_IsExplained(string key, string expected)
    {
        Exception error = Assert.Throws<PaxtorConfigurationException>(() => Bind((key, "soon")));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--linger 1s", "2s", "3s", 1)]
    [InlineData("", "2s\r", "3s", 2)]
    [InlineData("", null, "3s", 3)]
    [InlineData("", null, null, 4)]
    public void Command_TakesFlag_ThenVariable_ThenApplication_ThenDefault(
        string line,
        string? variable,
        string? application,
        int seconds
    ) => Assert.Equal(TimeSpan.FromSeconds(seconds), BindCommand(line, variable, application).Linger);

    [Theory]
    [InlineData("--linger soon", "--linger")]
    [InlineData("", Variable)]
    public void Command_NamesTheSourceOfAMistake(string line, string source)
    {
        Exception error = Assert.Throws<PaxtorConfigurationException>(() => BindCommand(line, "soon", null));
        Assert.StartsWith($"{source} is 'soon': expected a time", error.Message, StringComparison.Ordinal);
    }

    /// <summary>The compiler cannot tell that an entry is in the list of other options.</summary>
    [Fact]
    public void EachEntryOfTheCommand_NamesASettingOfItsOptions()
    {
        Check(
            [.. CommandSettings.OfClient, .. CommandSettings.OfMember, .. CommandSettings.OfVoter],
            SettingNames.Of<PaxtorOptions>()
        );
        Check(CommandSettings.OfEtcd, SettingNames.Of<EtcdOptions>());
        Check(CommandSettings.OfPostgres, SettingNames.Of<PostgreSqlEngineOptions>());

        static void Check(CommandSetting[] entries, string[] names) =>
            Assert.All(entries, entry => Assert.Contains(entry.Property, names));
    }

    private static NewOptions Bind(params (string Key, string Value)[] layers)
    {
        ConfigurationBuilder configuration = new();
        foreach ((string key, string value) in layers)
            configuration.AddInMemoryCollection([new(key, value)]);
        NewOptions options = new();
        SettingFindings findings = new();
        new SettingBinder(findings).Bind(configuration.Build(), options);
        findings.ThrowIfInvalid();
        return options;
    }

    private static NewOptions BindCommand(string line, string? variable, string? application)
    {
        Command command = new("test");
        command.AddSettings([Linger]);
        CommandSources sources = new(command.Parse(line));
        sources.SetFromApplication(Linger, application);
        Environment.SetEnvironmentVariable(Variable, variable);
        try
        {
            NewOptions options = new();
            sources.Bind([Linger], options);
            return options;
        }
        finally
        {
            Environment.SetEnvironmentVariable(Variable, null);
        }
    }

    /// <summary>Options of which the product knows nothing.</summary>
    private sealed class NewOptions
    {
        public TimeSpan Linger { get; set; } = TimeSpan.FromSeconds(4);

        public IList<string> Peers { get; } = new SettingList();

        public Action? OnLinger { get; set; }
    }
}
