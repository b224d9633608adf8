using System.Globalization;
using System.Text.Json.Nodes;

namespace Repository;

/// <summary>
/// A namespace that enforces the level "restricted", and the kubelets of its pods. They act only while a test waits. As
/// with real voters, no pod is ready without a majority.
/// </summary>
internal sealed class Site(ControlPlane plane, string space, string name)
{
    public const string Update = "deploy/helm/paxtor/files/update-voters.sh";

    /// <summary>Enough for two releases.</summary>
    private const int Volumes = 6;

    private readonly HashSet<string> stopped = [];

    /// <summary>Which pods run, but never become ready.</summary>
    public Func<JsonNode, bool> IsBroken { get; set; } = static _ => false;

    /// <summary>Whether pods that become ready from now on never reach <c>minReadySeconds</c>.</summary>
    public bool AreYoung { get; set; }

    /// <summary>The voters that were deleted, in order, each with the number of those that stayed ready.</summary>
    public List<(string Pod, int Ready)> Deleted { get; } = [];

    /// <summary>The voters' pods at the last look.</summary>
    public JsonNode[] Voters { get; private set; } = [];

    /// <param name="plane">The cluster.</param>
    /// <param name="space">The namespace.</param>
    /// <param name="name">The name of the voters' StatefulSet.</param>
    /// <param name="machines">A selector of the machines that its pods may use.</param>
    public static async Task<Site> CreateAsync(
        ControlPlane plane,
        string space,
        string name = "paxtor",
        string machines = ""
    )
    {
        await plane.CreateAsync(
            "/api/v1/namespaces",
            $$"""
            {"metadata": {"name": "{{space}}", "labels": {"pod-security.kubernetes.io/enforce": "restricted"},
                          "annotations": {"scheduler.alpha.kubernetes.io/node-selector": "{{machines}}"} } }
            """
        );
        for (int i = 0; i < Volumes; i++)
            await plane.CreateAsync(
                "/api/v1/persistentvolumes",
                $$"""
                {"metadata": {"name": "{{space}}-{{i}}"},
                 "spec": {"csi": {"driver": "test.example", "volumeHandle": "{{space}}-{{i}}"},
                          "capacity": {"storage": "4Gi"}, "accessModes": ["ReadWriteOncePod"]} }
                """
            );
        return new Site(plane, space, name);
    }

    public static bool IsReady(JsonNode pod) =>
        pod.At("metadata.deletionTimestamp") is null && Condition(pod, "Ready")?.At("status") == "True";

    public static JsonNode? Condition(JsonNode pod, string type) =>
        pod.Find("status.conditions")?.AsArray().FirstOrDefault(c => c!.At("type") == type);

    public static string? ImageOf(JsonNode pod) => pod.At("spec.containers.0.image");

    public ChildProcess Start(string script, string? user = null) => plane.Start(script, space, user);

    /// <summary>Runs a script while the kubelets work.</summary>
    public async Task<(int Code, string Output)> TryAsync(string script, string? user = null)
    {
        await using ChildProcess shell = Start(script, user);
        Task<(int Code, string Output, string Errors)> end = shell.EndAsync();
        // A limit for each restart: the budget can count an evicted pod as missing for two minutes.
        for (int seen = Deleted.Count; !end.IsCompleted; seen = Deleted.Count)
            await UntilAsync(() => end.IsCompleted || Deleted.Count > seen);
        (int code, string output, string errors) = await end;
        return (code, code == 0 ? output : output + errors);
    }

    /// <summary>Runs a script that must succeed.</summary>
    public async Task<string> RunAsync(string script, string? user = null)
    {
        (int code, string output) = await TryAsync(script, user);
        Assert.True(code == 0, $"{script} ended with {code}: {output}");
        return output;
    }

    /// <summary>Waits until the controller has acted on the StatefulSet, and so many voters are ready.</summary>
    public async Task UntilSettledAsync(int ready)
    {
        await Wait.ForAsync(
            async () =>
            {
                await StepAsync();
                return await plane.CallAsync(HttpMethod.Get, $"/apis/apps/v1/namespaces/{space}/statefulsets/{name}");
            },
            set =>
                set.At("metadata.generation") == set.At("status.observedGeneration")
                && (set.At("status.readyReplicas") ?? "0") == $"{ready}"
                && Voters.Count(IsReady) == ready
        );
        await StepAsync();
    }

    /// <summary>Lets the kubelets work until a condition holds.</summary>
    public Task UntilAsync(Func<bool> holds) =>
        Wait.ForAsync(
            async () =>
            {
                await StepAsync();
                return string.Join('\n', Voters.Select(static v => v["status"]!.ToJsonString()));
            },
            _ => holds()
        );

    /// <summary>Waits until a script that runs prints a line with a text.</summary>
    public async Task UntilSaysAsync(ChildProcess script, string text)
    {
        Task said = ReadAsync();
        await UntilAsync(() => said.IsCompleted);
        await said;

        async Task ReadAsync()
        {
            while (!(await script.LineAsync()).Contains(text, StringComparison.Ordinal)) { }
        }
    }

    private async Task StepAsync()
    {
        string pods = $"/api/v1/namespaces/{space}/pods";
        JsonNode list = await plane.CallAsync(HttpMethod.Get, $"{pods}?labelSelector=app%3D{name}");
        Voters = [.. list["items"]!.AsArray().Select(static p => p!)];
        bool hasMajority = Voters.Count(Works) >= 2;
        foreach (JsonNode pod in Voters)
        {
            string path = $"{pods}/{pod.At("metadata.name")}";
            string uid = pod.At("metadata.uid")!;
            bool isReady = hasMajority && Works(pod);
            // These calls fail if the pod has been replaced meanwhile.
            if (pod.At("metadata.deletionTimestamp") is not null)
            {
                if (stopped.Add(uid))
                    Deleted.Add((pod.At("metadata.name")!, Voters.Count(IsReady)));
                string options = $$"""{"gracePeriodSeconds": 0, "preconditions": {"uid": "{{uid}}"} }""";
                await plane.CallAsync(HttpMethod.Delete, path, options);
            }
            else if (pod.At("spec.nodeName") is not null && Condition(pod, "Ready")?.At("status") != $"{isReady}")
            {
                string since = TimeProvider
                    .System.GetUtcNow()
                    .AddHours(AreYoung ? 1 : -1)
                    .ToString("s", CultureInfo.InvariantCulture);
                await plane.CallAsync(
                    HttpMethod.Patch,
                    $"{path}/status",
                    $$"""
                    {"metadata": {"uid": "{{uid}}"},
                     "status": {"phase": "Running",
                                "conditions": [{"type": "Ready", "status": "{{isReady}}",
                                                "lastTransitionTime": "{{since}}Z"}]} }
                    """
                );
            }
        }
    }

    private bool Works(JsonNode pod) =>
        pod.At("spec.nodeName") is not null && pod.At("metadata.deletionTimestamp") is null && !IsBroken(pod);
}
