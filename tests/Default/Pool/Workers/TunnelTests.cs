using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>A laptop and its hosts in network namespaces. Only connections to the ssh port get an answer.</summary>
public sealed class TunnelTests
{
    private const string Open = "10.77.0.101";
    private const string Strict = "10.77.0.102";

    [Fact]
    [Trait("Run", "Full")]
    public async Task Workers_UseATunnel_AreBackAfterItsLoss_AndEndWithAKilledMaster()
    {
        await using PodNetwork network = await MakeNetworkAsync();
        await using Sshd sshd = await StartHostsAsync(network);
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder[".hosts.paxtor"], $"{Open} 2 workers=2");
        const string Used = $"used pool@{Open} pool-2@{Open}";

        await using ChildProcess master = StartMaster(network, sshd, folder, "default");
        Assert.Equal(Used, await master.LineAsync());

        string[] first = await ProcessesAsync(network, "hosts", "dotnet");
        Assert.Equal(2, first.Length);
        int tunnel = Assert.Single(sshd.Clients("-R"));
        // As by Ctrl+C, which the master may handle.
        Signals.Send(tunnel, Signals.SIGINT);
        await master.Input.WriteLineAsync();
        Assert.Equal(Used, await master.LineAsync());
        Assert.Equal([tunnel], sshd.Clients("-R"));

        Signals.Send(tunnel, Signals.SIGKILL);
        await Wait.ForAsync(() => ProcessesAsync(network, "hosts", "dotnet"), now => !now.Intersect(first).Any());
        await master.Input.WriteLineAsync();
        Assert.Equal(Used, await master.LineAsync());

        await master.KillAsync();
        await sshd.WhenIdleAsync();
        await Wait.ForAsync(() => ProcessesAsync(network, "laptop", "ssh"), static left => left is []);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task HostThatForbidsForwarding_IsReported_AndTheOthersWork()
    {
        await using PodNetwork network = await MakeNetworkAsync();
        await using Sshd sshd = await StartHostsAsync(network);
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder[".hosts.paxtor"], $"{Open}\n{Strict}\nlocalhost");

        await using ChildProcess master = StartMaster(network, sshd, folder, "localhost");

        Assert.Matches($"^{Strict} failed: The worker cannot connect .*AllowTcpForwarding", await master.LineAsync());
        Assert.Equal((0, $"used pool@{Open} pool@localhost\n", ""), await master.EndAsync());
        Assert.Empty(await ProcessesAsync(network, "laptop", "ssh"));
        await sshd.WhenIdleAsync();
    }

    [Theory]
    [InlineData("ssh -p 22", true)]
    [InlineData("sshpass -e ssh", true)]
    [InlineData("tsh ssh", true)]
    [InlineData("ssh -i ~/key", true)]
    [InlineData("docker exec -i", false)]
    [InlineData("/home/me/.ssh/rsh", false)]
    public void OnlySsh_GetsItsOption(string command, bool expected) =>
        Assert.Equal(expected, SshCommand.Parse(command).IsSsh);

    private static async Task<PodNetwork> MakeNetworkAsync()
    {
        PodNetwork? network = await PodNetwork.TryMakeAsync();
        Assert.SkipWhen(network is null, "Network namespaces need root and iproute2.");
        return network;
    }

    private static async Task<Sshd> StartHostsAsync(PodNetwork network)
    {
        await network.AddAsync("laptop");
        await network.AddAsync("hosts");
        await network.ConfigureAsync("hosts", $"addr add {Open}/24 dev eth0");
        await network.ConfigureAsync("hosts", $"addr add {Strict}/24 dev eth0");
        Sshd sshd = await Sshd.StartAsync("AllowTcpForwarding no", [Open, Strict], network.SpaceOf("hosts"));
        await network.ConfigureAsync("laptop", $"rule add priority 1 ipproto tcp dport {sshd.Port} lookup main");
        await network.ConfigureAsync("laptop", "rule add priority 2 ipproto tcp blackhole");
        return sshd;
    }

    private static ChildProcess StartMaster(PodNetwork network, Sshd sshd, TempFolder folder, string host)
    {
        string program = Path.Combine(Tree.OutputOf("tests/Workers/PoolApp"), "PoolApp");
        return network.Start(
            "laptop",
            "env",
            ["-C", folder.Path, program, "remote-tour", host, "ssh", .. sshd.Arguments]
        );
    }

    /// <summary>Returns a line for each process of a program in a pod.</summary>
    private static async Task<string[]> ProcessesAsync(PodNetwork network, string pod, string program)
    {
        const string Script = """for p in $(ip netns pids "$0"); do grep -slx "$1" /proc/$p/comm; done""";
        (_, string output, string errors) = await ChildProcess.RunAsync(
            "sh",
            "-c",
            Script,
            network.SpaceOf(pod),
            program
        );
        Assert.Empty(errors);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
