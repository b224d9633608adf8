using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Hosting;

namespace Paxtor.Etcd.Tests.Hosting;

/// <summary>Tests applications that choose etcd by their configuration.</summary>
[Collection(nameof(OneMember))]
public sealed class ConfigurationTests(OneMember etcd)
{
    private const string Nobody = "http://127.0.0.1:1";

    [Fact]
    public async Task SectionOfEtcd_TheHostsLocksLiveThere_UnderThePrefix()
    {
        HostApplicationBuilder builder = Builder(
            ("Paxtor:Etcd:Endpoints", etcd.Members[0].ClientUrl),
            ("Paxtor:Etcd:Prefix", "configured/")
        );
        builder.AddPaxtor().UsePaxtorEtcd();
        await HoldsAsync(builder, static s => s.GetRequiredService<ILocks>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ConnectionString_SelectsEtcd_AndAddsToItsSection(bool alsoInCode)
    {
        HostApplicationBuilder builder = Builder(
            ("ConnectionStrings:paxtor", $"Etcd:Endpoints={etcd.Members[0].ClientUrl}"),
            ("Paxtor:Quorum", "single"),
            ("Paxtor:Etcd:Endpoints:0", Nobody),
            ("Paxtor:Etcd:Prefix", "configured/")
        );
        builder.AddPaxtor();
        if (alsoInCode)
            builder.UsePaxtorEtcd();
        await HoldsAsync(builder, static s => s.GetRequiredService<ILocks>());
    }

    /// <summary>With the default prefix instead, the node would share no locks with the others.</summary>
    [Theory]
    [InlineData("", "")]
    [InlineData(";Etcd:Prefix=", "other/")]
    public void ConnectionString_KeepsAnEmptyPrefix(string inString, string inSection)
    {
        HostApplicationBuilder builder = Builder(
            ("ConnectionStrings:paxtor", $"Etcd:Endpoints={Nobody}{inString}"),
            ("Paxtor:Etcd:Prefix", inSection)
        );
        IConfiguration merged = ConnectionString.Apply("", builder.Configuration.GetSection("Paxtor"), new());
        Assert.Equal("", EtcdBinding.Read(merged.GetSection("Etcd")).Prefix);
    }

    [Fact]
    public void ConnectionString_WithVoters_OverridesEtcd()
    {
        HostApplicationBuilder builder = Builder(
            ("ConnectionStrings:paxtor", "Quorum=v1@127.0.0.1:1"),
            ("Paxtor:Etcd:Endpoints", Nobody)
        );
        using IHost host = builder.AddPaxtor().UsePaxtorEtcd().Build();
        Assert.Null(host.Services.GetRequiredService<IOptions<PaxtorOptions>>().Value.Engine);
    }

    [Fact]
    public async Task NamedCluster_HasItsOwnSection()
    {
        HostApplicationBuilder builder = Builder(
            ("Paxtor:orders:Etcd:Endpoints:0", etcd.Members[0].ClientUrl),
            ("Paxtor:orders:Etcd:Prefix", "configured/")
        );
        builder.AddPaxtor("orders").UsePaxtorEtcd("orders");
        await HoldsAsync(builder, static s => s.GetRequiredKeyedService<ILocks>("orders"));
    }

    [Theory]
    [InlineData("Paxtor:Etcd:Endpoint", "x", "Did you mean 'Endpoints'?")]
    [InlineData("Paxtor:Etcd:Shoesize", "x", "Valid settings: Endpoints")]
    [InlineData("Paxtor:Etcd:Limits:MaxOperation", "x", "Did you mean 'MaxOperations'?")]
    [InlineData("Paxtor:Etcd:Limits:MaxOperations", "many", "many")]
    [InlineData("Paxtor:Etcd:Endpoints:1", "10.0.0.1:2379", "'https://host:port'")]
    [InlineData("Paxtor:Etcd:Endpoints:1", "http://10.0.0.1:2379", "Paxtor:Etcd:AllowPlainHttp=true")]
    [InlineData(
        "Paxtor:Etcd:Endpoints:1",
        "http://me:password@127.0.0.1:2379",
        "in the URL of '127.0.0.1:2379'. Set Paxtor:Etcd:UserName"
    )]
    [InlineData("Paxtor:Etcd:PasswordFile", "/no/such/file", "UserName is missing")]
    [InlineData("Paxtor:Etcd:CertificateFile", "/no/such/file", "Use https:// endpoints")]
    [InlineData("Paxtor:Etcd:Prefix", "app/\r", @"is 'app/\r', with whitespace")]
    [InlineData("Paxtor:Etcd:Prefix", "\"app/\"", "ExactPrefix=true")]
    [InlineData("Paxtor:Etcd:UserName:0", "me", "takes a single string")]
    [InlineData("Paxtor:Quorum", "single", "conflict: with the engine")]
    [InlineData("Paxtor:Etdc:Endpoints", "x", "select that engine in code")]
    public async Task WrongSetting_EndsTheStart_AndIsNamedWithTheRemedy(string setting, string value, string remedy)
    {
        HostApplicationBuilder builder = Builder(("Paxtor:Etcd:Endpoints:0", Nobody), (setting, value));
        builder.AddPaxtor().UsePaxtorEtcd();
        string message = await StartFailsAsync(builder);
        Assert.Contains(setting.Split(':')[1], message, StringComparison.Ordinal);
        Assert.Contains(remedy, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://10.0.0.1:2379", true)]
    [InlineData("http://127.0.0.1:2379", false)]
    [InlineData("http://[::1]:2379", false)]
    [InlineData("http://localhost:2379", false)]
    [InlineData("https://10.0.0.1:2379", false)]
    public void Endpoint_ThatIsAllowed_IsTaken(string endpoint, bool allowPlainHttp)
    {
        EtcdOptions options = new() { Endpoints = { endpoint }, AllowPlainHttp = allowPlainHttp };
        Assert.Equal(new Uri(endpoint), Assert.Single(EtcdSettings.Read(options, "paxtor", Wait.Limit).Endpoints));
    }

    [Theory]
    [InlineData("Paxtor:Etcd:Endpoints", "Paxtor:Etcd:Endpoints:0")]
    [InlineData("Paxtor:Etcd:Endpoints:0", "Paxtor:Etcd:Endpoints")]
    public async Task Endpoints_OfALaterSource_ReplaceTheEarlierOnes(string earlier, string later)
    {
        HostApplicationBuilder builder = Builder((earlier, "not a URL"), ("Paxtor:Etcd:Prefix", "configured/"));
        builder.Configuration.AddCommandLine([$"--{later}=\"{etcd.Members[0].ClientUrl}\"\r"]);
        builder.AddPaxtor().UsePaxtorEtcd();
        await HoldsAsync(builder, static s => s.GetRequiredService<ILocks>());
    }

    [Fact]
    public async Task ValueForASection_EndsTheStart()
    {
        HostApplicationBuilder builder = Builder(
            ("Paxtor:orders:Etcd:Endpoints", Nobody),
            ("Paxtor:orders:Etcd:Limits", "default")
        );
        builder.AddPaxtor("orders").UsePaxtorEtcd("orders");
        Assert.Contains(
            "Paxtor:orders:Etcd:Limits is a section",
            await StartFailsAsync(builder),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task EmptyList_OfALaterFile_RemovesTheEndpoints()
    {
        HostApplicationBuilder builder = Builder(("Paxtor:Etcd:Endpoints:0", Nobody));
        builder.Configuration.AddJsonStream(new MemoryStream([.. """{"Paxtor":{"Etcd":{"Endpoints":[]}}}"""u8]));
        builder.AddPaxtor().UsePaxtorEtcd();
        Assert.Matches("lists 0 endpoints.*from a JSON stream", await StartFailsAsync(builder));
    }

    [Fact]
    public void PaddedSettings_LoseTheirPadding_ButAPasswordKeepsBlanks_AndAnExactPrefixAll()
    {
        EtcdOptions options = new()
        {
            Endpoints = { Nobody + "\r" },
            UserName = "me \r",
            Password = " pass \r",
            PasswordFile = "\r",
            AuthorityFile = "\r",
            Prefix = "app/\r",
            ExactPrefix = true,
        };
        EtcdSettings settings = EtcdSettings.Read(options, "paxtor", Wait.Limit);
        Assert.Equal(("me", " pass "), (settings.User!.Name, settings.User.ReadPassword()));
        Assert.Equal("app/\r"u8.ToArray(), settings.Prefix);
    }

    [Fact]
    public async Task WrongSettingOfANamedCluster_IsNamedWithItsSection()
    {
        HostApplicationBuilder builder = Builder(
            ("Paxtor:orders:Etcd:Endpoints", Nobody),
            ("Paxtor:orders:Etcd:UserName", "me")
        );
        builder.AddPaxtor("orders").UsePaxtorEtcd("orders");
        Assert.Contains(
            "Paxtor:orders:Etcd:UserName is 'me', and neither Paxtor:orders:Etcd:Password nor",
            await StartFailsAsync(builder),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task NoSection_EndsTheStart()
    {
        HostApplicationBuilder builder = Builder();
        builder.AddPaxtor().UsePaxtorEtcd();
        Assert.Contains("The section Paxtor:Etcd is missing", await StartFailsAsync(builder), StringComparison.Ordinal);
    }

    [Fact]
    public async Task SectionWithoutTheCall_SaysHowAnEngineIsChosen()
    {
        HostApplicationBuilder builder = Builder(
            ("Paxtor:Quorum", "single"),
            ("Paxtor:Durability", "Memory"),
            ("Paxtor:Etcd:Endpoints", Nobody)
        );
        builder.AddPaxtor();
        string message = await StartFailsAsync(builder);
        Assert.Contains("Unknown setting 'Paxtor:Etcd'", message, StringComparison.Ordinal);
        Assert.Contains("select that engine in code", message, StringComparison.Ordinal);
    }

    private static HostApplicationBuilder Builder(params (string Key, string Value)[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(
            new HostApplicationBuilderSettings { EnvironmentName = "Production", ApplicationName = "tests" }
        );
        foreach ((string key, string value) in settings)
            builder.Configuration[key] = value;
        return builder;
    }

    private static async Task<string> StartFailsAsync(HostApplicationBuilder builder)
    {
        using IHost host = builder.Build();
        return (await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync())).Message;
    }

    /// <summary>Checks that a node with the engine chosen in code sees a lock of the host.</summary>
    private async Task HoldsAsync(
        HostApplicationBuilder builder,
        Func<IServiceProvider, ILocks> locks,
        string prefix = "configured/"
    )
    {
        using IHost host = builder.Build();
        await host.StartAsync();
        await using (LockHandle held = await locks(host.Services).AcquireAsync("configured", Wait.Limit))
        {
            PaxtorOptions options = new PaxtorOptions().Patient();
            options.UseEtcd(etcd.Options(prefix));
            await using PaxtorNode other = await PaxtorNode.StartAsync(options);
            Assert.Equal(held.Pid, await other.Locks.WhereIsAsync("configured"));
        }

        await host.StopAsync();
    }
}
