using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Tests.Hosting;

/// <summary>
/// <c>Quorum</c> from several sources. A layer is JSON for a file, or else arguments such as <c>:0=a :1=b</c>. A letter
/// stands for a voter.
/// </summary>
public sealed class LayeredSettingsTests : IDisposable
{
    private readonly TempFolder root = new();
    private readonly int[] ports = OwnPorts.Take(6);
    private int files;

    public void Dispose() => root.Dispose();

    [Theory]
    [InlineData("'single'", "['A','B','C']", "A,B,C", null)]
    [InlineData("'single'", ":0=A :1=B :2=C", "A,B,C", null)]
    [InlineData("'A,B,C'", ":0=single", "single", null)]
    [InlineData("['A','B','C']", "'single'", "single", null)]
    [InlineData("['A','B','C']", "=D,E,F", "D,E,F", null)]
    [InlineData("['A','B','C','D','E']", "['F','B','C']", "F,B,C", null)]
    [InlineData("['A','B','C','D','E']", ":0=F :1=B :2=C", "F,B,C", "are ignored: D, E")]
    [InlineData("['A','B','C']", ":0=D,E,F", "D,E,F", "are ignored: B, C")]
    [InlineData("['A','B','C']", "=", "A,B,C", "does not clear the list")]
    [InlineData("[]", ":1=A :2=B :3=C", "A,B,C", null)]
    [InlineData("'single'", "= :0=A :1=B :2=C", "A,B,C", null)]
    [InlineData("['A','B','C']", "=D,E,F :0=D :1=E :2=F", "D,E,F", null)]
    public void LaterLayer_Wins_AndWarnsOfASurprise(string earlier, string later, string voters, string? warning)
    {
        PaxtorOptions options = Bind(Layers(earlier, later).Build().GetSection("Paxtor"));
        Assert.Equal(Expand(voters), string.Join(',', options.Quorum));
        IReadOnlyList<string> warnings = [.. NodeSettings.Read(options).Warnings.Where(IsAboutQuorum)];
        if (warning is null)
            Assert.Empty(warnings);
        else
            Assert.Contains(Expand(warning), Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'A,B,C'", "=single :0=A :1=B :2=C", "both the string 'single' and the list")]
    [InlineData("'A,B,C'", "=D,E,F :0=A", "both the string")]
    [InlineData("['A','B','C']", ":1=D", "would remain from 1.json")]
    [InlineData("['A','B','C','D','E']", ":3= :4=", "Set the whole list in one place")]
    [InlineData("['single']", "[]", "is missing")]
    [InlineData("'A,B,C'", ":1=D", "1.json sets it as a string")]
    [InlineData("'single'", ":1=A :2=B :3=C", "starting with Paxtor:Quorum:0")]
    [InlineData("['A','B','C']", "[]", "comes from 2.json")]
    [InlineData("['A','B','C']", "null", "is missing")]
    [InlineData("'single'", "=", "comes from the command line")]
    public void Value_ThatIsAmbiguousOrRemoved_IsRefused(string earlier, string later, string message)
    {
        IConfiguration section = Layers(earlier, later).Build().GetSection("Paxtor");
        OptionsValidationException error = Assert.Throws<OptionsValidationException>(() => Bind(section));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("['D','E','F']", "D,E,F")]
    [InlineData("=D,E,F", "D,E,F")]
    [InlineData("=", null)]
    [InlineData(":2=E", null)]
    public void PartOfAList_IsSettled_OnlyByALaterWholeValue(string last, string? voters)
    {
        IConfiguration section = Layers("['A','B','C']", ":1=D", last).Build().GetSection("Paxtor");
        if (voters is null)
            Assert.Throws<OptionsValidationException>(() => Bind(section));
        else
            Assert.Equal(Expand(voters), string.Join(',', Bind(section).Quorum));
    }

    [Theory]
    [InlineData("D", "lists only this node")]
    [InlineData("B", "is not in Paxtor:Quorum")]
    public void Voter_WhoseFirstItemAloneIsOverridden_IsRefused(string name, string cause)
    {
        OptionsValidationException error = Assert.Throws<OptionsValidationException>(() =>
            Bind(Layers("['A','B','C']", ":0=D").Build().GetSection("Paxtor"), s =>
                s.Configure<PaxtorOptions>(o =>
                    (o.Name, o.Durability, o.DataDirectory) = ($"{name}@127.0.0.1", DurabilityMode.Disk, root["data"])
                )
            )
        );
        Assert.Matches($"{cause}.*replaces the whole list from 1.json", error.Message);
    }

    [Fact]
    public void LayersOfAChainedConfiguration_AndOfItsSection_CountOneByOne()
    {
        IConfigurationRoot inner = Layers("'single'", "['A','B','C']").Build();
        IConfigurationRoot chained = new ConfigurationBuilder().AddConfiguration(inner).Build();
        Assert.Equal(3, Bind(chained.GetSection("Paxtor")).Quorum.Count);
        Assert.Equal(
            3,
            Bind(new ConfigurationBuilder().AddConfiguration(inner.GetSection("Paxtor")).Build()).Quorum.Count
        );
    }

    [Fact]
    public void AssignmentInCode_IsALayer_AfterTheSourcesThatExistedThen()
    {
        using ConfigurationManager manager = new();
        Add(manager, "'single'");
        Add(manager, "['A','B','C','D','E']");
        for (int i = 0; i < 3; i++)
            manager[$"Paxtor:Quorum:{i}"] = Expand($"{"FBC"[i]}");
        Assert.Equal(Expand("F,B,C"), string.Join(',', Bind(manager.GetSection("Paxtor")).Quorum));
        manager["Paxtor:Quorum"] = "single";
        Assert.Equal(["single"], Bind(manager.GetSection("Paxtor")).Quorum);
        Add(manager, "['D','E','F']");
        Assert.Equal(Expand("D,E,F"), string.Join(',', Bind(manager.GetSection("Paxtor")).Quorum));
    }

    [Fact]
    public void BindingTwice_ListsEachVoterOnce()
    {
        IConfiguration section = Layers("['A','B','C']").Build().GetSection("Paxtor");
        Assert.Equal(3, Bind(section, services => services.AddPaxtor(section)).Quorum.Count);
    }

    [Fact]
    public void TextThatIsSetAsAList_IsRefused()
    {
        IConfigurationRoot configuration = Layers("'single'")
            .AddCommandLine(["--Paxtor:Zone=west"])
            .AddCommandLine(["--Paxtor:Zone:0=east"])
            .Build();
        OptionsValidationException error = Assert.Throws<OptionsValidationException>(() =>
            Bind(configuration.GetSection("Paxtor"))
        );
        Assert.Contains("Paxtor:Zone is set as a list", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("file", "voters A, B, C, from 2.json.")]
    [InlineData("environment", "voters A, B, C, from the environment.")]
    [InlineData("arguments", "voters A, B, C, from the command line.")]
    [InlineData("code", "voters A, B, C, from code.")]
    [InlineData("nothing", "voters single (only itself), from the defaults for Development.")]
    public async Task FirstLineOfTheLog_NamesTheVotersAndTheirSource(string source, string line)
    {
        HostApplicationBuilder builder = TestHost.Builder("Development", root.Path, ("Paxtor:Durability", "Memory"));
        Add(builder.Configuration, source == "nothing" ? "null" : "'single'");
        if (source is "file" or "arguments")
            Add(builder.Configuration, source == "file" ? "['A','B','C']" : "=A,B,C");
        if (source == "environment")
        {
            Environment.SetEnvironmentVariable("LAYERS_Paxtor__Quorum__0", Expand("A,B,C"));
            builder.Configuration.AddEnvironmentVariables("LAYERS_");
        }

        builder.AddPaxtor(options =>
        {
            options.StopTimeout = TimeSpan.FromMilliseconds(100);
            if (source == "code")
                options.Quorum[0] = Expand("A,B,C");
        });
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
        Assert.EndsWith(
            line.Replace("A, B, C", Expand("A, B, C"), StringComparison.Ordinal) + " ",
            host.Services.GetRequiredService<TestLog>().Lines.First(),
            StringComparison.Ordinal
        );
    }

    private static bool IsAboutQuorum(string warning) => warning.Contains("Paxtor:Quorum", StringComparison.Ordinal);

    private string Expand(string text) =>
        string.Concat(text.Select(c => c is >= 'A' and <= 'F' ? $"{c}@127.0.0.1:{ports[c - 'A']}" : $"{c}"));

    private static PaxtorOptions Bind(IConfiguration configuration, Action<IServiceCollection>? more = null)
    {
        ServiceCollection services = new();
        services.AddPaxtor(configuration, static options => options.Durability = DurabilityMode.Memory);
        more?.Invoke(services);
        using ServiceProvider provider = services.BuildServiceProvider();
        return provider.GetRequiredService<IOptions<PaxtorOptions>>().Value;
    }

    private ConfigurationBuilder Layers(params string[] layers)
    {
        ConfigurationBuilder builder = new();
        foreach (string layer in layers)
            Add(builder, layer);
        return builder;
    }

    private void Add(IConfigurationBuilder builder, string layer)
    {
        if (layer[0] is ':' or '=')
        {
            builder.AddCommandLine([.. Expand(layer).Split(' ').Select(static value => "--Paxtor:Quorum" + value)]);
            return;
        }

        string file = root[$"{++files}.json"];
        File.WriteAllText(file, ("{'Paxtor':{'Quorum':" + Expand(layer) + "}}").Replace('\'', '"'), Encoding.UTF8);
        builder.AddJsonFile(file);
    }
}
