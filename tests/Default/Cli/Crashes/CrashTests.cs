using System.Globalization;
using System.Runtime.InteropServices;
using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Crashes;

/// <summary>
/// Owners of locks that crash. The next owner need not wait until the session of the last one expires, and never acts
/// beside it.
/// </summary>
[Trait("Run", "Full")]
public sealed class CrashTests : IAsyncLifetime
{
    private const string Key = "stamped";
    private const int Threads = 4;
    private static readonly string[] Ways = ["kill", "throw", "failfast", "overflow", "exit", "return"];

    // One for each test: voters double their pause after each crash, soon beyond the sessions of a later test.
    private readonly LocalQuorum quorum = new();

    public ValueTask InitializeAsync() => quorum.InitializeAsync();

    public ValueTask DisposeAsync() => quorum.DisposeAsync();

    /// <summary>
    /// Each owner writes the time into a file until its last instruction. No such time is later than the next grant.
    /// </summary>
    [Fact]
    public async Task CrashedOwner_IsReplacedAtOnce_AndHasStopped()
    {
        int crashes = int.TryParse(Environment.GetEnvironmentVariable("PAXTOR_CRASHES"), out int wanted)
            ? wanted
            : Ways.Length;
        using TempFolder folder = new();
        List<double> gaps = [];
        List<Owner> owners = [];
        try
        {
            Owner next = await StartAsync();
            await next.HearAsync("OWNED");
            for (int i = 0; i < crashes; i++)
            {
                Owner owner = next;
                next = await StartAsync();
                await quorum.UntilAwaitedAsync(Key);
                await owner.UntilWitnessedAsync();
                // The kernel needs time to free much memory. The next owner need not wait for that.
                if (i % 4 < 2)
                {
                    owner.Say("remember 200");
                    await owner.HearAsync("REMEMBERED");
                }

                string file = folder[$"{i}"];
                owner.Say($"stamp {file} {Threads}");
                await owner.HearAsync("STAMPED");
                string way = Ways[i % Ways.Length];
                if (way == "kill")
                    owner.Process.Signal(Signals.SIGKILL);
                else
                    owner.Say(way);
                long granted = long.Parse(await next.HearAsync("OWNED"), CultureInfo.InvariantCulture);
                ReadOnlySpan<long> stamps = MemoryMarshal.Cast<byte, long>(await File.ReadAllBytesAsync(file));
                long last = 0;
                foreach (long stamp in stamps)
                    last = Math.Max(last, stamp);

                double gap = TimeProvider.System.GetElapsedTime(last, granted).TotalMilliseconds;
                Assert.True(gap >= 0, $"After '{way}', a thread ran {-gap} ms beside the next owner.");
                gaps.Add(gap);
            }
        }
        finally
        {
            foreach (Owner owner in owners)
                await owner.DisposeAsync();
        }

        gaps.Sort();
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"From the last instruction to the next grant: {gaps[0]:F1} ms at least, {gaps[gaps.Count / 2]:F1} ms in the middle, {gaps[^1]:F1} ms at most"
        );

