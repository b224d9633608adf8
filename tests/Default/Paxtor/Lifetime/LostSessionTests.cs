using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Node;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>When the loss of a session terminates the process, and when it does not.</summary>
public sealed class LostSessionTests : IAsyncLifetime
{
    private static readonly (string, string) Fence = ("Paxtor:OnLost", "Fence");

    private readonly TestVoter voter = new();
    private readonly Desk desk = new();

    public async ValueTask InitializeAsync() => await voter.StartAsync();

    public ValueTask DisposeAsync()
    {
        desk.Finish();
        return voter.DisposeAsync();
    }

    public static TheoryData<Handler> Handlers => [.. Enum.GetValues<Handler>()];

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(null, null, true)]
    [InlineData(null, OnLost.Fence, false)]
    [InlineData("FailFast", null, true)]
    [InlineData("Fence", null, false)]
    [InlineData("Fence", OnLost.FailFast, true)]
    public async Task OwnerThatKeepsRunning_FollowsItsOwnChoice_OrElseTheNodes(string? node, OnLost? own, bool ends)
    {
        NameOptions single = own is { } chosen ? new() { OnLost = chosen } : new();
        foreach (string owner in new[] { "singleton", "job", "class", "single actor", "permanent actor" })
        {
            Desk work = new();
            void Add(IServiceCollection s)
            {
                if (owner is "singleton")
                    s.AddClusterSingleton<Chore>(owner, o => Choose(c => o.OnLost = c));
                else if (owner is "job")
                    s.AddClusterSingleton<Chore>(owner, Chore.Once, o => Choose(c => o.OnLost = c));
                else
                    s.AddProcess<Clerk>(o => Choose(c => o.OnLost = c, applies: owner is "class"));
            }

            await using TestVoter cluster = new();
            await cluster.StartAsync();
            (string, string)[] settings = [Instance.ShortMargin, ("Paxtor:OnLost", node ?? "")];
            await using Instance host = await new Instance(cluster, work, Add, settings).StartAsync();
            await using Instance caller = await new Instance(cluster, work, static s =>
                s.AddProcessClient<IClerk>("clerk")
            ).StartAsync();
            await caller.UntilSeesAsync(host, takesWork: true);
            if (owner is "class")
                await caller.Clerk("a").PostAsync();
            if (owner is "single actor" or "permanent actor")
            {
                NameRestart restart = owner is "single actor" ? NameRestart.Temporary : NameRestart.Permanent;
                ProcessRef name = caller.Node.Names.Name(
                    "a",
                    ProcessSpec.For<Clerk>(),
                    single with
                    {
                        Restart = restart,
                    }
                );
                await caller.Node.Processes.Get<IClerk>(name).PostAsync();
            }

            await work.TurnAsync(1);
            Assert.Equal((owner, ends), (owner, await IsTerminatedByLossAsync(host)));
            work.Finish();
        }

        void Choose(Action<OnLost> set, bool applies = true)
        {
            if (own is { } choice && applies)
                set(choice);
        }
    }

    [Fact]
    public async Task PermanentActor_FromBeforeTheSetting_FollowsIt()
    {
        static void Add(IServiceCollection s) => s.AddProcess<Clerk>(static o => o.Restart = NameRestart.Permanent);
        await using (Instance before = await new Instance(voter, desk, Add).StartAsync())
            await before.Clerk("a").WhereAsync();
        await using Instance after = await new Instance(voter, desk, Add, Fence, Instance.ShortMargin).StartAsync();
        await after.Clerk("a").PostAsync();
        await desk.TurnAsync(1);
        Assert.False(await IsTerminatedByLossAsync(after));
        desk.Finish();
    }

    [Theory]
    [MemberData(nameof(Handlers))]
    public async Task Handler_ThatPassesItsTokenOn_SparesTheProcess(Handler handler)
    {
        desk.Work = Desk.UntilCancelledAsync;
        await using Instance host = await new Instance(voter, desk, static s => s.AddProcess<Clerk>()).StartAsync();
        Task call = host.Clerk("a").BeginAsync(handler);
        await desk.TurnAsync(1);
        desk.Work = static _ => Task.CompletedTask;
        Assert.False(await IsTerminatedByLossAsync(host));
        await call;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Cleanup_IsCancelledByTheLoss_ButNotByAnOrdinaryExit(bool isLost)
    {
        // A slow shutdown cancels the token later, even if the cleanup has returned.
        TaskCompletionSource<bool> wasCancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        desk.Work = token =>
        {
            wasCancelled.SetResult(token.IsCancellationRequested);
            return Task.CompletedTask;
        };
        await using Instance host = await new Instance(voter, desk, static s => s.AddProcess<TidyClerk>()).StartAsync();
        await host.Clerk("a").WhereAsync();
        if (isLost)
            host.LoseSession();
        else
            await host.Host.StopAsync();
        Assert.Equal(isLost, await wasCancelled.Task.WaitAsync(Wait.Limit));
    }

    /// <summary>Describing an exception reads symbol files, which takes seconds on a tenth of a core.</summary>
    [Theory]
    [InlineData(Handler.Call, false, false)]
    [InlineData(Handler.Call, false, true)]
    [InlineData(Handler.Call, true, false)]
    [InlineData(Handler.Call, true, true)]
    [InlineData(Handler.OneWay, false, false)]
    [InlineData(Handler.OneWay, false, true)]
    [InlineData(Handler.Timer, true, false)]
    public async Task HandlerThatHasThrown_DoesNotCount_WhileItsExceptionIsCopied(
        Handler handler,
        bool interleaves,
        bool throwsAtOnce
    )
    {
        using SlowException error = new();
        desk.Work = throwsAtOnce ? _ => throw error : ThrowLaterAsync;
        void Add(IServiceCollection s) => _ = interleaves ? s.AddProcess<InterleavedClerk>() : s.AddProcess<Clerk>();
        await using Instance host = await new Instance(voter, desk, Add, Instance.ShortMargin).StartAsync();
        Task call = host.Clerk("a").BeginAsync(handler);
        await Wait.UntilAsync(() => error.IsBeingCopied);
        bool isTerminated = await IsTerminatedByLossAsync(host);
        error.Release();
        Assert.False(isTerminated);
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task ThrowLaterAsync(CancellationToken token)
        {
            await Task.Yield();
            throw error;
        }
    }

    [Theory]
    [InlineData(Handler.Call, false)]
    [InlineData(Handler.Call, true)]
    [InlineData(Handler.OneWay, false)]
    public async Task ExceptionOfALostActor_CostsNoStackTrace(Handler handler, bool isRemote)
    {
        using SlowException error = new();
        error.Release();
        desk.Work = async token =>
        {
            await Desk.UntilCancelledAsync(token);
            throw error;
        };
        await using Instance host = await new Instance(voter, desk, static s => s.AddProcess<Clerk>()).StartAsync();
        await using Instance remote = new(voter, desk, static s => s.AddProcessClient<IClerk>("clerk"));
        await host.Clerk("a").WhereAsync();
        Task call = (isRemote ? remote : host).Clerk("a").BeginAsync(handler);
        await desk.TurnAsync(1);
        Assert.False(await IsTerminatedByLossAsync(host));
        await Wait.UntilAsync(() => host.Node.OnStoreAsync<bool>(_ => new(host.Node.NameService.Host.Count == 0)));
        Assert.False(error.IsBeingCopied);
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [Theory]
    [InlineData("actor", 10)]
    [InlineData("singleton", 10)]
    [InlineData("topic", 0)]
    [InlineData("locks", 0)]
    public void EmbeddedEngine_GivesTheGrace_ToNodesThatRunTheApplicationsWork(string owner, int seconds)
    {
        HostApplicationBuilder builder = TestHost.Builder(("Paxtor:Quorum", voter.Address)).AddPaxtor();
        if (owner == "actor")
            builder.Services.AddProcess<Clerk>();
        if (owner == "singleton")
            builder.Services.AddClusterSingleton<Chore>("k");
        if (owner == "topic")
            builder.Services.AddPaxtorTopic<string>("news");
        using IHost host = builder.Build();
        NodeSettings settings = NodeSettings.Read(host.Services.GetRequiredService<IOptions<PaxtorOptions>>().Value);
        Assert.Equal(seconds, settings.Session.Grace.TotalSeconds);
    }

    [Theory]
    [InlineData("7")]
    [InlineData("Ignore")]
    public async Task UnknownChoice_IsRefused(string onLost)
    {
        await using Instance host = new(voter, desk, static _ => { }, ("Paxtor:OnLost", onLost));
        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.Host.StartAsync());
        Assert.Matches("Paxtor:OnLost .*expected Fence or FailFast", error.Message);
    }

    /// <summary>The node's other locks are freed once no owner can terminate the process.</summary>
    private static async Task<bool> IsTerminatedByLossAsync(Instance host)
    {
        LockHandle held = await host.Node.Locks.AcquireAsync("of the session", Wait.Limit);
        host.LoseSession();
        Task freed = Wait.UntilAsync(async () => host.Fatal.IsCompleted || await IsFreeAsync());
        await Task.WhenAny(freed, host.Fatal).Unwrap();
        GC.KeepAlive(held);
        return host.Fatal.IsCompleted;

        async Task<bool> IsFreeAsync() => await host.Node.Locks.WhereIsAsync(held.Key) is null;
    }

    private sealed class SlowException : Exception, IDisposable
    {
        private readonly ManualResetEventSlim released = new();
        private volatile bool isBeingCopied;

        public bool IsBeingCopied => isBeingCopied;

        public override string StackTrace
        {
            get
            {
                isBeingCopied = true;
                released.Wait(Wait.Limit);
                return "";
            }
        }

        public void Release() => released.Set();

        public void Dispose() => Release();
    }
}
