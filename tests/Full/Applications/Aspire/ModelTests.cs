using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Paxtor.AspireTests;

/// <summary>The arguments of the resource, and what it gives to others. No voter runs.</summary>
public sealed class ModelTests
{
    private const string Default = "ConnectionStrings__paxtor";

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(10)]
    public void Voters_OutOfRange_AreRefused(int count)
    {
        IResourceBuilder<PaxtorResource> paxtor = BareAppHost.CreateBuilder().AddPaxtor();
        Assert.Contains("1 to 9", Assert.Throws<ArgumentOutOfRangeException>(() => paxtor.WithVoters(count)).Message);
    }

    [Fact]
    public void DataDirectory_IsRelativeToTheAppHost()
    {
        IDistributedApplicationBuilder builder = BareAppHost.CreateBuilder();
        IResourceBuilder<PaxtorResource> paxtor = builder.AddPaxtor("locks");
        Assert.Null(paxtor.Resource.DataDirectory);
        Assert.Equal($"{builder.AppHostDirectory}/.paxtor/locks", paxtor.WithDataDirectory().Resource.DataDirectory);
        Assert.Equal($"{builder.AppHostDirectory}/data", paxtor.WithDataDirectory("./data").Resource.DataDirectory);
        Assert.Equal("/data", paxtor.WithDataDirectory("/data").Resource.DataDirectory);
        Assert.All(["", " ", "a\0"], path => Assert.Throws<ArgumentException>(() => paxtor.WithDataDirectory(path)));
    }

    [Fact]
    public void Secret_IsAGeneratedSecretParameter()
    {
        IDistributedApplicationBuilder builder = BareAppHost.CreateBuilder();
        PaxtorResource paxtor = builder.AddPaxtor().Resource;
        ParameterResource secret = Assert.Single(builder.Resources.OfType<ParameterResource>());
        Assert.Equal(("paxtor-secret", true), (secret.Name, secret.Secret));
        Assert.NotNull(secret.Default);
        Assert.Contains(secret, paxtor.ConnectionStringExpression.ValueProviders);
    }

    [Fact]
    public async Task Project_GetsItsOnlyClusterUnderTheDefaultName()
    {
        await using BareAppHost host = await BareAppHost.StartAsync(static builder =>
        {
            IResourceBuilder<PaxtorResource> locks = builder.AddPaxtor("my-locks").WithVoters(3).WithExplicitStart();
            IResourceBuilder<PaxtorResource> other = builder.AddPaxtor("other").WithExplicitStart();
            builder.AddExecutable("one", "true", ".").WithReference(locks);
            builder.AddExecutable("both", "true", ".").WithReference(locks).WithReference(other);
            builder.AddExecutable("own", "true", ".").WithReference(locks).WithEnvironment(Default, "Quorum=single");
            builder.AddExecutable("none", "true", ".");
        });
        string locks = await host.ConnectionStringAsync("my-locks");
        Assert.Matches(
            @"^Quorum=v1@127\.0\.0\.1:\d+,v2@127\.0\.0\.1:\d+,v3@127\.0\.0\.1:\d+;Secret=pxs1_[^;]+;Cluster=my-locks;"
                + "SurvivePauses=true$",
            locks
        );
        Assert.Equal(locks, (await VariablesAsync("one"))[Default]);
        Assert.Equal("Quorum=single", (await VariablesAsync("own"))[Default]);
        Assert.DoesNotContain(Default, await VariablesAsync("both"));
        Assert.Contains("ConnectionStrings__other", await VariablesAsync("both"));
        Assert.Empty(await VariablesAsync("none"));

        async Task<Dictionary<string, string>> VariablesAsync(string name) =>
            (await host.EnvironmentAsync(name)).EnvironmentVariables.ToDictionary();
    }

    [Fact]
    public async Task Container_IsToldThatItCannotJoin()
    {
        await using BareAppHost host = await BareAppHost.StartAsync(static builder =>
            builder.AddContainer("box", "shop").WithReference(builder.AddPaxtor().WithExplicitStart())
        );
        Assert.Contains(
            "The container 'box' cannot join the Paxtor cluster 'paxtor'",
            (await host.EnvironmentAsync("box")).Exception?.Message
        );
    }

    [Fact]
    public async Task Manifest_AsksForTheConnectionString_AndHasNothingOfThisMachine()
    {
        using TempFolder folder = new();
        IDistributedApplicationBuilder builder = BareAppHost.CreateBuilder(
            "--publisher",
            "manifest",
            "--output-path",
            folder["manifest.json"]
        );
        IResourceBuilder<PaxtorResource> locks = builder.AddPaxtor("locks").WithVoters(3).WithDataDirectory();
        builder.AddContainer("shop", "shop").WithReference(locks).WaitFor(locks);
        await builder.Build().RunAsync().WaitAsync(Wait.Limit);

        JsonNode resources = JsonNode.Parse(await File.ReadAllTextAsync(folder["manifest.json"]))!["resources"]!;
        Assert.Equal(["locks-connection", "locks", "shop"], resources.AsObject().Select(static r => r.Key));
        Assert.True((bool)resources["locks-connection"]!["inputs"]!["value"]!["secret"]!);
        Assert.Equal("{locks-connection.value}", (string?)resources["locks"]!["connectionString"]);
        Assert.Equal("{locks.connectionString}", (string?)resources["shop"]!["env"]![Default]);
    }
}
