using System.Globalization;
using System.Text;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>Commands that need no cluster, and what wrong configuration gets.</summary>
public sealed class CommandTests
{
    [Fact]
    public async Task LockWithoutQuorum_NoQuorumFail_EndsWith69()
    {
        string nobody = string.Join(',', OwnPorts.Take(3).Select(static (p, i) => $"n{i + 1}@127.0.0.1:{p}"));
        (int code, _, string errors) = await Cluster.RunWithoutQuorumAsync(
            "lock",
            "k",
            "--quorum",
            nobody,
            "--no-quorum",
            "fail",
            "--",
            "true"
        );
        Assert.True(code == 69, $"It exits with {code}: {errors}");
        Assert.Contains("quorum", errors, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task LockWithoutQuorum_NoWaitAndTimeout_EndWith69_OnBothEngines()
    {
        int[] ports = [.. OwnPorts.Take(3)];
        string voters = $"-q {string.Join(',', ports.Select(static (p, i) => $"n{i + 1}@127.0.0.1:{p}"))}";
        string etcd = $"--engine etcd --endpoints http://127.0.0.1:{ports[0]}";
        string[] lines = [$"{voters} -n", $"{voters} -w 0.1", $"{etcd} -n", $"{etcd} -w 0.1"];
        Assert.All(
            await Task.WhenAll(
                lines.Select(static line => Cluster.RunWithoutQuorumAsync($"lock {line} -E 0 k true".Split(' ')))
            ),
            static result => Assert.Equal(69, result.Code)
        );
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("", 69, "within 5 s")]
    [InlineData("1", 69, "within 1 s")]
    [InlineData("61", 78, "PAXTOR_REQUEST_TIMEOUT is '61'; expected a whole number of seconds from 1 to 60")]
    [InlineData("5s", 78, "PAXTOR_REQUEST_TIMEOUT is '5s'")]
    public async Task RequestTimeout_ComesFromTheEnvironment(string seconds, int expected, string said)
    {
        string absent = string.Join(',', OwnPorts.Take(3).Select(static (p, i) => $"n{i + 1}@127.0.0.1:{p}"));
        await using ChildProcess command = ChildProcess.Start(
            "Paxtor.Cli",
            ["tokens", "show", "--quorum", absent],
            info => info.Environment["PAXTOR_REQUEST_TIMEOUT"] = seconds
        );
        (int code, _, string errors) = await command.EndAsync();
        Assert.True(code == expected, $"It exits with {code}: {errors}");
        Assert.Contains(said, errors, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task LockOverEtcd_NoQuorumFail_EndsWith69()
    {
        string nobody = string.Join(',', OwnPorts.Take(3).Select(static p => $"http://127.0.0.1:{p}"));
        (int code, _, string errors) = await Cluster.RunWithoutQuorumAsync(
            "lock",
            "k",
            "--engine",
            "etcd",
            "--endpoints",
            nobody,
            "--no-quorum",
            "fail",
            "--",
            "true"
        );
        Assert.True(code == 69, $"It exits with {code}: {errors}");
        Assert.Contains("quorum", errors, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("Quorum", "lock", "k", "--", "true")]
    [InlineData("Quorum", "node", "--data", "/tmp/nowhere")]
    [InlineData("Endpoints", "lock", "k", "--engine", "etcd", "--", "true")]
    [InlineData("Endpoints", "lock", "k", "--engine", "etcd", "--endpoints", "10.0.0.1:2379", "--", "true")]
    [InlineData("--engine etcd", "lock", "k", "--endpoints", "http://10.0.0.1:2379", "--", "true")]
    [InlineData(
        "Quorum",
        "lock",
        "k",
        "--engine",
        "etcd",
        "--endpoints",
        "http://10.0.0.1:2379",
        "--quorum",
        "n1@10.1.2.3:4700",
        "--",
        "true"
    )]
    [InlineData("--help", "status")]
    [InlineData("--health", "node", "--quorum", "single", "--health", "4701")]
    [InlineData("Paxtor:Listen", "locks", "--quorum", "single")]
    [InlineData("Secret", "lock", "k", "--quorum", "n1@10.1.2.3:4700", "--", "true")]
    [InlineData(
        "DataDirectory",
        "node",
        "--quorum",
        "n1@127.0.0.1:4700,n2@127.0.0.1:4701,n3@127.0.0.1:4702",
        "--name",
        "n1@127.0.0.1"
    )]
    public async Task WrongConfiguration_EndsWith78_AndNamesTheSetting(string setting, params string[] arguments)
    {
        (int code, _, string errors) = await ChildProcess.RunAsync("Paxtor.Cli", arguments);
        Assert.Equal(78, code);
        Assert.Contains(setting, errors, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Run", "Long")]
    [Trait("Run", "Alone")]
    [InlineData("etcd")]
    [InlineData("postgres")]
    [InlineData("quorum")]
    public async Task VerboseDemo_ProvesItsClaims_PrintsEveryGrant_AndLeavesNothingBehind(string engine)
    {
        using DemoFolder folder = new();
        await using ChildProcess demo = folder.StartDemo("--engine", engine, "--verbose");
        (int code, string output, string errors) = await demo.EndAsync();
        Assert.True(code == 0, output + errors);
        AssertProven(output);
        Assert.Equal("", errors);
        int grants = output
            .Split("fencing tokens only increased: ")
            .Skip(1)
            .Sum(static rest => int.Parse(rest.Split(' ')[0], CultureInfo.InvariantCulture));
        Assert.Equal(grants, output.AsSpan().Count(" owns the lock"));
        folder.AssertIsEmpty();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task DemoWithOpen_ProvesItsClaimsOnOneScreen_AndStaysUntilItIsStopped()
    {
        using DemoFolder folder = new();
        await using ChildProcess demo = folder.StartDemo("--open");
        StringBuilder output = new();
        string line;
        do
        {
            line = await demo.LineAsync();
            output.AppendLine(line);
        } while (!line.StartsWith("The cluster is still running", StringComparison.Ordinal));
        AssertProven(output.ToString());
        // Only --open prints addresses.
        string[] story =
        [
            .. output
                .ToString()
                .TrimEnd()
                .Split('\n')
                .Where(static l => !l.Contains("http:", StringComparison.Ordinal)),
        ];
        Assert.True(story.Length <= 45 && story.All(static l => l.Length <= 100), output.ToString());

        Uri address = new(line.Split(' ').Single(static w => w.StartsWith("http:", StringComparison.Ordinal)));
        using HttpClient browser = new();
        using HttpResponseMessage opened = await browser.GetAsync(address);
        Assert.True(opened.IsSuccessStatusCode);
        Uri page = opened.RequestMessage!.RequestUri!;
        await using (await browser.GetStreamAsync(new Uri(page, "events"))) // An open page has it.
            await Probe.UntilSaysAsync(browser, $"{page}api/locks", "demo/counter");

        demo.Signal(Signals.SIGTERM);
        Assert.Equal(0, await demo.ExitAsync());
        Assert.Equal("", await demo.ErrorsAsync());
        // --open replaces its process by exec, so the first runtime cannot remove its socket.
        folder.AssertIsEmpty(except: $"dotnet-diagnostic-{demo.Id}-");
    }

    /// <summary>No worker gets a lock then, so no event tells the demo.</summary>
    [Fact]
    [NeedsLinux("/bin/sh")]
    public async Task Demo_WhoseMembersFail_SaysWhy_AndLeavesNothing()
    {
        using DemoFolder folder = new();
        using TempFolder programs = TempFolder.OnDisk();
        // The shell refuses the options of etcd.
        File.CreateSymbolicLink(programs["etcd"], "/bin/sh");
        folder.Programs = programs.Path;
        await using ChildProcess demo = folder.StartDemo("--engine", "etcd");
        (int code, _, string errors) = await demo.EndAsync();
        Assert.Matches(@"(?s)^paxtor: The demo cannot go on: etcd\d exited with code 2\..*option", errors);
        Assert.Equal(1, code);
        folder.AssertIsEmpty();
    }

    private static void AssertProven(string output)
    {
        Assert.Contains("the count in the file is exact", output, StringComparison.Ordinal);
        Assert.Contains("the actor never had two activations at once", output, StringComparison.Ordinal);
        Assert.Matches("both failed over from host[123] to another host", output);
        Assert.Matches("neither had to wait for the session of host[123] to expire", output);
        Assert.Contains("was killed while running job", output, StringComparison.Ordinal);
        Assert.Contains("the total is exact: 148933 primes", output, StringComparison.Ordinal);
        Assert.DoesNotContain("FAILED", output, StringComparison.Ordinal);
    }
}
