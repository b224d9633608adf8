using System.Text;
using System.Text.Json.Nodes;
using Paxtor.Transport;
using YamlDotNet.Serialization;

namespace Repository;

/// <summary>What Helm makes of the chart without a cluster.</summary>
[Trait("Run", "Long")]
public sealed class ChartTests
{
    private static readonly string Chart = Path.Combine(Tree.Root, "deploy/helm/paxtor");

    [Fact]
    public async Task PlainManifest_IsWhatTheChartGenerates()
    {
        (int code, string output) = await RunAsync(Path.Combine(Tree.Root, "deploy/helm/manifest.sh"));
        Assert.True(code == 0, output);
        Assert.Equal(output, Tree.Read("deploy/kubernetes.yaml"));
    }

    [Fact]
    public async Task Lint_HasNoComplaints()
    {
        (int code, string output) = await RunAsync("helm", "lint", "--strict", Chart);
        Assert.True(code == 0, output);
    }

    [Theory]
    [InlineData("voter=3", "'voter' not allowed")]
    [InlineData("voters=4", "'/voters': value must be one of 3, 5, 7")]
    [InlineData("found=no", "'/found': got string, want boolean")]
    [InlineData("image=paxtor", "'/image': got string, want object")]
    [InlineData("image.tag=7", "pass it with --set-string")]
    [InlineData("image.repository=r.example:5000/paxtor:1", "image.repository is 'r.example:5000/paxtor:1'")]
    [InlineData("image.repository=https://r.example/paxtor", "Leave out the scheme")]
    [InlineData("metrics.podmonitor.enabled=true", "'podmonitor' not allowed")]
    [InlineData("persistence.size=4GB", "'/persistence/size'")]
    [InlineData("resources.limit.memory=1Gi", "'limit' not allowed")]
    [InlineData("resources.limits.memory=3GB", "'/resources/limits/memory'")]
    [InlineData("fullnameOverride=My.Voters", "'/fullnameOverride'")]
    [InlineData("podLabels.app=shop", "podLabels contains 'app'")]
    [InlineData("extraEnv[0].name=PAXTOR_QUORUM", "extraEnv contains PAXTOR_QUORUM")]
    [InlineData("updateStrategy=RollingUpdate,updateJob.image=kubectl", "Remove one of the two")]
    public async Task MistypedValue_IsRefusedByName(string value, string message)
    {
        (int code, string output) = await RunAsync("helm", "template", "paxtor", Chart, "--set", value);
        Assert.True(code == 1 && output.Contains(message, StringComparison.Ordinal), output);
    }

    [Fact]
    public async Task GeneratedSecrets_AreValid_AndDiffer()
    {
        HashSet<string> seen = [];
        for (int i = 0; i < 8; i++)
        {
            string data = Manifest.Parse(await RenderAsync("paxtor"))["Secret paxtor"].At("data.secret")!;
            string secret = Encoding.UTF8.GetString(Convert.FromBase64String(data));
            Assert.True(ClusterSecret.TryParse(secret, out _, out string? error), error);
            Assert.True(seen.Add(secret));
        }
    }

    /// <summary>GitOps renders the chart again and again, without access to the cluster.</summary>
    [Fact]
    public async Task WithAnExistingSecret_TheOutputIsAlwaysTheSame()
    {
        string text = await RenderAsync("paxtor", "--set", "existingSecret=mine");
        Assert.Equal(text, await RenderAsync("paxtor", "--set", "existingSecret=mine"));
        Dictionary<string, JsonNode> objects = Manifest.Parse(text);
        Assert.DoesNotContain("Secret paxtor", objects.Keys);
        Assert.Equal("mine", objects["StatefulSet paxtor"].At("spec.template.spec.volumes.0.secret.secretName"));
    }

    [Theory]
    [InlineData("voters=5", "replicas", "5")]
    [InlineData("found=false", "template.spec.containers.0.env.5.value", "false")]
    [InlineData("extraEnv[0].name=A,extraEnv[0].value=b", "template.spec.containers.0.env.5.value", "b")]
    [InlineData(
        "image.repository=r.example:5000/p,image.tag=1.2",
        "template.spec.containers.0.image",
        "r.example:5000/p:1.2"
    )]
    [InlineData("imagePullSecrets[0].name=pull", "template.spec.imagePullSecrets.0.name", "pull")]
    [InlineData("tolerations[0].key=k", "template.spec.tolerations.0.key", "k")]
    [InlineData("nodeSelector.disk=ssd", "template.spec.nodeSelector.disk", "ssd")]
    [InlineData("priorityClassName=high", "template.spec.priorityClassName", "high")]
    [InlineData("podSecurityContext.fsGroup=null", "template.spec.securityContext.fsGroup", null)]
    [InlineData("podLabels.team=a", "template.metadata.labels.team", "a")]
    [InlineData("podAnnotations.team=a", "template.metadata.annotations.team", "a")]
    [InlineData("metrics.scrapeAnnotations=false", "template.metadata.annotations", null)]
    [InlineData("persistence.storageClass=fast", "volumeClaimTemplates.0.spec.storageClassName", "fast")]
    public async Task Value_ReachesTheVoters(string value, string path, string? expected) =>
        Assert.Equal(
            expected,
            Manifest.Parse(await RenderAsync("paxtor", "--set", value))["StatefulSet paxtor"]["spec"]!.At(path)
        );

    [Fact]
    public async Task PrometheusOperator_GetsThePortAndTheAlerts()
    {
        Dictionary<string, JsonNode> objects = Manifest.Parse(
            await RenderAsync(
                "paxtor",
                "--set=metrics.podMonitor.enabled=true,metrics.podMonitor.labels.release=a",
                "--set=metrics.prometheusRule.enabled=true,metrics.prometheusRule.labels.release=b"
            )
        );
        JsonNode monitor = objects["PodMonitor paxtor"];
        JsonNode rule = objects["PrometheusRule paxtor"];
        JsonNode voters = objects["StatefulSet paxtor"];
        Assert.Equal(("a", "b"), (monitor.At("metadata.labels.release"), rule.At("metadata.labels.release")));
        Assert.True(JsonNode.DeepEquals(voters.Find("spec.selector"), monitor.Find("spec.selector")));
        JsonNode port = voters.Find("spec.template.spec.containers.0.ports.1")!;
        Assert.Equal(
            (monitor.At("spec.podMetricsEndpoints.0.port"), "4701"),
            (port.At("name"), port.At("containerPort"))
        );
        object alerts = new DeserializerBuilder()
            .Build()
            .Deserialize<object>(Tree.Read("deploy/helm/paxtor/files/alerts.yaml"));
        Assert.True(
            JsonNode.DeepEquals(
                JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(alerts)),
                rule["spec"]
            )
        );
    }

    /// <summary>The manifest of a release.</summary>
    internal static async Task<string> RenderAsync(string release, params string[] options)
    {
        (int code, string output) = await RunAsync(["helm", "template", release, Chart, .. options]);
        Assert.True(code == 0, output);
        return output;
    }

    private static async Task<(int Code, string Output)> RunAsync(params string[] command)
    {
        string programs = await ControlPlane.FetchAsync();
        using TempFolder home = new();
        await using ChildProcess child = ChildProcess.Start("env", command, start =>
        {
            start.Environment.Clear();
            start.Environment["PATH"] = $"{programs}:/usr/bin:/bin";
            start.Environment["HOME"] = home.Path;
        });
        (int code, string output, string errors) = await child.EndAsync();
        return (code, output + errors);
    }
}
