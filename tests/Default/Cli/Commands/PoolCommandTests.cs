using System.Text.Json;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Pools;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor pool</c> by the real program, with real workers.</summary>
public sealed class PoolCommandTests : IDisposable
{
    private static readonly string[] OneHostHangs =
    [
        "--master-host",
        "127.0.0.1",
        "-S",
        "sh -c 'sleep 1000' 127.0.0.2,:",
    ];

    private readonly TempFolder folder = new();

    [Fact]
    [Trait("Run", "Full")]
    public async Task Pool_StartsShowsAndStops_AndNothingIsLeft()
    {
        await File.WriteAllTextAsync(folder["hosts"], "localhost 2 workers=2", TestContext.Current.CancellationToken);
        await using ChildProcess start = Start("pool", "start", "crew", "--hosts", "hosts", "--arg", "--fast");
        await start.LineAsync(static l => l.Contains("paxtor pool stop crew", StringComparison.Ordinal));

        (int code, string output, string errors) = await RunAsync("pool", "status", "crew", "--json");
        Assert.True(code == 0, errors);
        JsonElement view = JsonDocument.Parse(output).RootElement;
        Assert.Equal(start.Id, view.GetProperty("processId").GetInt32());
        Assert.Equal(
            ["crew-2@localhost worker", "crew-master@localhost master", "crew@localhost worker"],
            view.GetProperty("members")
                .EnumerateArray()
                .Select(static m => $"{m.GetProperty("node")} {m.GetProperty("kind")}")
                .Order(StringComparer.Ordinal)
        );
        // The master takes no jobs, and has no load. A worker reports its own soon after it has joined.
        await Wait.UntilAsync(async () =>
        {
            if (view.GetProperty("members")[1].TryGetProperty("load", out _))
                return true;
            view = JsonDocument.Parse((await RunAsync("pool", "status", "crew", "--json")).Output).RootElement;
            return false;
        });
        Assert.Equal(0, view.GetProperty("members")[1].GetProperty("load").GetInt32());

        (code, output, _) = await RunAsync("pool", "status", "crew");
        Assert.Equal(0, code);
        Assert.Contains("crew-2@localhost", output, StringComparison.Ordinal);
        Assert.Contains("EXPECTED", output, StringComparison.Ordinal);

        (code, _, errors) = await RunAsync("pool", "start", "crew", "--host", "localhost");
        Assert.Equal(75, code);
        Assert.Contains("is already running here", errors, StringComparison.Ordinal);
        (code, _, errors) = await RunAsync("pool", "attach", "web@127.0.0.1", "--name", "crew");
        Assert.Equal(1, code);
        Assert.Contains("without a node of the application's cluster", errors, StringComparison.Ordinal);

        Assert.Equal(2, Workers().Count);
        (code, output, errors) = await RunAsync("pool", "drain", "crew-2@localhost", "--name", "crew");
        Assert.True((code, output.Trim()) == (0, "drained"), output + errors);
        Assert.Single(Workers());
        (code, _, errors) = await RunAsync("pool", "drain", "crew@localhost", "--name", "crew");
        Assert.Equal(1, code);
        Assert.Contains("no other member could run its jobs", errors, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("pool", "stop", "crew")).Code);
        Assert.Empty(Workers());
        Assert.Equal(0, (await start.EndAsync()).Code);
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path, "*.sock"));
        (code, _, errors) = await RunAsync("pool", "status", "crew");
        Assert.Equal(66, code);
        Assert.Contains("no pool 'crew' is running here", errors, StringComparison.Ordinal);
    }

    /// <summary>As the dashboard does it, which is another process.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Pool_OfAnotherProcess_IsShownAndDrainedFromHere()
    {
        await using ChildProcess start = Start("pool", "start", "seen", "--host", "localhost:2");
        await start.LineAsync(static l => l.Contains("paxtor pool stop seen", StringComparison.Ordinal));
        Environment.SetEnvironmentVariable("PAXTOR_POOLS", folder.Path);
        LocalPools.Watch();
        try
        {
            IPoolView pool = (
                await Wait.ForAsync(static () => Task.FromResult(RunningPools.All), static all => all is [_])
            )[0];
            PoolView view = pool.Read();
            Assert.Equal(("seen", start.Id), (view.Name, view.ProcessId));
            Assert.Equal(["master", "worker"], view.Members.Select(static m => m.Kind));
            PoolException refused = await Assert.ThrowsAsync<PoolException>(() =>
                pool.DrainAsync("seen@localhost", TestContext.Current.CancellationToken)
            );
            Assert.Contains("Start another worker first", refused.Message, StringComparison.Ordinal);
            Assert.Equal(0, (await RunAsync("pool", "stop", "seen")).Code);
            // The reply may come before the pool has removed its socket. Until then, the list shows its last answer.
            await start.ExitAsync();
            Assert.Empty(RunningPools.All);
        }
        finally
        {
            RunningPools.Others = null;
            Environment.SetEnvironmentVariable("PAXTOR_POOLS", null);
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Pool_ToldBySignal_StopsInOrder()
    {
        await using ChildProcess start = Start("pool", "start", "--host", "localhost");
        await start.LineAsync(static l => l.Contains("paxtor pool stop pool", StringComparison.Ordinal));
        List<int> workers = Workers();
        Assert.Single(workers);
        start.Signal(Signals.SIGTERM);
        Assert.Equal(0, (await start.EndAsync()).Code);
        Assert.False(Directory.Exists($"/proc/{workers[0]}"));
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Pool_WhoseProcessWasKilled_CanBeStartedAgain()
    {
        await using (ChildProcess killed = Start("pool", "start", "--host", "localhost"))
        {
            await killed.LineAsync(static l => l.Contains("paxtor pool stop pool", StringComparison.Ordinal));
            killed.Signal(Signals.SIGKILL);
        }

        Assert.Equal(66, (await RunAsync("pool", "status")).Code);
        await using ChildProcess start = Start("pool", "start", "--host", "localhost");
        await start.LineAsync(static l => l.Contains("paxtor pool stop pool", StringComparison.Ordinal));
        Assert.Equal(0, (await RunAsync("pool", "stop")).Code);
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Pool_WithAHostThatHangs_ServesAndStops()
    {
        await using ChildProcess start = Start(["pool", "start", .. OneHostHangs]);
        await start.LineAsync(static l => l == "started pool@127.0.0.1");
        Assert.Equal(0, (await RunAsync("pool", "stop")).Code);
        (int code, _, string errors) = await start.EndAsync();
        Assert.Equal(0, code);
        Assert.Contains("pool@127.0.0.2 failed to start: It was not ready", errors, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Run_WithAHostThatHangs_UsesTheOtherAndNamesIt() =>
        Assert.Equal(
            (0, "hi\n", "paxtor: 127.0.0.2 was skipped: It was not ready yet when the pool stopped.\n"),
            await RunAsync(["pool", "run", .. OneHostHangs, "echo", "hi"])
        );

    [Fact]
    [Trait("Run", "Full")]
    public async Task Attach_AddsANodeOfTheCluster()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        PaxtorOptions options = quorum.ClientOptions("web").AddPoolMember();
        options.Listen = "127.0.0.1:0";
        await using PaxtorNode web = await PaxtorNode.StartAsync(options);
        // Only a node with a session can be attached.
        await (await web.Locks.AcquireAsync("formed", Wait.Limit)).DisposeAsync();
        await using ChildProcess start = Start(["pool", "start", "--host", "localhost", "--quorum", quorum.Address]);
        await start.LineAsync(static l => l.Contains("paxtor pool stop pool", StringComparison.Ordinal));

        (int code, string output, string errors) = await RunAsync("pool", "attach", web.Name);
        Assert.True((code, output.Trim()) == (0, "attached"), output + errors);
        (code, output, errors) = await RunAsync("pool", "attach", web.Name);
        Assert.True((code, output.Trim()) == (0, "already attached"), output + errors);
        (_, output, _) = await RunAsync("pool", "status");
        Assert.Contains("attached", output, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("pool", "stop")).Code);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(78, "No hosts file found", "pool", "start")]
    [InlineData(78, "is not a valid pool name", "pool", "start", "../x", "--host", "localhost")]
    [InlineData(78, "expected a slot count after the colon", "pool", "start", "--host", "localhost:none")]
    [InlineData(66, "no pool 'pool' is running here", "pool", "stop")]
    [InlineData(66, "no pool 'pool' is running here", "pool", "attach", "a@b")]
    [InlineData(1, "failed to start", "pool", "start", "--host", "render.invalid", "--ssh", "false")]
    public async Task Pool_WhatCannotBe_IsToldInALine(int code, string said, params string[] arguments)
    {
        (int exit, _, string errors) = await RunAsync(arguments);
        Assert.Contains(said, errors, StringComparison.Ordinal);
        Assert.Equal(code, exit);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Folder_ThatOthersMayEnter_IsRefused()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such modes.");
#pragma warning disable CA1416 // It is skipped there.
        File.SetUnixFileMode(
            folder.Path,
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.OtherExecute
        );
#pragma warning restore CA1416
        (int code, _, string errors) = await RunAsync("pool", "status");
        Assert.Equal(78, code);
        Assert.Contains("chmod 700", errors, StringComparison.Ordinal);
    }

    public void Dispose() => folder.Dispose();

    /// <summary>The workers that were started by a program of this test: they have its environment.</summary>
    private List<int> Workers()
    {
        List<int> found = [];
        foreach (string process in Directory.GetDirectories("/proc"))
        {
            try
            {
                if (
                    int.TryParse(Path.GetFileName(process), out int id)
                    && File.ReadAllText(Path.Combine(process, "cmdline")).Split('\0') is [var program, ..] command
                    && Path.GetFileName(program) == "dotnet"
                    && command.Any(static c => c.EndsWith("Paxtor.Worker.dll", StringComparison.Ordinal))
                    && File.ReadAllText(Path.Combine(process, "environ"))
                        .Contains($"HOME={folder}\0", StringComparison.Ordinal)
                )
                    found.Add(id);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It has ended meanwhile, or is somebody else's.
            }
        }

        return found;
    }

    private ChildProcess Start(params string[] arguments) => ChildProcess.Start("Paxtor.Cli", arguments, info =>
        {
            info.WorkingDirectory = folder.Path;
            info.Environment["HOME"] = folder.Path;
            info.Environment["PAXTOR_POOLS"] = folder.Path;
        });

    private async Task<(int Code, string Output, string Errors)> RunAsync(params string[] arguments)
    {
        await using ChildProcess child = Start(arguments);
        return await child.EndAsync();
    }
}
