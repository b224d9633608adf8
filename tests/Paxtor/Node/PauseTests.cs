using System.Diagnostics;
using PauseWorker;
using Paxtor.Node;
using Paxtor.Tests.Hosting;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

/// <summary>Applications that stop in an actor's method for longer than a session, a call and a connection last.</summary>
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
            "PauseWorker",
            [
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
        PauseSetting read = PauseSetting.Read(options, isSingle, AccessRole.Operator);
        Assert.Equal(
            (survives, TimeSpan.FromSeconds(seconds), awaitsOthers),
            (read.Reason is not null, read.Allowance, read.AwaitsOthers)
        );
    }

    [Fact]
    public void Member_AsksForNoLongerLeaseThanVotersGrant()
    {
        PaxtorOptions options = new() { SurvivePauses = true, SessionCrashDelay = TimeSpan.FromSeconds(1.5) };
        Assert.Equal(TimeSpan.FromSeconds(3588), PauseSetting.Read(options, false, AccessRole.Member).Allowance);
    }

    [Fact]
    public async Task ProcessMark_TellsAPausedProcessFromOneThatHasEnded()
    {
        await using ChildProcess child = ChildProcess.Start("/bin/cat");
        string mark = ProcessMark.Of(child.Id);
        child.Signal(Signals.SIGSTOP);
        Assert.True(ProcessMark.Exists(mark));
        Assert.False(ProcessMark.Exists(mark + "0")); // an earlier process with this id
        await child.KillAsync();
        Assert.False(ProcessMark.Exists(mark));
        Assert.Null(ProcessMark.Exists("other" + mark));
    }
}
