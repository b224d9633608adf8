using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Sessions;
using Paxtor.Tests.Hosting;
using Paxtor.Transport;
using Paxtor.Workers;

namespace Paxtor.Tests.Node;

/// <summary>Applications that pause in an actor for longer than a session, a call and a connection last.</summary>
public abstract class PauseFixture : IAsyncLifetime
{
    private readonly List<ChildProcess> started = [];
    private readonly TempFolder root = new();

    private protected TestVoter Voter { get; } = new();

    public async ValueTask InitializeAsync() => await Voter.StartAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess app in started)
            await app.DisposeAsync();
        await Voter.DisposeAsync();
        root.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static async Task<string> TakeAsync(ChildProcess app, Step step)
    {
        await app.Input.WriteLineAsync(step.ToString());
        return await app.LineAsync();
    }

    protected ChildProcess Start(string environment, params string[] settings)
    {
        ChildProcess app = ChildProcess.Start(
            "TestWorker",
            [
                "pause",
                $"--environment={environment}",
                $"--contentRoot={root.Path}",
                "--Paxtor:SessionTimeToLive=7s",
                "--Paxtor:SessionRenewal=500ms",
                "--Paxtor:SessionMargin=2s",
                .. settings,
            ]
        );
        started.Add(app);
        return app;
    }

    /// <summary>Lets the application go on once a session that is longer than its own has expired.</summary>
    protected async Task OutlastPauseAsync(ChildProcess app)
    {
        await Wait.UntilAsync(() =>
            File.ReadAllText($"/proc/{app.Id}/stat").Contains(") T ", StringComparison.Ordinal)
        );
        PaxtorOptions options = new() { SessionWitness = false };
        Voter.Configure(options);
        await using PaxtorNode next = await PaxtorNode.StartAsync(options);
        options.SessionTimeToLive = TimeSpan.FromSeconds(8);
        await using PaxtorNode dead = await PaxtorNode.StartAsync(options);
        LockHandle held = await dead.Locks.AcquireAsync("control", Wait.Limit);
        await dead.KillAsync();
        await using LockHandle taken = await next.Locks.AcquireAsync(held.Key, Wait.Limit);
        app.Signal(Signals.SIGCONT);
    }
}

[Trait("Run", "Full")]
public sealed class LonePauseTests : PauseFixture
{
    [Fact]
    public async Task Development_LosesNothing_AndTakesOverAtOnceAfterAKill()
    {
        ChildProcess app = Start("Development", "--Singleton=true", "--Paxtor:Durability=Disk");
        Assert.Equal("1 1", await TakeAsync(app, Step.Save));
        await Wait.UntilAsync(() => app.HasSaid("The saver has begun."));
        Task<string> call = TakeAsync(app, Step.PauseThenSave);
        await OutlastPauseAsync(app);
        Assert.Equal("2 2", await call);
        await app.KillAsync();
        string log = await app.ErrorsAsync();
        Assert.Equal(2, log.Split("survives breakpoints").Length);
        Assert.Equal(2, log.Split("The saver has begun.").Length);

        ChildProcess again = Start("Development");
        Assert.Equal("3 1", await TakeAsync(again, Step.Save));
        await Wait.UntilAsync(() => again.HasSaid("has exited. Its session"));
    }
}

[Trait("Run", "Full")]
public sealed class ReplicaPauseTests : PauseFixture
{
    [Fact]
    public async Task CallOfAnotherReplica_WaitsForThePause_AndAKilledOneIsReplacedWithoutAWitness()
    {
        string connection = $"--ConnectionStrings:paxtor={Voter.Address};SurvivePauses=true;SessionWitness=false";
        ChildProcess owner = Start("Development", connection);
        Assert.Equal("1 1", await TakeAsync(owner, Step.Save));
        // It does not survive pauses itself.
        ChildProcess caller = Start("Development", $"--ConnectionStrings:paxtor={Voter.Address}");
        Assert.Equal("2 2", await TakeAsync(caller, Step.Save));

        Task<string> call = TakeAsync(caller, Step.PauseThenSave);
        await OutlastPauseAsync(owner);
        Assert.Equal("3 3", await call);
        Assert.False(caller.HasSaid("survives breakpoints"));

        await owner.KillAsync();
        await Wait.UntilAsync(() => caller.HasSaid("has exited. Its session"));
        Assert.Equal("4 1", await TakeAsync(caller, Step.Save));
    }
}

