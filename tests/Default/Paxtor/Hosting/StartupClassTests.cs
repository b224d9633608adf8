using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Tests.Hosting;

/// <summary>Applications that register Paxtor in a service collection, without a builder.</summary>
public sealed class StartupClassTests
{
    private const string Voters = "a@127.0.0.1:1,b@127.0.0.1:2,c@127.0.0.1:3";

    private static readonly Dictionary<string, Action<IServiceCollection, IConfiguration>> Forms = new()
    {
        ["nothing"] = static (s, _) => s.AddPaxtor(),
        ["callback"] = static (s, _) => s.AddPaxtor(static o => o.Zone = "code"),
        ["configuration"] = static (s, c) => s.AddPaxtor(c),
        ["section"] = static (s, c) => s.AddPaxtor(c.GetSection("Paxtor")),
    };

    public static TheoryData<string> FormNames => [.. Forms.Keys];

    [Theory]
    [MemberData(nameof(FormNames))]
    public async Task HostBuilder_StartsTheNodeOfItsSection(string form)
    {
        (string Key, string Value)[] settings =
        [
            .. TestHost.InMemory(),
            ("Paxtor:OnLost", "Fence"),
            ("Logging:LogLevel:Default", "Warning"),
            ("NAME", "unrelated"),
        ];
        using IHost host = new HostBuilder()
            .ConfigureAppConfiguration(c =>
                c.AddInMemoryCollection(settings.Select(static s => KeyValuePair.Create(s.Key, (string?)s.Value)))
            )
            .ConfigureServices((context, services) => Forms[form](services, context.Configuration))
            .Build();
        await host.StartAsync();
        await (await host.Services.GetRequiredService<ILocks>().AcquireAsync("a").WaitAsync(Wait.Limit)).DisposeAsync();
        Assert.Equal("test@localhost", host.Services.GetRequiredService<PaxtorNode>().Name);
        Assert.Equal(OnLost.Fence, host.Services.GetRequiredService<IOptions<PaxtorOptions>>().Value.OnLost);
        await host.StopAsync();
    }

