using System.Text.Json.Nodes;
using Paxtor.Transport;

namespace Repository;

/// <summary>
/// The containers of the manifest's voters as processes: command line, environment, user and rights on files are those
/// of the manifest. Only names of hosts and folders are others.
/// </summary>
internal sealed class Pods : IAsyncDisposable
{
    private readonly ContainerImage image;
    private readonly TempFolder folder = new();
    private readonly string network;
    private readonly ChildProcess?[] running = new ChildProcess?[3];

    private Pods(ContainerImage image)
    {
        // Each process that runs these tests has its own addresses, so that it can use the ports of the manifest.
        int own = OwnPorts.Take();
        network = $"127.{own / 256}.{own % 256}";
        this.image = image;
    }

    /// <summary>The address of a pod that does not vote.</summary>
    public string ClientAddress => $"{network}.4";

    /// <summary>Whether pods may make a new cluster. The variable is a comment in the manifest.</summary>
    public bool MayFound { get; set; } = true;

    private static JsonNode Pod => Manifest.Voters.Find("template.spec")!;

    private string Secret => folder["secret"];

    /// <summary>Makes the secret. No pod runs yet.</summary>
    public static async Task<Pods> CreateAsync(ContainerImage image)
    {
        Pods pods = new(image);
        ContainerImage.SetMode(pods.folder.Path, (UnixFileMode)0b111_101_101);
        await File.WriteAllTextAsync(pods.Secret, ClusterSecret.New().Reveal());
        int mode = Convert.ToInt32(Pod.At("volumes.0.secret.defaultMode"), 8);
        await ContainerImage.ShareAsync(pods.Secret, (UnixFileMode)mode);
        return pods;
    }

    /// <summary>Starts a pod, with an empty volume if it has none.</summary>
    public async Task StartAsync(int index)
    {
        string volume = VolumeOf(index);
        if (!Directory.Exists(volume))
        {
            Directory.CreateDirectory(volume);
            await ContainerImage.ShareAsync(volume, (UnixFileMode)0b010_111_111_101); // as fsGroup makes it
        }

        running[index] = Exec(index, [.. Pod.Find("containers.0.args")!.AsArray().Select(static a => a!.ToString())]);
    }

    /// <summary>Runs the image's program in a pod, as <c>kubectl exec</c> does.</summary>
    public ChildProcess Exec(int index, params string[] arguments)
    {
        Dictionary<string, string> environment = Pod.Environment(
                new Dictionary<string, string> { ["metadata.name"] = $"paxtor-{index}" }
            )
            .ToDictionary(static v => v.Key, v => Here(v.Value, index));
        if (!MayFound)
            environment["PAXTOR_FOUND"] = "false";
        return image.Run(arguments.Select(a => Here(a, index)), environment);
    }

    /// <summary>Stops pods as Kubernetes does. Each must end in order.</summary>
    public async Task StopAsync(params int[] indexes)
    {
        foreach (int index in indexes)
            running[index]!.Signal(Signals.SIGTERM);
        foreach (int index in indexes)
            Assert.Equal(0, await running[index]!.ExitAsync());
    }

    public void LoseVolume(int index) => Directory.Delete(VolumeOf(index), recursive: true);

    /// <summary>A client for the probes of a pod.</summary>
    public HttpClient Probes(int index) =>
        new()
        {
            BaseAddress = new Uri($"http://{network}.{index + 1}:{Pod.At("containers.0.readinessProbe.httpGet.port")}"),
        };

    /// <summary>Waits until pods are ready.</summary>
    public async Task UntilReadyAsync(params int[] indexes)
    {
        foreach (int index in indexes)
        {
            using HttpClient probes = Probes(index);
            await Probe.UntilOkAsync(probes, Pod.At("containers.0.readinessProbe.httpGet.path")!);
        }
    }

    /// <summary>A value of the manifest with the hosts and folders of this machine.</summary>
    public string Here(string value, int index)
    {
        for (int i = 0; i < running.Length; i++)
            value = value.Replace($"paxtor-{i}.paxtor", $"{network}.{i + 1}", StringComparison.Ordinal);
        return value
            .Replace("*:", $"{network}.{index + 1}:", StringComparison.Ordinal)
            .Replace("/data", VolumeOf(index), StringComparison.Ordinal)
            .Replace("/etc/paxtor/secret", Secret, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess? pod in running)
        {
            if (pod is not null)
                await pod.DisposeAsync();
        }

        folder.Dispose();
    }

    private string VolumeOf(int index) => folder[$"volume-{index}"];
}
