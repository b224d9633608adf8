using System.Globalization;

namespace Paxtor.Tests;

/// <summary>
/// Pods as Kubernetes has them: each has a network namespace with an address and a hosts file of its own. They are
/// joined by a bridge in another namespace, so nothing of the machine's network changes but the names of namespaces.
/// </summary>
internal sealed class PodNetwork : IAsyncDisposable
{
    private const string Settings = "/etc/netns";
    private static int networks;
    private readonly string prefix = string.Create(
        CultureInfo.InvariantCulture,
        $"px{Environment.ProcessId % 100_000}{(char)('a' + Interlocked.Increment(ref networks))}"
    );
    private readonly Dictionary<string, string> addresses = new(StringComparer.Ordinal);
    private readonly List<string> spaces = [];
    private int lastAddress = 1;

    /// <summary>Whether the pods that are added have an IPv6 address instead of an IPv4 address.</summary>
    public bool IsIPv6 { get; set; }

    private string Switch => prefix + "s";

    /// <summary>Makes a network without pods; null where this user or kernel has no namespaces.</summary>
    public static async Task<PodNetwork?> TryMakeAsync()
    {
        if (!Namespaces.AreAllowed || !File.Exists("/usr/sbin/ip"))
            return null;
        PodNetwork made = new();
        (int code, _, _) = await ChildProcess.RunAsync("ip", "netns", "add", made.Switch);
        if (code != 0)
            return null;
        made.spaces.Add(made.Switch);
        (code, _, _) = await ChildProcess.RunAsync("ip", "-n", made.Switch, "link", "add", "br0", "type", "bridge");
        if (code != 0)
        {
            await made.DisposeAsync();
            return null;
        }

        await IpAsync("-n", made.Switch, "link", "set", "br0", "up");
        return made;
    }

    /// <summary>Adds a pod. Its host name is that of the pod.</summary>
    public async Task AddAsync(string pod)
    {
        string space = SpaceOf(pod);
        await IpAsync("netns", "add", space);
        spaces.Add(space);
        string port = string.Create(CultureInfo.InvariantCulture, $"v{spaces.Count}");
        await IpAsync("link", "add", "eth0", "netns", space, "type", "veth", "peer", "name", port, "netns", Switch);
        await IpAsync("-n", Switch, "link", "set", port, "master", "br0", "up");
        await IpAsync("-n", space, "link", "set", "lo", "up");
        await IpAsync("-n", space, "link", "set", "eth0", "up");
        Directory.CreateDirectory(Path.Combine(Settings, space));
        await MoveAsync(pod);
    }

    /// <summary>Gives a pod a new address, as after each of its starts.</summary>
    public async Task MoveAsync(string pod)
    {
        string space = SpaceOf(pod);
        string network = IsIPv6 ? "fd77::" : "10.77.0.";
        string address = string.Create(CultureInfo.InvariantCulture, $"{network}{++lastAddress}");
        await IpAsync("-n", space, "addr", "flush", "dev", "eth0");
        string[] added = IsIPv6 ? [$"{address}/64", "nodad"] : [$"{address}/24"];
        await IpAsync(["-n", space, "addr", "add", .. added, "dev", "eth0"]);
        addresses[pod] = address;

        // In place, because each process has this very file as its /etc/hosts.
        string hosts =
            string.Join('\n', addresses.Select(static a => $"{a.Value} {a.Key}")) + "\n127.0.0.1 localhost\n";
        foreach (string other in addresses.Keys)
            await File.WriteAllTextAsync(Path.Combine(Settings, SpaceOf(other), "hosts"), hosts);
    }

    /// <summary>Runs <c>ip</c> in a pod.</summary>
    public Task ConfigureAsync(string pod, string command) => IpAsync(["-n", SpaceOf(pod), .. command.Split(' ')]);

    public string AddressOf(string pod) => addresses[pod];

    /// <summary>Starts a program, which stands beside the tests, in a pod.</summary>
    public ChildProcess Start(string pod, string program, params string[] arguments)
    {
        string beside = Path.Combine(AppContext.BaseDirectory, program);
        return ChildProcess.Start(
            "ip",
            ["netns", "exec", SpaceOf(pod), File.Exists(beside) ? beside : program, .. arguments]
        );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (string space in spaces)
        {
            await ChildProcess.RunAsync("ip", "netns", "del", space);
            string settings = Path.Combine(Settings, space);
            if (Directory.Exists(settings))
                Directory.Delete(settings, recursive: true);
        }
    }

    public string SpaceOf(string pod) => $"{prefix}-{pod}";

    private static async Task IpAsync(params string[] arguments)
    {
        (int code, _, string errors) = await ChildProcess.RunAsync("ip", arguments);
        Assert.True(code == 0, $"ip {string.Join(' ', arguments)}: {errors}");
    }
}