    [Theory]
    [MemberData(nameof(FormNames))]
    public void ConnectionString_IsRead_AndATypingErrorStopsTheStart(string form)
    {
        (string, string) connection = ("ConnectionStrings:paxtor", $"Quorum={Voters}");
        Assert.Equal(3, Read(Forms[form], connection).Voters.Count());
        string error = Error(Forms[form], connection, ("Paxtor:OnLots", "Fence"));
        Assert.StartsWith("Unknown setting 'Paxtor:OnLots'. Did you mean 'OnLost'?", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void NamedNode_FindsItsSection(bool passesConfiguration)
    {
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory("Paxtor:orders"));
        if (passesConfiguration)
            builder.Services.AddPaxtor("orders", builder.Configuration);
        else
            builder.Services.AddPaxtor("orders");
        using IHost host = builder.Build();
        Assert.Equal("test@localhost", host.Services.GetRequiredKeyedService<PaxtorNode>("orders").Name);
    }

    [Fact]
    public void ConfigurationWithSettingsAtItsTopLevel_IsTheSection()
    {
        ConfigurationManager own = new() { ["Quorum"] = Voters, ["Paxtor:Zone"] = "unread" };
        NodeSettings settings = Read((s, _) => s.AddPaxtor(own));
        Assert.Equal((3, ""), (settings.Voters.Count(), settings.Zone));
    }

    [Fact]
    public void WithoutAConfiguration_TheMissingVotersAreNamed()
    {
        using ServiceProvider services = new ServiceCollection().AddPaxtor().BuildServiceProvider();
        Exception error = Assert.Throws<OptionsValidationException>(services.GetRequiredService<ILocks>);
        Assert.Contains("Paxtor:Quorum", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Code_WinsOverTheSection_AlsoWithADefaultValue_AndWhenTheCallIsRepeated()
    {
        NodeSettings settings = Read(
            static (s, _) =>
                s.AddPaxtor(static o => o.Zone = "code")
                    .AddPaxtor(static o =>
                    {
                        o.Quorum.Add(Voters);
                        o.SessionWitness = true;
                    }),
            ("Paxtor:Zone", "section"),
            ("Paxtor:SessionWitness", "false"),
            ("Paxtor:OnLost", "Fence"),
            ("Paxtor:Locks:MaxKeyBytes", "500")
        );
        PaxtorOptions options = settings.Options;
        Assert.Equal(("code", true), (options.Zone, options.SessionWitness));
        Assert.Equal((OnLost.Fence, 500), (options.OnLost, options.Locks.MaxKeyBytes));
        Assert.Empty(settings.Warnings);
    }

    [Fact]
    public void Callback_MayRelyOnTheSection()
    {
        NodeSettings settings = Read(
            static (s, _) => s.AddPaxtor(static o => o.Zone = o.Quorum[0][..1]),
            ("Paxtor:Quorum", Voters)
        );
        Assert.Equal("a", settings.Zone);
    }

    [Fact]
    public void SectionThatIsAlsoBoundByHand_StopsTheStart()
    {
        string error = Error(
            static (s, c) => s.AddPaxtor(o => c.GetSection("Paxtor").Bind(o)),
            ("Paxtor:Quorum:0", "a@127.0.0.1:1")
        );
        Assert.Contains("lists the voter a@127.0.0.1 twice", error, StringComparison.Ordinal);
    }

    [Fact]
    public void VotersFromCode_GetTheRestOfTheSection_AndTheCallbackRunsOnce()
    {
        int calls = 0;
        NodeSettings settings = Read(
            (s, _) =>
                s.AddPaxtor(o =>
                {
                    calls++;
                    o.Quorum.Add(Voters);
                }),
            ("Paxtor:Cluster", "shop"),
            ("Paxtor:Name", "web@localhost")
        );
        Assert.Equal(("shop", "web@localhost", 1), (settings.Cluster, settings.Name, calls));
        Assert.Empty(settings.Warnings);
    }

    [Theory]
    [InlineData("Paxtor:Enabled", "true")]
    [InlineData("Paxtor:Locks:Prefix", "shop")]
    [InlineData("Paxtor:RequestTimeout", "long")]
    [InlineData("Paxtor:SessionTimeToLive", "30")]
    [InlineData("Paxtor:Strict", "true")]
    public void MistakeInTheSection_StopsANodeThatCouldStartWithoutIt(string key, string value)
    {
        Assert.Contains(key, Error(AddWithVoters, (key, value)), StringComparison.Ordinal);

        using TempFolder folder = new();
        HostApplicationBuilder builder = TestHost.Builder("Development", folder.Path, (key, value));
        builder.Services.AddPaxtor(static o => o.OnLost = OnLost.Fence);
        using IHost host = builder.Build();
        Exception error = Assert.Throws<OptionsValidationException>(host.Services.GetRequiredService<ILocks>);
        Assert.Contains(key, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void InDevelopment_TheSectionReplacesTheDefaults()
    {
        using TempFolder folder = new();
        HostApplicationBuilder builder = TestHost.Builder("Development", folder.Path, ("Paxtor:Quorum", Voters));
        builder.Services.AddPaxtor(static o => o.OnLost = OnLost.Fence);
        using IHost host = builder.Build();
        Assert.Equal([Voters], host.Services.GetRequiredService<IOptions<PaxtorOptions>>().Value.Quorum);
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
    }

    [Fact]
    public void SectionThatAnotherCallHasSettled_IsNotRead()
    {
        (string, string)[] settings = [("Paxtor:Quorum", Voters), ("Paxtor:Zone", "z"), ("Own:Quorum", Voters)];
        Assert.Equal(
            "",
            Read(static (s, c) => s.AddPaxtor(c.GetSection("Own")).AddPaxtor(static _ => { }), settings).Zone
        );
    }

    [Fact]
    public void MissingNode_NamesACallOfTheServiceCollection()
    {
        using ServiceProvider services = new ServiceCollection()
            .AddProcessClient<ISeeded>("seeded")
            .BuildServiceProvider();
        Exception error = Assert.Throws<InvalidOperationException>(services.GetRequiredService<INames>);
        Assert.Contains("services.AddPaxtor()", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Not every container supports them.</summary>
    [Fact]
    public void DefaultNode_HasNoKeyedService()
    {
        IServiceCollection services = new ServiceCollection().AddProcess<Seeded>().AddPaxtor();
        Assert.DoesNotContain(services, static service => service.IsKeyedService);
    }

    private static void AddWithVoters(IServiceCollection services, IConfiguration configuration) =>
        services.AddPaxtor(static o => o.Quorum.Add(Voters));

    private static NodeSettings Read(
        Action<IServiceCollection, IConfiguration> add,
        params (string Key, string Value)[] settings
    )
    {
        HostApplicationBuilder builder = TestHost.Builder(settings);
        add(builder.Services, builder.Configuration);
        using IHost host = builder.Build();
        return NodeSettings.Read(host.Services.GetRequiredService<IOptions<PaxtorOptions>>().Value);
    }

    private static string Error(
        Action<IServiceCollection, IConfiguration> add,
        params (string Key, string Value)[] settings
    ) => Assert.Throws<OptionsValidationException>(() => Read(add, settings)).Message;
}
