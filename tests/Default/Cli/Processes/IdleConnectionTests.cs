using System.Net;
using System.Net.Sockets;

namespace Paxtor.Cli.Tests.Processes;

/// <summary>More silent or stalled connections than <c>ulimit -n</c> allows, to each port of the command.</summary>
[Trait("Run", "Full")]
public sealed class IdleConnectionTests : IDisposable
{
    private readonly List<Socket> strangers = [];

    [Theory]
    [InlineData(1024)]
    [InlineData(256)]
    public async Task Voter_AnswersProbesAndNewClients(int limit)
    {
        using TempFolder folder = new();
        int[] ports = OwnPorts.Take(2);
        (string quorum, string health) = ($"n1@127.0.0.1:{ports[0]}", $"127.0.0.1:{ports[1]}");
        await using ChildProcess node = Start(
            limit,
            [
                "node",
                "--name",
                "n1@127.0.0.1",
                "--quorum",
                "single",
                "--listen",
                quorum["n1@".Length..],
                "--data",
                folder.Path,
                "--health",
                health,
            ]
        );
        using HttpClient http = new() { BaseAddress = new Uri($"http://{health}") };
        await Probe.UntilOkAsync(http, "/ready");

        await ConnectAsync(ports[0], limit * 2);
        await ConnectAsync(ports[1], limit * 2);
        Assert.StartsWith("Healthy", await http.GetStringAsync("/live"), StringComparison.Ordinal);
        Assert.Contains("paxtor_session_valid", await http.GetStringAsync("/metrics"), StringComparison.Ordinal);
        Assert.Equal(0, (await ChildProcess.RunAsync("Paxtor.Cli", "lock", "--quorum", quorum, "k", "true")).Code);

        node.Signal(Signals.SIGTERM);
        (int code, string output, string errors) = await node.EndAsync();
        Assert.Equal(0, code);
        Assert.Contains("ulimit -n", output + errors, StringComparison.Ordinal);
        Assert.DoesNotContain("cannot accept", output + errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dashboard_KeepsItsBrowser_AndAdmitsANewOne()
    {
        int[] ports = OwnPorts.Take(2);
        await using ChildProcess dashboard = Start(
            512,
            ["dashboard", "--quorum", $"n1@127.0.0.1:{ports[0]}", "--port", $"{ports[1]}"]
        );
        string line = await dashboard.LineAsync(static l => l.Contains("?key=", StringComparison.Ordinal));
        string address = line.Split(' ').Single(static w => w.StartsWith("http", StringComparison.Ordinal));
        using HttpClient first = new();
        using HttpResponseMessage page = await first.GetAsync(address);
        using StreamReader feed = new(await first.GetStreamAsync(new Uri(page.RequestMessage!.RequestUri!, "events")));

        await ConnectAsync(ports[1], 1024);
        using HttpClient second = new();
        Assert.Contains("<title>", await second.GetStringAsync(address), StringComparison.Ordinal);

        dashboard.Signal(Signals.SIGTERM);
        Assert.NotEmpty(await feed.ReadToEndAsync()); // It throws if the connection was reset.
        Assert.Equal(0, await dashboard.ExitAsync());
    }

    public void Dispose() => strangers.ForEach(static s => s.Dispose());

    private static ChildProcess Start(int limit, string[] arguments) =>
        ChildProcess.Start(
            "/bin/sh",
            [
                "-c",
                $"ulimit -n {limit}; exec \"$@\"",
                "sh",
                Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli"),
                .. arguments,
            ]
        );

    private async Task ConnectAsync(int port, int count)
    {
        for (int i = 0; i < count; i++)
        {
            strangers.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
            await strangers[^1].ConnectAsync(IPAddress.Loopback, port);
            if (i % 2 == 0)
                await strangers[^1].SendAsync("G"u8.ToArray());
        }
    }
}