        async Task<Owner> StartAsync()
        {
            owners.Add(await Owner.StartAsync(quorum, $"stamper{owners.Count}"));
            owners[^1].Say($"own {Key}");
            return owners[^1];
        }
    }

    /// <summary>What crashes each owner must not end all nodes at once, so the later ones wait a little.</summary>
    [Fact]
    public async Task OwnersThatCrashTogether_AreAllReplaced()
    {
        Owner[] owners = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(i => Owner.StartWitnessedAsync(quorum, $"together{i}"))
        );
        foreach (Owner owner in owners)
            owner.Process.Signal(Signals.SIGKILL);
        foreach (Owner owner in owners)
        {
            await (await quorum.AcquireAsync(owner.Name)).DisposeAsync();
            await owner.DisposeAsync();
        }
    }

    [Fact]
    public async Task PausedOwner_KeepsItsLock_UntilItsSessionExpires()
    {
        await using Owner owner = await Owner.StartWitnessedAsync(quorum, "paused", timeToLive: 10);
        int witness = await owner.WitnessAsync();
        owner.Process.Signal(Signals.SIGSTOP);
        // The witness must find out that the owner lives.
        Signals.Send(witness, Signals.SIGUSR1);
        await (await quorum.AcquireAsync("paused")).DisposeAsync();
        Assert.False(quorum.HasRevoked("paused"));
        owner.Process.Signal(Signals.SIGCONT);
        Assert.Equal("paused", await owner.HearAsync("LOST"));
    }

    [Fact]
    public async Task ThreadsThatComeAndGo_AreNoProof()
    {
        await using Owner owner = await Owner.StartWitnessedAsync(quorum, "churning");
        owner.Say("churn");
        int witness = await owner.WitnessAsync();
        Signals.Send(witness, Signals.SIGUSR1);
        // The woken witness looks for the proof hundreds of times meanwhile.
        owner.Say("run sleep 1");
        await owner.HearAsync("CODE");
        Signals.Send(witness, Signals.SIGKILL);
        await owner.UntilWitnessedAsync();
        Assert.False(quorum.HasRevoked("churning"));
    }

    [Fact]
    public async Task WitnessKilled_AnotherOneStarts_AndTheOwnersProgramsAreNotConfused()
    {
        await using Owner owner = await Owner.StartWitnessedAsync(quorum, "orphaned");
        for (int i = 0; i < 3; i++)
        {
            Signals.Send(await owner.WitnessAsync(), Signals.SIGKILL);
            owner.Say($"run exit {i}");
            Assert.Equal($"{i}", await owner.HearAsync("CODE"));
            await owner.UntilWitnessedAsync();
        }

        owner.Process.Signal(Signals.SIGKILL);
        await (await quorum.AcquireAsync("orphaned")).DisposeAsync();
    }

    /// <summary>.NET then waits for all children, so also for the witness.</summary>
    [Fact]
    public async Task ParentThatIgnoresTheEndOfChildren_ChangesNothing()
    {
        string[] below = ["sh", "-c", "trap '' CHLD; exec \"$@\"", "sh"];
        await using Owner owner = await Owner.StartWitnessedAsync(quorum, "ignoring", below: below);
        owner.Say("run exit 5");
        Assert.Equal("5", await owner.HearAsync("CODE"));
        Signals.Send(await owner.WitnessAsync(), Signals.SIGKILL);
        await owner.UntilWitnessedAsync();
        owner.Process.Signal(Signals.SIGKILL);
        await (await quorum.AcquireAsync("ignoring")).DisposeAsync();
    }

    [Fact]
    public async Task ReceiversRestarted_GetNewConnections()
    {
        await using LocalQuorum own = await LocalQuorum.StartAsync(DurabilityMode.Disk);
        await using Owner owner = await Owner.StartWitnessedAsync(own, "connected");
        for (int i = 0; i < 2; i++)
        {
            await own.RestartAsync(i);
            await owner.UntilWitnessedAsync();
        }

        owner.Process.Signal(Signals.SIGKILL);
        await (await own.AcquireAsync("connected")).DisposeAsync();
    }

    [Fact]
    public async Task NodeLeaves_ItsWitnessEnds()
    {
        await using Owner owner = await Owner.StartWitnessedAsync(quorum, "leaving");
        int witness = await owner.WitnessAsync();
        owner.Say("leave");
        await owner.HearAsync("LEFT");
        await Wait.UntilAsync(() => !Directory.Exists($"/proc/{witness}") && !owner.Children().Any());
        Assert.False(owner.Process.HasExited); // That would end the witness too.
        await (await quorum.AcquireAsync("leaving")).DisposeAsync();
        Assert.False(quorum.HasRevoked("leaving"));
    }

    [Fact]
    public async Task NoShell_TheNodeSaysSo_AndGoesOn()
    {
        await using Owner owner = await Owner.StartAsync(quorum, "alone", path: "/nowhere");
        owner.Say("own alone");
        await owner.HearAsync("OWNED");
        Assert.Contains("shell", await owner.HearAsync("NOWITNESS"), StringComparison.Ordinal);
        owner.Say("leave");
        await owner.HearAsync("LEFT");
        await (await quorum.AcquireAsync("alone")).DisposeAsync();
    }

    /// <summary>
    /// In a container the node is the first process. The kernel kills the witness after it, and mostly later than the
    /// witness sends the notices. So one of several crashes must be fast.
    /// </summary>
    [Fact]
    public async Task FirstProcessOfAContainer_IsMostlyReplacedAtOnce()
    {
        Namespaces.Require();
        string[] below = ["unshare", "--pid", "--fork", "--mount-proc", "--kill-child"];
        for (int i = 0; i < 10; i++)
        {
            string name = $"contained{i}";
            await using Owner owner = await Owner.StartWitnessedAsync(quorum, name, timeToLive: 10, below);
            owner.Say("failfast");
            await (await quorum.AcquireAsync(name)).DisposeAsync();
            if (quorum.HasRevoked(name))
                return;
        }

        Assert.Fail("All sessions expired.");
    }
}
