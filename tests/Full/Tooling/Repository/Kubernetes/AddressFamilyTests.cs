using System.Net;
using System.Text.Json.Nodes;
using Paxtor.Transport;

namespace Repository;

/// <summary>The manifest's pods in network namespaces that have addresses of one family only.</summary>
[Collection(nameof(ContainerImage))]
[Trait("Run", "Long")]
public sealed class AddressFamilyTests(ContainerImage image) : IAsyncLifetime
{
    private readonly TempFolder folder = new();
    private readonly List<ChildProcess> nodes = [];
    private PodNetwork? network;

    public async ValueTask InitializeAsync() => network = await PodNetwork.TryMakeAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess node in nodes)
            await node.DisposeAsync();
        if (network is not null)
            await network.DisposeAsync();
        folder.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task VotersBecomeReady_AndReachTheShop(bool isIPv6)
    {
        Assert.SkipWhen(network is null, "Network namespaces need root and a kernel that has them.");
        network.IsIPv6 = isIPv6;
        await File.WriteAllTextAsync(folder["secret"], ClusterSecret.New().Reveal());
        ContainerImage.SetMode(folder["secret"], UnixFileMode.UserRead);
        string[] voters = ["paxtor-0.paxtor", "paxtor-1.paxtor", "paxtor-2.paxtor"];
        foreach (string pod in voters.Append("shop"))
            await network.AddAsync(pod);
        JsonNode voter = Manifest.Voters.Find("template.spec")!;
        string[] arguments = [.. voter.Find("containers.0.args")!.AsArray().Select(static a => a!.ToString())];
        foreach (string pod in voters)
            nodes.Add(Start(pod, voter.Environment(FieldsOf(pod)), arguments));
        foreach (string pod in voters)
            await UntilReadyAsync(pod, "shop");

        // The command stands for the application.
        Dictionary<string, string> shop = Manifest.Clients.Find("template.spec")!.Environment(FieldsOf("shop"));
        nodes.Add(
            Start(
                "shop",
                new()
                {
                    ["PAXTOR_QUORUM"] = shop["Paxtor__Quorum"],
                    ["PAXTOR_SECRET_FILE"] = shop["Paxtor__SecretFile"],
                },
                [.. arguments, "--listen", shop["Paxtor__Listen"], "--advertise", shop["Paxtor__Advertise"]]
            )
        );
        await await Task.WhenAny(UntilReadyAsync("shop", voters[0]), nodes[^1].MustRunAsync());
        await using ChildProcess dial = network.Start(
            voters[0],
            "bash",
            "-c",
            $": </dev/tcp/{network.AddressOf("shop")}/4702"
        );
        Assert.Equal(0, await dial.ExitAsync());
    }

    private Dictionary<string, string> FieldsOf(string pod) =>
        new() { ["metadata.name"] = pod.Split('.')[0], ["status.podIP"] = network!.AddressOf(pod) };

    private IPEndPoint EndpointOf(string pod, int port) => new(IPAddress.Parse(network!.AddressOf(pod)), port);

    private ChildProcess Start(string pod, Dictionary<string, string> variables, string[] arguments) =>
        network!.Start(
            pod,
            "env",
            [
                .. variables.Select(v =>
                    $"{v.Key}={v.Value}"
                        .Replace("/data/paxtor", folder[pod], StringComparison.Ordinal)
                        .Replace("/etc/paxtor/secret", folder["secret"], StringComparison.Ordinal)
                ),
                Path.Combine(image.Root, "usr/local/bin/paxtor"),
                .. arguments,
            ]
        );

    /// <summary>Probes from outside the pod, as the kubelet does.</summary>
    private Task<int> UntilReadyAsync(string pod, string from) =>
        Wait.ForAsync(
            async () =>
            {
                string url = $"http://{EndpointOf(pod, 4701)}/ready";
                await using ChildProcess curl = network!.Start(
                    from,
                    "curl",
                    "--noproxy",
                    "*",
                    "--fail",
                    "--silent",
                    url
                );
                return (await curl.EndAsync()).Code;
            },
            static code => code == 0
        );
}
