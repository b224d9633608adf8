using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Hosting;

namespace Paxtor.Tests.Hosting;

/// <summary>Values as people write them, and the errors for wrong ones.</summary>
public sealed class SettingErrorTests
{
    [Theory]
    [InlineData("30s", 30)]
    [InlineData("30 s", 30)]
    [InlineData("30sec", 30)]
    [InlineData("30 seconds", 30)]
    [InlineData("\"30s\"\r", 30)]
    [InlineData("30000ms", 30)]
    [InlineData("1m30s", 90)]
    [InlineData("1.5min", 90)]
    [InlineData("1h", 3600)]
    [InlineData("1 Hr", 3600)]
    [InlineData("2\u00A0Minutes", 120)]
    [InlineData("30000MS", 30)]
    [InlineData("00:00:30", 30)]
    [InlineData("", 10)]
    public void Time_IsRead(string text, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Read(("Paxtor:SessionTimeToLive", text)).SessionTimeToLive);

    [Fact]
    public void Switch_ThatIsNull_IsFalse_AsInDotNet() => Assert.False(Read(("Paxtor:Found", null!)).Found);

    [Fact]
    public void NestedSettings_AreRead()
    {
        PaxtorOptions options = Read(
            ("paxtor:locks:slowwait", "2m"),
            ("Paxtor:Locks:MaxKeyBytes", "256"),
            ("Paxtor:Processes:MaxWaitingBytes", "5000000000"),
            ("Paxtor:Processes:VerifyRoundTrips", "FALSE"),
            ("Paxtor:SessionRenewal", "")
        );
        Assert.Equal((TimeSpan.FromMinutes(2), 256), (options.Locks.SlowWait, options.Locks.MaxKeyBytes));
        Assert.Equal((5_000_000_000, false), (options.Processes.MaxWaitingBytes, options.Processes.VerifyRoundTrips));
        Assert.Null(options.SessionRenewal);
    }