[Trait("Run", "Full")]
public sealed class ProductionPauseTests : PauseFixture
{
    [Fact]
    public async Task OwnerThatWakesInASave_IsSpared_AndOneThatGoesOn_IsToldOfThePause()
    {
        ChildProcess app = Start("Production", $"--ConnectionStrings:paxtor={Voter.Address}");
        Assert.Equal("1 1", await TakeAsync(app, Step.Save));
        Task<string> call = TakeAsync(app, Step.PauseInSave);
        await OutlastPauseAsync(app);
        await call;
        await Wait.UntilAsync(() => app.HasExited || app.HasSaid("ended (Expired)"));
        // The save may have been committed before the pause.
        Assert.Matches("^[23] 1$", await TakeAsync(app, Step.Save));

        await app.Input.WriteLineAsync(nameof(Step.PauseThenBlock));
        await OutlastPauseAsync(app);
        Assert.NotEqual(0, await app.ExitAsync());
        Assert.Matches(@"paused for \d+ s .* Paxtor:SessionTimeToLive, which is 7 s", await app.ErrorsAsync());
    }
}

/// <summary>Which sessions a node that awaits others takes for those of exited or paused processes.</summary>
public sealed class PausingMembersTests : PauseFixture
{
    [Fact]
    public async Task Lease_IsRevokedOnlyWithProofOfTheExit_AndAfterTheCrashDelayOfItsNode()
    {
        using TempFolder data = new();
        await using PaxtorNode node = await StartAsync(o => (o.DataDirectory, o.Listen) = (data.Path, "127.0.0.1:0"));
        string name = node.Status.Name;
        await Wait.UntilAsync(() => node.Members.Any(m => m.Name == name));
        ProcessMark here = ProcessMark.Parse(node.Members.Single(m => m.Name == name).Process)!;
        ProcessMark elsewhere = here with { Machine = "other" };
        LeaseId[] kept =
        [
            await AddAsync(name, elsewhere with { Directory = here.Directory + 1 }),
            await AddAsync("far@other", elsewhere),
            await AddAsync("alive@here", here),
            await AddAsync("delayed@here", here with { Started = 0, CrashDelay = TimeSpan.FromHours(1) }),
        ];
        LeaseId earlierStart = await AddAsync(name, elsewhere);

        await Wait.UntilAsync(async () => !await ExistsAsync(earlierStart));
        foreach (LeaseId lease in kept)
            Assert.True(await ExistsAsync(lease));

        Task<LeaseId> AddAsync(string owner, ProcessMark mark) =>
            node.OnStoreAsync(async store =>
            {
                LeaseId lease = new(Random.Shared.NextInt64(1, long.MaxValue));
                byte[] record = new SessionRecord(owner, lease.Value) { Process = mark.ToString() }.Encode();
                await store.GrantLeaseAsync(lease, TimeSpan.FromHours(2));
                await store.CommitAsync(Transaction.Of(Operation.Put(SessionRecord.KeyOf(lease), record, lease)));
                return lease;
            });

        Task<bool> ExistsAsync(LeaseId lease) =>
            node.OnStoreAsync(async store =>
                (await store.CommitAsync(Transaction.Of(Operation.Get(SessionRecord.KeyOf(lease))))).Results[0].First
                    is not null
            );
    }

    [Fact]
    public async Task NodeThatRefusesConnections_IsNotPaused_SoCallsTimeOut()
    {
        await using PaxtorNode unreachable = await StartAsync(static o =>
            (o.Listen, o.Advertise) = ("127.0.0.1:0", $"127.0.0.1:{OwnPorts.Take()}")
        );
        await using PaxtorNode node = await StartAsync(static o => o.Processes.Add<NeverReplies>());
        await Wait.UntilAsync(() => node.Members.Any(m => m.Name == unreachable.Status.Name));

        Pid pid = await node.Processes.StartAsync(ProcessSpec.For<NeverReplies>());
        CallOptions options = new() { Timeout = TimeSpan.FromSeconds(0.5) };
        Task call = node.Processes.Get<INeverReplies>(pid, options).WaitAsync().AsTask();
        await Wait.UntilAsync(() => call.IsCompleted);
        await Assert.ThrowsAsync<TimeoutException>(() => call);
    }

