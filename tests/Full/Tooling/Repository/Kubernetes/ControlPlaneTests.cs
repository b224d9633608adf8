using System.Text.Json.Nodes;
using Paxtor.Transport;

namespace Repository;

/// <summary>What Kubernetes' controllers do with the manifests and the chart.</summary>
[Trait("Run", "Long")]
public sealed class ControlPlaneTests(ControlPlane plane) : IClassFixture<ControlPlane>
{
    private const string Naive = "tests/Full/Tooling/Repository/Kubernetes/naive.yaml";
    private const string Present = "deploy/kubernetes.yaml";
    private const string Chart = "deploy/helm/paxtor";

    private static readonly (string, int)[] OneAtATime = [("paxtor-2", 2), ("paxtor-1", 2), ("paxtor-0", 2)];

    /// <summary>The reason for OnDelete.</summary>
    [Fact]
    public async Task RollingUpdate_WhileAVoterIsDown_TakesTheMajority()
    {
        Site site = await StartAsync(plane, "rolling", Apply(Naive));
        await BreakFirstAsync(site);
        await site.RunAsync(Apply(Naive, "new"));
        await site.UntilAsync(() => site.Deleted.Count > 0);
        Assert.Equal(("paxtor-2", 1), site.Deleted[0]);
    }

    [Fact]
    public Task Update_WhileAVoterIsDown_WaitsForIt() => UpdateWhileAVoterIsDownAsync(plane);

    [Fact]
    public async Task WithTheFeatureGate_BothStrategiesKeepTheMajority()
    {
        await using ControlPlane gated = new() { HasMaxUnavailable = true };
        await gated.InitializeAsync();
        await UpdateWhileAVoterIsDownAsync(gated);

        Site site = await StartAsync(gated, "gated", $"helm install paxtor {Chart}");
        await BreakFirstAsync(site);
        await site.RunAsync($"helm upgrade paxtor {Chart} --set updateStrategy=RollingUpdate,image.tag=new");
        await site.UntilSettledAsync(2);
        Assert.Empty(site.Deleted);
        site.IsBroken = static _ => false;
        await site.UntilAsync(() => site.Deleted.Count == 3);
        Assert.Equal(OneAtATime, site.Deleted);
        await site.RunAsync($"helm upgrade paxtor {Chart} --set updateStrategy=OnDelete");
    }

    [Fact]
    public async Task Update_ToAnImageThatCannotStart_StopsAtOneVoter_AndItsFixGoesThrough()
    {
        Site site = await StartAsync(plane, "bad-image", Apply(Present));
        site.IsBroken = static pod => Site.ImageOf(pod) == "paxtor:bad";
        await using (ChildProcess update = site.Start($"{Apply(Present, "bad")}; exec {Site.Update}"))
            await site.UntilSaysAsync(update, "Restarting paxtor-2");
        await site.UntilAsync(() => site.Voters.Any(site.IsBroken));
        (int code, string output) = await site.TryAsync($"{Site.Update} --timeout 0");
        Assert.True(code == 1 && output.Contains("not ready: paxtor-2", StringComparison.Ordinal), output);

        await site.RunAsync($"{Apply(Present, "good")}; {Site.Update}");
        Assert.Equal([("paxtor-2", 2), .. OneAtATime], site.Deleted);
        Assert.All(site.Voters, static pod => Assert.Equal("paxtor:good", Site.ImageOf(pod)));
    }

    [Fact]
    public async Task Update_WaitsForMinReadySeconds()
    {
        Site site = await StartAsync(plane, "young", Apply(Present));
        site.AreYoung = true;
        await using ChildProcess update = site.Start($"{Apply(Present, "new")}; exec {Site.Update}");
        await site.UntilSaysAsync(update, "less than minReadySeconds");
        Assert.Equal([("paxtor-2", 2)], site.Deleted);
    }

    [Fact]
    public async Task AllPodsLostAtOnce_ComeBackTogether_WithTheirVolumes()
    {
        Site site = await StartAsync(plane, "lost", Apply(Present));
        string volumes = await VolumesAsync(site);
        // kubectl's own wait can miss the deletion of a pod that is replaced at once under the same name.
        await site.RunAsync("kubectl delete pods --selector app=paxtor --wait=false");
        await site.UntilSettledAsync(3);
        Assert.Equal(3, site.Deleted.Count);
        Assert.Equal(volumes, await VolumesAsync(site));
    }

