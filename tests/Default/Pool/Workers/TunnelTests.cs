using System.Net;
using System.Net.Sockets;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Pool.WorkerMain;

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
        await File.AppendAllTextAsync(sshd.Arguments[^1], "ClearAllForwardings yes\nRemoteCommand tmux\n");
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

    [Fact]
    [Trait("Run", "Long")]
    public async Task Map_Completes_WhenTheLaptopGetsAnotherAddress()
    {
        await using PodNetwork network = await MakeNetworkAsync();
        await using Sshd sshd = await StartHostsAsync(network);
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder[".hosts.paxtor"], $"{Open} 2 workers=2");
        await using ChildProcess master = StartMaster(network, sshd, folder, "default", "paused-map");
        Assert.Equal("halfway", await master.LineAsync());

        await network.MoveAsync("laptop");
        await master.Input.WriteLineAsync();

        Assert.Equal("completed", await master.LineAsync());
        Assert.Equal(0, (await master.EndAsync()).Code);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Tunnel_ThatAnswers_IsShared()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        SshTunnels tunnels = new(Wait.Limit, TimeProvider.System, new TestLog());
        RemoteShell ssh = new("ssh", sshd.Arguments);
        TunnelPorts ports = await OpenAsync(tunnels, ssh, network);

        for (int i = 0; i < 3; i++)
            Assert.Equal(ports, await tunnels.FindAsync(Sshd.HostA, ssh, CancellationToken.None));

        await tunnels.CloseAsync(Sshd.HostA, ports);
        Assert.False(tunnels.HasBroken(Sshd.HostA, ports));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Tunnel_ThatIsSilent_GetsNoMoreWorkers_AndEndsWithThePool()
    {
        await using Sshd sshd = await Sshd.StartAsync();
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        SshTunnels tunnels = new(TimeSpan.FromMilliseconds(1), TimeProvider.System, new TestLog());
        RemoteShell ssh = new("ssh", sshd.Arguments);
        TunnelPorts first = await OpenAsync(tunnels, ssh, network);
        Signals.Send(Assert.Single(sshd.Clients("-R")), Signals.SIGSTOP);

        // The first call may only wait for the line that the opening has read.
        await Wait.ForAsync(() => tunnels.FindAsync(Sshd.HostA, ssh, CancellationToken.None), static p => p is null);

        Assert.NotEqual(first, await OpenAsync(tunnels, ssh, network));
        Assert.Equal(2, sshd.Clients("-R").Length);
        await tunnels.CloseAllAsync();
        Assert.Empty(sshd.Clients("-R"));
    }

    [Fact]
    public async Task Route_ThroughATunnel_DoesNotProbeTheMastersNode()
    {
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        using TcpListener node = new(IPAddress.Loopback, 0);
        using TcpListener lifeline = new(IPAddress.Loopback, 0);
        node.Start();
        lifeline.Start();
        WorkerSettings settings = new("w@h", network.Credentials with { Endpoint = "tunnelled.invalid:1" })
        {
            Tunnel = new(((IPEndPoint)node.LocalEndpoint).Port, ((IPEndPoint)lifeline.LocalEndpoint).Port),
        };

        MasterRoute.Find(settings, sshConnection: null);

        using Socket probe = await lifeline.AcceptSocketAsync().WaitAsync(Wait.Limit);
        Assert.False(node.Pending());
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

    private static Task<TunnelPorts> OpenAsync(SshTunnels tunnels, RemoteShell ssh, LocalNetwork master) =>
        tunnels.OpenAsync(
            Sshd.HostA,
            ssh,
            new TunnelPorts(OwnPorts.Take(), OwnPorts.Take()),
            master.Credentials with
            {
                LifelinePort = OwnPorts.Take(),
            },
            CancellationToken.None
        );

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

    private static ChildProcess StartMaster(
        PodNetwork network,
        Sshd sshd,
        TempFolder folder,
        string host,
        string tour = "remote-tour"
    )
    {
        string program = Path.Combine(Tree.OutputOf("tests/Workers/PoolApp"), "PoolApp");
        return network.Start("laptop", "env", ["-C", folder.Path, program, tour, host, "ssh", .. sshd.Arguments]);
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