    private Task<PaxtorNode> StartAsync(Action<PaxtorOptions> configure)
    {
        PaxtorOptions options = new() { SurvivePauses = true, SessionWitness = false };
        Voter.Configure(options);
        configure(options);
        return PaxtorNode.StartAsync(options);
    }
}

[ProcessContract("never-replies")]
public interface INeverReplies
{
    ValueTask WaitAsync(CancellationToken cancellationToken = default);
}

[Process("never-replies")]
public sealed class NeverReplies : INeverReplies
{
    public ValueTask WaitAsync(CancellationToken cancellationToken) =>
        new(new TaskCompletionSource().Task.WaitAsync(cancellationToken));
}

[Trait("Run", "Full")]
public sealed class FirstQuorumTests : PauseFixture
{
    [Fact]
    public async Task ApplicationWithoutItsVoters_SaysThatItWaits()
    {
        string voter = $"absent@127.0.0.1:{OwnPorts.Take()}";
        ChildProcess app = Start("Production", $"--Paxtor:Quorum={voter}");
        await Wait.UntilAsync(() => app.HasSaid("is waiting for a quorum") && app.HasSaid($"voters {voter}, or"));
    }
}

public sealed class PauseSettingTests
{
    [Theory]
    [InlineData(null, true, true, true, 0, true)]
    [InlineData(null, true, false, false, 0, true)]
    [InlineData(null, false, true, false, 0, false)]
    [InlineData(false, true, true, false, 0, false)]
    [InlineData(true, false, false, true, 7200, true)]
    public void Setting_DependsOnEnvironmentAndVoters(
        bool? setting,
        bool isDevelopment,
        bool isSingle,
        bool survives,
        int seconds,
        bool awaitsOthers
    )
    {
        Assert.SkipWhen(Debugger.IsAttached, "A debugger changes the default.");
        PaxtorOptions options = new() { SurvivePauses = setting, IsDevelopment = isDevelopment };
        PauseSetting read = PauseSetting.Read(options, isSingle, [], AccessRole.Operator, TimeSpan.Zero);
        Assert.Equal(
            (survives, TimeSpan.FromSeconds(seconds), awaitsOthers),
            (read.Reason is not null, read.Allowance, read.AwaitsOthers)
        );
    }

    [Fact]
    public void Member_AsksForNoLongerLeaseThanVotersGrant()
    {
        PaxtorOptions options = new() { SurvivePauses = true, SessionCrashDelay = TimeSpan.FromSeconds(1.5) };
        Assert.Equal(
            TimeSpan.FromSeconds(3588),
            PauseSetting.Read(options, false, [], AccessRole.Member, TimeSpan.Zero).Allowance
        );
    }

    [Fact]
    public async Task ProcessMark_TellsAPausedProcessFromOneThatHasEnded()
    {
        await using ChildProcess child = ChildProcess.Start("/bin/cat");
        ProcessMark mark = ProcessMark.Of(child.Id);
        child.Signal(Signals.SIGSTOP);
        Assert.True(mark.Exists());
        Assert.False((mark with { Started = mark.Started - 1 }).Exists()); // an earlier process with this id
        await child.KillAsync();
        Assert.False(mark.Exists());
        Assert.Null((mark with { Machine = "other" }).Exists());
        Assert.Null((mark with { Started = null }).Exists());
    }

    [Theory]
    [InlineData("m 7 9 1500 3", "m 7 9 1500 3")]
    [InlineData("m 7  0 0", "m 7  0 0")]
    [InlineData("m 7 9 1500 3 of a later version", "m 7 9 1500 3")]
    [InlineData("m -1 9 0 0", null)]
    [InlineData("m 7 9", null)]
    public void ProcessMark_IsReadAsItWasWritten(string text, string? read) =>
        Assert.Equal(read, ProcessMark.Parse(text)?.ToString());
}
