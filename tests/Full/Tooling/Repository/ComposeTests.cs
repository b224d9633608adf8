using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor;
using Paxtor.Transport;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace Repository;

/// <summary>What <c>deploy/compose.yaml</c> must say, and that its commands and variables make a cluster.</summary>
[Collection(nameof(ContainerImage))]
public sealed partial class ComposeTests(ContainerImage image)
{
    private static readonly string[] Voters = ["voter1", "voter2", "voter3"];

    private static readonly JsonNode Services = JsonNode.Parse(
        new SerializerBuilder()
            .JsonCompatible()
            .DisableAliases()
            .Build()
            .Serialize(
                new DeserializerBuilder()
                    .Build()
                    .Deserialize(new MergingParser(new Parser(new StringReader(Tree.Read("deploy/compose.yaml")))))
            )
    )!["services"]!;

    [Fact]
    public void Voters_KeepTheirDataInVolumesOfTheirOwn_AndNeedASecret() => Assert.All(Voters, static name =>
        {
            JsonNode voter = Services[name]!;
            Assert.Equal($"{name}:/home/app", voter.At("volumes.0"));
            Assert.StartsWith("/home/app/", voter.At("environment.PAXTOR_DATA"), StringComparison.Ordinal);
            Assert.EndsWith($"@{name}", voter.At("environment.PAXTOR_NAME"), StringComparison.Ordinal);
            Assert.StartsWith("${PAXTOR_SECRET:?", voter.At("environment.PAXTOR_SECRET"), StringComparison.Ordinal);
            Assert.Null(voter.Find("ports"));
        });

    [Fact]
    public void Replicas_HaveOnlyTheConnectionString_WithTheVotersList()
    {
        (string name, JsonNode? value) = Assert.Single(Services.Find("shop.environment")!.AsObject());
        Assert.Equal("ConnectionStrings__paxtor", name);
        Assert.Equal($"Quorum={Services.At("voter1.environment.PAXTOR_QUORUM")};Secret=${{PAXTOR_SECRET}}", $"{value}");
        Assert.Equal(Voters, Services.Find("shop.depends_on")!.AsArray().Select(static v => v!.ToString()));
    }

    [Fact]
    public void Prometheus_ScrapesEachVoter_AndMountsFilesThatExist()
    {
        string scraped = string.Join(", ", Voters.Select(static v => Services.At($"{v}.command.2")!.Replace("*", v)));
        Assert.Contains($"targets: [{scraped}]", Tree.Read("deploy/prometheus.yaml"), StringComparison.Ordinal);
        Assert.All(Services.Find("prometheus.volumes")!.AsArray(), static volume =>
            Assert.NotEmpty(Tree.Read($"deploy/{volume!.ToString().Split(':')[0]}"))
        );
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Voters_FormAQuorum_AndAReplicaUsesIt()
    {
        using TempFolder volumes = new();
        await ContainerImage.ShareAsync(volumes.Path, (UnixFileMode)0b111_111_101);
        string secret = ClusterSecret.New().Reveal();
        // Addresses of this process alone, so that it can use the ports of the file.
        int own = OwnPorts.Take();
        await using ChildProcess first = Start("voter1");
        await using ChildProcess second = Start("voter2");
        await using ChildProcess third = Start("voter3");

        HostApplicationBuilder builder = new(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Configuration.AddInMemoryCollection(
            EnvironmentOf("shop").Select(static v => KeyValuePair.Create(v.Key.Replace("__", ":"), (string?)v.Value))
        );
        builder.AddPaxtor();
        using IHost host = builder.Build();
        await host.StartAsync();
        Task<LockHandle> request = host.Services.GetRequiredService<ILocks>().AcquireAsync("order");
        await using (LockHandle held = await request.WaitAsync(Wait.Limit))
            Assert.True(held.Token > 0);
        await host.StopAsync();
        using HttpClient http = new() { BaseAddress = new Uri($"http://{AddressOf("voter1")}:4701") };
        await Probe.UntilSaysAsync(http, "/metrics", "paxtor_quorum_term{");

        ChildProcess Start(string voter) =>
            image.Run(
                Services[voter]!["command"]!.AsArray().Select(a => a!.ToString().Replace("*", AddressOf(voter))),
                EnvironmentOf(voter)
            );

        string AddressOf(string voter) => $"127.{own / 256}.{own % 256}.{voter[^1]}";

        Dictionary<string, string> EnvironmentOf(string service) =>
            Services[service]!["environment"]!
                .AsObject()
                .ToDictionary(
                    static v => v.Key,
                    v =>
                        SecretVariable()
                            .Replace(v.Value!.ToString().Replace("@voter", $"@127.{own / 256}.{own % 256}."), secret)
                            .Replace("/home/app", volumes[service], StringComparison.Ordinal)
                );
    }

    [GeneratedRegex(@"\$\{PAXTOR_SECRET[^}]*\}")]
    private static partial Regex SecretVariable();
}
