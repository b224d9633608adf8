using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor;
using Paxtor.Transport;

namespace Repository;

/// <summary>What <c>deploy/kubernetes.yaml</c> must say, and that the program does what it says.</summary>
[Collection(nameof(ContainerImage))]
public sealed class KubernetesTests(ContainerImage image)
{
    private static JsonNode Pod => Manifest.Voters.Find("template.spec")!;

    /// <summary>Each value with what goes wrong without it.</summary>
    [Theory]
    [InlineData("podManagementPolicy", "Parallel", "pod 1 waits for pod 0, which waits for pod 1")]
    [InlineData("serviceName", "paxtor", "the pods have no names")]
    [InlineData("replicas", "3", "the quorum names three")]
    [InlineData("persistentVolumeClaimRetentionPolicy.whenDeleted", "Retain", "voters lose their disks")]
    [InlineData("persistentVolumeClaimRetentionPolicy.whenScaled", "Retain", "voters lose their disks")]
    [InlineData("volumeClaimTemplates.0.spec.accessModes.0", "ReadWriteOncePod", "two pods have one log")]
    [InlineData("updateStrategy.type", "OnDelete", "an update takes a voter while another is down")]
    [InlineData("minReadySeconds", "35", "all addresses that DNS has cached are old")]
    [InlineData("template.spec.terminationGracePeriodSeconds", "30", "a voter is killed while it hands over")]
    [InlineData("template.spec.containers.0.lifecycle", null, "a hook may change more than the program does")]
    [InlineData("template.spec.containers.0.resources.limits.cpu", null, "throttling is a pause, thus an election")]
    [InlineData("template.spec.containers.0.startupProbe.httpGet.path", "/live", "a quorum is asked for")]
    [InlineData("template.spec.containers.0.livenessProbe.httpGet.path", "/live", "all voters restart in a circle")]
    [InlineData("template.spec.containers.0.readinessProbe.httpGet.path", "/ready", "an update takes the majority")]
    [InlineData(
        "template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.0.topologyKey",
        "kubernetes.io/hostname",
        "one machine has the majority"
    )]
    [InlineData("template.spec.securityContext.runAsNonRoot", "true", "the program has more rights than it needs")]
    [InlineData("template.spec.securityContext.fsGroup", ContainerImage.User, "the user cannot read the secret")]
    [InlineData("template.spec.containers.0.volumeMounts.1.subPath", null, "a new secret never arrives")]
    public void Voters_AreSetUpSoThatAMajorityStays(string path, string? value, string otherwise) =>
        Assert.True(Manifest.Voters.At(path) == value, $"{path} is {Manifest.Voters.At(path)}: {otherwise}");

    [Fact]
    public void Voters_FindEachOtherBeforeTheyAreReady_AndOnlyOneIsTakenAtATime()
    {
        Assert.Equal("None", Manifest.Service.At("spec.clusterIP"));
        Assert.Equal("true", Manifest.Service.At("spec.publishNotReadyAddresses"));
        Assert.Equal("1", Manifest.Budget.At("maxUnavailable"));
        Assert.Null(Manifest.Budget.At("unhealthyPodEvictionPolicy"));
        string labels = Manifest.Voters.Find("selector.matchLabels")!.ToJsonString();
        Assert.Equal(labels, Manifest.Service.Find("spec.selector")!.ToJsonString());
        Assert.Equal(labels, Manifest.Budget.Find("selector.matchLabels")!.ToJsonString());
        JsonNode start = Pod.Find("containers.0.startupProbe")!;
        Assert.Equal(600, int.Parse(start.At("periodSeconds")!) * int.Parse(start.At("failureThreshold")!));
    }

    /// <summary>Who forgets to put in a secret gets no cluster, rather than one whose secret everybody knows.</summary>
    [Fact]
    public void SecretOfTheFile_IsRefused() =>
        Assert.False(ClusterSecret.TryParse(Manifest.Secret.At("stringData.secret"), out _, out _));