    [Fact]
    public async Task Manifest_IsAdoptedByHelm_OnlyWithTheSameNames()
    {
        Site site = await StartAsync(plane, "adopted", Apply(Present));
        string volumes = await VolumesAsync(site);
        string secret = await SecretAsync(site, "paxtor");
        string adopt = $"helm install paxtor {Chart} --take-ownership --server-side=false";
        Assert.Contains("Set namespaceInNames to false", (await site.TryAsync(adopt)).Output, StringComparison.Ordinal);
        await site.RunAsync($"{adopt} --set namespaceInNames=false; {Site.Update}");
        Assert.Empty(site.Deleted);
        await site.RunAsync($"helm upgrade paxtor {Chart} --reuse-values --set image.tag=new; {Site.Update}");
        Assert.Equal(OneAtATime, site.Deleted);
        Assert.Equal((volumes, secret), (await VolumesAsync(site), await SecretAsync(site, "paxtor")));
    }

    [Theory]
    [InlineData("two-naive", 3, "kubectl apply -f " + Naive)]
    [InlineData("two", 2, "kubectl apply -f " + Present)]
    [InlineData("two-shared", 3, "helm install paxtor " + Chart + " --set allowSharedMachines=true")]
    public async Task TwoMachines_HoldThreeVoters_OnlyOnRequest(string space, int running, string install)
    {
        Site site = await Site.CreateAsync(plane, space, machines: "pair=yes");
        await site.RunAsync(install);
        await site.UntilSettledAsync(running);
        Assert.Equal(2, site.Voters.Where(Site.IsReady).DistinctBy(static p => p.At("spec.nodeName")).Count());
        await site.UntilAsync(() => site.Voters.Count(IsRefused) == 3 - running);

        static bool IsRefused(JsonNode pod) =>
            Site.Condition(pod, "PodScheduled")?.At("message")?.Contains("anti-affinity", StringComparison.Ordinal)
                is true;
    }

    [Fact]
    public async Task Restricted_AdmitsEverythingInDeploy()
    {
        Site site = await Site.CreateAsync(plane, "restricted");
        const string apply = "kubectl apply --warnings-as-errors -f";
        (_, string refusal) = await site.TryAsync($"{apply} {Naive} --dry-run=server");
        Assert.Contains("would violate PodSecurity", refusal, StringComparison.Ordinal);
        await site.RunAsync($"{apply} deploy/recover.yaml");
        await site.RunAsync($"{apply} {Present}");
        await site.RunAsync($"helm template other {Chart} --set updateJob.image=kubectl | {apply} -");
        // Three voters of each, two of the shop, and two jobs.
        await Wait.ForAsync(() => site.RunAsync("kubectl get pods -o name | wc -l"), static n => n.Trim() == "10");
    }

    [Theory]
    [InlineData("123", "456")]
    [InlineData("true", "null")]
    [InlineData("a.b", "dots")]
    [InlineData("a-release-with-the-longest-name-that-helm-allows-5353", "long")]
    public async Task Chart_WithAnyNames_StartsVotersThatDnsKnows(string release, string space)
    {
        string text = await ChartTests.RenderAsync(release, "--namespace", space);
        string name = Manifest.Parse(text).Values.Single(static o => o.At("kind") == "Service").At("metadata.name")!;
        Site site = await Site.CreateAsync(plane, space, name);
        await site.RunAsync($"helm install {release} {Chart}");
        await site.UntilSettledAsync(3);
        string[] names =
        [
            .. site.Voters.Select(p =>
                $"{p.At("metadata.name")}@{p.At("spec.hostname")}.{p.At("spec.subdomain")}.{space}"
            ),
        ];
        Dictionary<string, string> variables = site.Voters[0]["spec"]!.Environment(
            new Dictionary<string, string> { ["metadata.name"] = $"{name}-0" }
        );
        Assert.All(names, static n => Assert.True(NodeName.IsValid(n), n));
        Assert.Equal(names[0], variables["PAXTOR_NAME"]);
        Assert.Equal(string.Join(',', names.Select(static n => $"{n}:4700")), variables["PAXTOR_QUORUM"]);
    }

    [Fact]
    public async Task Secret_SurvivesUpgradeRollbackAndUninstall_AlsoWhenRotated()
    {
        Site site = await StartAsync(plane, "secret", $"helm install paxtor {Chart}");
        string first = await SecretAsync(site, "paxtor");
        Assert.True(ClusterSecret.TryParse(first, out _, out string? error), error);
        await site.RunAsync($"helm upgrade paxtor {Chart} --set found=false");
        Assert.Equal(first, await SecretAsync(site, "paxtor"));

        string second = ClusterSecret.New().Reveal();
        await site.RunAsync(
            $$"""
            kubectl patch secret paxtor --patch '{"stringData": {"secret": "{{second}}"} }'
            helm rollback paxtor 1
            helm upgrade paxtor {{Chart}} --set existingSecret=paxtor
            helm uninstall paxtor
            helm install paxtor {{Chart}}
            """
        );
        Assert.Equal(second, await SecretAsync(site, "paxtor"));
    }

