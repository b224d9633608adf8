using System.Net;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor node --health</c>: the answers to probes.</summary>
public sealed class NodeHealthTests
{
    [Fact]
    public async Task Node_AnswersProbes_UnderAnyHostName()
    {
        using TempFolder folder = new();
        int port = OwnPorts.Take();
        await using (
            ChildProcess node = ChildProcess.Start(
                "Paxtor.Cli",
                "node",
                "--quorum",
                "single",
                "--data",
                folder.Path,
                "--health",
                $"*:{port}"
            )
        )
        {
            using HttpClient http = new() { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
            // A voter on a slow disk is ready too.
            Assert.Matches("^(Healthy|Degraded)", await Probe.UntilOkAsync(http, "/ready"));
            Assert.Contains("is running", await http.GetStringAsync("/live"), StringComparison.Ordinal);
            Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("/")).StatusCode);
            using HttpRequestMessage head = new(HttpMethod.Head, "/ready") { Headers = { Host = "n1.example" } };
            Assert.Equal(HttpStatusCode.OK, (await http.SendAsync(head)).StatusCode);
            node.Signal(Signals.SIGTERM);
            Assert.Equal(0, await node.ExitAsync());
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task VoterAlone_IsLive_AndNotReady()
    {
        using TempFolder folder = new();
        int[] ports = OwnPorts.Take(4);
        await using (
            ChildProcess.Start(
                "Paxtor.Cli",
                "node",
                "--name",
                "n1@127.0.0.1",
                "--quorum",
                $"n1@127.0.0.1:{ports[0]},n2@127.0.0.1:{ports[1]},n3@127.0.0.1:{ports[2]}",
                "--data",
                folder.Path,
                "--health",
                $"127.0.0.1:{ports[3]}"
            )
        )
        {
            using HttpClient http = new() { BaseAddress = new Uri($"http://127.0.0.1:{ports[3]}") };
            await Probe.UntilOkAsync(http, "/live");
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.GetAsync("/ready")).StatusCode);
        }
    }
}