    [Fact]
    [Trait("Run", "Long")]
    public async Task Pods_FormAQuorum_AndTheClientsUseIt()
    {
        await using Pods pods = await Pods.CreateAsync(image);
        await pods.StartAsync(0);
        using (HttpClient first = pods.Probes(0))
        {
            await Probe.UntilOkAsync(first, "/live");
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await first.GetAsync("/ready")).StatusCode);
        }

        await pods.StartAsync(1);
        await pods.StartAsync(2);
        await pods.UntilReadyAsync(0, 1, 2);
        await LockAsync(pods);
        await pods.StopAsync(0, 1, 2);
    }

    /// <summary>An update or a drain must wait for it, and the documented command brings it back.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task PodThatLostItsVolume_IsReadyOnceItIsReplaced()
    {
        await using Pods pods = await Pods.CreateAsync(image);
        for (int i = 0; i < 3; i++)
            await pods.StartAsync(i);
        await pods.UntilReadyAsync(0, 1, 2);
        await pods.StopAsync(2);
        pods.MayFound = false; // as docs/deploy/kubernetes.md says
        pods.LoseVolume(2);
        await pods.StartAsync(2);
        using HttpClient probes = pods.Probes(2);
        await Probe.UntilOkAsync(probes, "/live");
        await Probe.UntilSaysAsync(probes, "/ready", "paxtor quorum replace paxtor-2");
        await using ChildProcess replace = pods.Exec(0, "quorum", "replace", "paxtor-2");
        (int code, string output, string errors) = await replace.EndAsync();
        Assert.True(code == 0, output + errors);
        await pods.UntilReadyAsync(0, 1, 2);
    }

    /// <summary>The steps of docs/deploy/kubernetes-operations.md after two of three volumes are lost.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task LastVolume_BecomesANewCluster_WhichTheOtherPodsJoin()
    {
        await using Pods pods = await Pods.CreateAsync(image);
        for (int i = 0; i < 3; i++)
            await pods.StartAsync(i);
        await pods.UntilReadyAsync(0, 1, 2);
        await pods.StopAsync(0, 1, 2);
        pods.LoseVolume(1);
        pods.LoseVolume(2);

        JsonNode job = Manifest.Recovery.Find("template.spec")!;
        Assert.True(JsonNode.DeepEquals(Pod.Find("securityContext"), job.Find("securityContext")));
        Assert.Equal("data-paxtor-0", job.At("volumes.0.persistentVolumeClaim.claimName"));
        string[] arguments = [.. job.Find("containers.0.args")!.AsArray().Select(static a => a!.ToString())];
        await GoesWellAsync(pods, arguments);
        for (int i = 0; i < 3; i++)
            await pods.StartAsync(i);
        await pods.UntilReadyAsync(0);
        await UntilWillingAsync(pods, 2);
        await GoesWellAsync(pods, "quorum", "set", "paxtor-0", "paxtor-1", "paxtor-2");
        await pods.UntilReadyAsync(0, 1, 2);
    }

    private static async Task<string> GoesWellAsync(Pods pods, params string[] arguments)
    {
        await using ChildProcess command = pods.Exec(0, arguments);
        (int code, string output, string errors) = await command.EndAsync();
        Assert.True(code == 0, output + errors);
        return output;
    }

    /// <summary>Waits until nodes with new volumes can become voters.</summary>
    private static async Task UntilWillingAsync(Pods pods, int count)
    {
        long begun = TimeProvider.System.GetTimestamp();
        while (true)
        {
            JsonNode status = JsonNode.Parse(await GoesWellAsync(pods, "quorum", "--json"))!;
            if (status["willing"]!.AsArray().Count == count)
                return;
            Assert.True(TimeProvider.System.GetElapsedTime(begun) < Wait.Limit, status.ToString());
        }
    }

    /// <summary>Takes a lock with the settings of the manifest's application.</summary>
    private static async Task LockAsync(Pods pods)
    {
        HostApplicationBuilder builder = new(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Configuration.AddInMemoryCollection(
            Manifest
                .Clients.Find("template.spec")!
                .Environment(new Dictionary<string, string> { ["status.podIP"] = pods.ClientAddress })
                .Select(v => KeyValuePair.Create(v.Key.Replace("__", ":"), (string?)pods.Here(v.Value, 3)))
        );
        builder.AddPaxtor();
        using IHost host = builder.Build();
        await host.StartAsync();
        await using (LockHandle held = await host.Services.GetRequiredService<ILocks>().AcquireAsync("order"))
            Assert.True(held.Token > 0);
        await host.StopAsync();
    }
}