    [Fact]
    public async Task Upgrade_ToFewerVotersOrAnotherName_IsRefused()
    {
        Site site = await Site.CreateAsync(plane, "fewer");
        await site.RunAsync($"helm install paxtor {Chart} --set voters=5");
        (_, string output) = await site.TryAsync($"helm upgrade paxtor {Chart} --set voters=3");
        Assert.Contains("voters is 3, but 5 are running", output, StringComparison.Ordinal);
        (_, output) = await site.TryAsync($"helm upgrade paxtor {Chart} --set voters=5,fullnameOverride=other");
        Assert.Contains("Set fullnameOverride to paxtor", output, StringComparison.Ordinal);
        await site.RunAsync(
            $"kubectl scale statefulset paxtor --replicas 3; helm upgrade paxtor {Chart} --set voters=3"
        );
    }

    [Fact]
    public async Task Upgrade_ThatForgetsTheExistingSecret_IsRefused()
    {
        Site site = await Site.CreateAsync(plane, "forgotten");
        await site.RunAsync($"helm install paxtor {Chart} --set existingSecret=mine");
        (_, string output) = await site.TryAsync($"helm upgrade paxtor {Chart} --set image.tag=new");
        Assert.Contains("Set existingSecret to mine", output, StringComparison.Ordinal);
    }

    /// <summary>Helm waits for the job, whose command the test runs with the rights of its service account.</summary>
    [Fact]
    public async Task UpdateJob_RestartsTheVoters_WithItsOwnRights()
    {
        Site site = await StartAsync(plane, "job", $"helm install paxtor {Chart}");
        await using ChildProcess helm = site.Start(
            $"exec helm upgrade paxtor {Chart} --set image.tag=new,updateJob.image=kubectl"
        );
        JsonNode pods = await Wait.ForAsync(
            () => plane.CallAsync(HttpMethod.Get, "/api/v1/namespaces/job/pods?labelSelector=job-name"),
            static list => list.Find("items.0") is not null
        );
        JsonNode job = pods.Find("items.0.spec")!;
        string token = (await site.RunAsync($"kubectl create token {job.At("serviceAccountName")}")).Trim();
        string[] command = [.. job.Find("containers.0.command")!.AsArray().Select(static a => a!.ToString())];
        // Kubernetes would replace these in a command.
        Assert.DoesNotMatch(@"\$\$|\$\(HOME\)", command[2]);
        await site.RunAsync(string.Join(' ', command.Select(static a => $"'{a.Replace("'", "'\\''")}'")), token);
        Assert.Equal(OneAtATime, site.Deleted);
        Assert.Contains(
            "Forbidden",
            (await site.TryAsync("kubectl get secret paxtor", token)).Output,
            StringComparison.Ordinal
        );
    }

    private static async Task UpdateWhileAVoterIsDownAsync(ControlPlane cluster)
    {
        Site site = await StartAsync(cluster, "update", Apply(Present));
        await BreakFirstAsync(site);
        await site.RunAsync(Apply(Present, "new"));
        await site.UntilSettledAsync(2);
        Assert.Empty(site.Deleted);

        // The voter that is down restarts first, which does not help here.
        await using (ChildProcess update = site.Start($"exec {Site.Update}"))
            await site.UntilSaysAsync(update, "Restarting paxtor-0");
        await site.UntilAsync(() => site.Voters.Any(static pod => Site.ImageOf(pod) == "paxtor:new"));
        (int code, string output) = await site.TryAsync($"{Site.Update} --timeout 0");
        Assert.True(code == 1 && output.Contains("not ready: paxtor-0", StringComparison.Ordinal), output);
        Assert.Equal([("paxtor-0", 2)], site.Deleted);

        // Two at once, as when two people deploy.
        site.IsBroken = static _ => false;
        await site.RunAsync($"{Site.Update} & {Site.Update}; wait $!");
        Assert.Equal([("paxtor-0", 2), ("paxtor-2", 2), ("paxtor-1", 2)], site.Deleted);
        Assert.All(site.Voters, static pod => Assert.Equal("paxtor:new", Site.ImageOf(pod)));
    }

    private static string Apply(string manifest, string tag = "latest") =>
        $"sed s/paxtor:latest/paxtor:{tag}/ {manifest} | kubectl apply -f -";

    private static async Task<Site> StartAsync(ControlPlane cluster, string space, string install)
    {
        Site site = await Site.CreateAsync(cluster, space);
        await site.RunAsync(install);
        await site.UntilSettledAsync(3);
        return site;
    }

    private static Task BreakFirstAsync(Site site)
    {
        site.IsBroken = static pod => pod.At("metadata.name") == "paxtor-0";
        return site.UntilSettledAsync(2);
    }

    private static Task<string> VolumesAsync(Site site) =>
        site.RunAsync("kubectl get pvc -o custom-columns=:metadata.name,:metadata.uid,:spec.volumeName");

    private static Task<string> SecretAsync(Site site, string name) =>
        site.RunAsync($"kubectl get secret {name} -o jsonpath={{.data.secret}} | base64 -d");
}