    [Theory]
    [InlineData("SessionTimeToLive", "30", "add a unit, as in 30s")]
    [InlineData("SessionTimeToLive", "1M", "such as 30s")]
    [InlineData("SessionTimeToLive", "1,5s", "such as 30s")]
    [InlineData("SessionTimeToLive", "-5s", "such as 30s")]
    [InlineData("SessionTimeToLive", "99999999999999999999d", "between 2 s and one hour")]
    [InlineData("SessionMargin", "99999999999999999999d", "at most half")]
    [InlineData("Heartbeat", "99999999999999999999d", "Paxtor:Heartbeat")]
    [InlineData("Heartbeat", "100", "100ms")]
    [InlineData("Locks:SlowWait", "30", "add a unit")]
    [InlineData("Found", "yes", "true or false")]
    [InlineData("Found", "", "true or false")]
    [InlineData("ConnectionString", "Quorum=single", "Did you mean 'ConnectionStrings:paxtor'?")]
    [InlineData("Durability", "Paper", "Disk or Memory")]
    [InlineData("Locks:MaxRequests", "100,000", "without a unit or separators")]
    [InlineData("Locks:MaxRequests", "5000000000", "up to 2147483647")]
    [InlineData("Processes:MaxWaitingBytes", "64MiB", "without a unit")]
    [InlineData("Processes:MaxWaitingByte", "1", "Did you mean 'MaxWaitingBytes'?")]
    [InlineData("Processes:Serializer", "json", "only in code")]
    [InlineData("Processes:Serializer:Options", "json", "only in code")]
    [InlineData("Processes", "true", "is a section")]
    [InlineData("Processes:_comment", "see the wiki", "Remove it")]
    [InlineData("Processes:Typo:Deep:0", "1", "Remove it")]
    [InlineData("Processes:CallTimeout", "soon", "such as 30s")]
    [InlineData("Processes:CallTimeout", "30", "with a unit")]
    [InlineData("Processes:MaxWaitingBytes", "64", "at least 1048576")]
    [InlineData("Processes:VerifyRoundTrips", "yes", "true or false")]
    [InlineData("Locks", "default", "is a section")]
    [InlineData("Locks:MaxKeyBytes", "0x100", "a whole number")]
    [InlineData("Cluster:_comment", "unique", "Remove it")]
    [InlineData("SessionCrashDelay", "01:00:00", "minus Paxtor:SessionTimeToLive")]
    [InlineData("Strict", "true", "Unknown setting 'Paxtor:Strict'. Remove it")]
    [InlineData("orders:Quorum", "single", "pass that name to AddPaxtor")]
    [InlineData("Locks:SlowWait:Seconds", "1", "is no section")]
    [InlineData("SessionTimeToLive:0", "5s", "as a list")]
    [InlineData("Quorum:0:Name", "n1", "single string")]
    [InlineData("SlowWait", "1s", "Did you mean 'Paxtor:Locks:SlowWait'?")]
    [InlineData("Locks_MaxRequests", "1", "Did you mean 'Paxtor:Locks:MaxRequests'?")]
    [InlineData("Locks:StopTimeout", "1s", "Did you mean 'Paxtor:StopTimeout'?")]
    public void WrongSetting_IsNamedWithItsRemedy(string key, string value, string remedy)
    {
        string message = Assert.Throws<OptionsValidationException>(() => Read(($"Paxtor:{key}", value))).Message;
        Assert.Contains(key.Split(':')[0], message, StringComparison.Ordinal);
        Assert.Contains(remedy, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Zo\u200Bne", "west")]
    [InlineData("Name", "n\u200B1@localhost")]
    [InlineData("Cluster", "sh\u200Bop")]
    [InlineData("Quorum", "n1@local\u200Bhost:1")]
    [InlineData("Listen", "local\u200Bhost:1")]
    [InlineData("Heartbeat", "1\u200B00ms")]
    public void InvisibleCharacter_IsShownInTheError(string key, string value) =>
        Assert.Contains(
            @"\u200b",
            Assert.Throws<OptionsValidationException>(() => Read(($"Paxtor:{key}", value))).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("zone")]
    [InlineData("found")]
    public void Node_MayHaveTheNameOfASetting(string name)
    {
        using IHost host = TestHost
            .Builder([.. TestHost.InMemory(), .. TestHost.InMemory($"Paxtor:{name}")])
            .AddPaxtor()
            .AddPaxtor(name)
            .Build();
        IOptionsMonitor<PaxtorOptions> options = host.Services.GetRequiredService<IOptionsMonitor<PaxtorOptions>>();
        Assert.Equal(name, options.Get(name).Cluster);
        Assert.True(options.CurrentValue is { Found: true, Zone: null });
    }

    /// <summary>Kubernetes sets the first three for a service named paxtor, and the command reads the others.</summary>
    [Fact]
    public void VariablesOutsideTheSection_AreNoSettings() =>
        Assert.Equal(
            ["single"],
            Read(
                ("PAXTOR_PORT", "tcp://10.0.0.1:4700"),
                ("PAXTOR_PORT_4700_TCP_ADDR", "10.0.0.1"),
                ("PAXTOR_SERVICE_HOST", "10.0.0.1"),
                ("PAXTOR_QUORUM", "a@b:1"),
                ("PAXTOR_ENGINE", "etcd")
            ).Quorum
        );

    /// <summary>Finds a setting that is added with a type which the binder cannot read.</summary>
    [Fact]
    public void EverySetting_WithAnyText_IsTakenOrRefusedByTheDocumentedException()
    {
        string[] keys =
        [
            .. SettingNames.Of<PaxtorOptions>(),
            .. SettingNames.Of<LockServiceOptions>().Select(static name => $"Locks:{name}"),
            .. SettingNames.Of<ProcessOptions>().Select(static name => $"Processes:{name}"),
        ];
        string[] texts = ["?", "-1", "0", "10675199.02:48:05", "-10675199.02:48:05", "9223372036854775807", "a\0b"];
        Assert.All(from key in keys from text in texts select (Key: $"Paxtor:{key}", Value: text), static setting =>
        {
            if (Record.Exception(() => Read(setting)) is { } error)
                Assert.IsType<OptionsValidationException>(error);
        });
    }

    [Fact]
    public void SeveralWrongSettings_AreAllNamed() =>
        Assert.Equal(
            3,
            Assert
                .Throws<OptionsValidationException>(() =>
                    Read(("Paxtor:Found", "no"), ("Paxtor:Zoen", "a"), ("Paxtor:Locks:Slow", "1s"))
                )
                .Failures.Count()
        );

    [Fact]
    public void TimeProvider_CanBeInjected_AndTheApplicationsOwnIsKept()
    {
        Assert.Same(TimeProvider.System, Resolve(static _ => { }));
        Assert.IsType<OwnTime>(Resolve(static s => s.AddSingleton<TimeProvider, OwnTime>()));

        static TimeProvider Resolve(Action<IServiceCollection> before)
        {
            HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory());
            before(builder.Services);
            using IHost host = builder.AddPaxtor().Build();
            return host.Services.GetRequiredService<TimeProvider>();
        }
    }

    private static PaxtorOptions Read(params (string Key, string Value)[] settings)
    {
        ConfigurationManager configuration = new() { ["Paxtor:Quorum"] = "single", ["Paxtor:Durability"] = "Memory" };
        foreach ((string key, string value) in settings)
            configuration[key] = value;
        using ServiceProvider services = new ServiceCollection()
            .AddPaxtor(configuration.GetSection("Paxtor"))
            .BuildServiceProvider();
        return services.GetRequiredService<IOptions<PaxtorOptions>>().Value;
    }

    private sealed class OwnTime : TimeProvider;
}
