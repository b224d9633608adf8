using System.Collections.Concurrent;

namespace Paxtor.Tests.Node;

[ProcessContract("stubborn")]
internal interface IStubborn
{
    /// <summary>Works until the test ends it, or until the name is lost if it heeds that.</summary>
    ValueTask WorkAsync(bool takesLock, bool heedsLoss);
}

/// <summary>What a test shares with its <see cref="Stubborn"/> process.</summary>
internal sealed class StubbornWork
{
    private static readonly ConcurrentDictionary<string, StubbornWork> All = new();

    public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource MayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool HasEnded { get; set; }

    public static StubbornWork Of(string id) => All.GetOrAdd(id, static _ => new StubbornWork());
}

[Process("stubborn")]
internal sealed class Stubborn([StartArgument] string id, ProcessContext context, NameTenure? tenure = null) : IStubborn
{
    public async ValueTask WorkAsync(bool takesLock, bool heedsLoss)
    {
        StubbornWork work = StubbornWork.Of(id);
        if (takesLock)
            await context.Locks.LockAsync(id, new LockOptions { OnLost = OnLost.FailFast });
        if (heedsLoss)
            tenure!.Lost.Register(work.MayEnd.SetResult);
        work.Begun.SetResult();
        await work.MayEnd.Task;
        work.HasEnded = true;
    }
}

/// <summary>Real nodes that lose or give up their session while their owners work.</summary>
[Trait("Run", "Full")]
public sealed class OwnersStopFirstTests
{
    private static readonly LockOptions FailFast = new() { OnLost = OnLost.FailFast };
    private readonly TaskCompletionSource<Exception> fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string id = Guid.NewGuid().ToString();

    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, 500)]
    [InlineData(false, 500)]
    public async Task Dispose_HandlerIgnoresTheLoss_EndsTheNodeBeforeItReturns(bool isNamed, int stopMilliseconds)
    {
        PaxtorNode node = await SingleAsync(o => o.StopTimeout = TimeSpan.FromMilliseconds(stopMilliseconds));
        StubbornWork work = await BeginWorkAsync(node, isNamed, heedsLoss: false);
        await node.DisposeAsync();
        Assert.True(fatal.Task.IsCompleted);
        Assert.Contains(id, (await fatal.Task).Message, StringComparison.Ordinal);
        work.MayEnd.SetResult();
    }

    [Fact]
    public async Task Dispose_HandlerStopsAtTheLostSignal_WaitsForIt()
    {
        PaxtorNode node = await SingleAsync(static o =>
        {
            o.StopTimeout = TimeSpan.FromMilliseconds(1);
            o.SessionMargin = TimeSpan.FromMinutes(1);
        });
        StubbornWork work = await BeginWorkAsync(node, isNamed: true, heedsLoss: true);
        await node.DisposeAsync();
        Assert.True(work.HasEnded);
        Assert.False(fatal.Task.IsCompleted);
    }

    /// <summary>
    /// A program that holds a lock for its whole life never disposes the handle, and exits after this.
    /// </summary>
    [Fact]
    public async Task Dispose_HandleIsNotDisposed_KeepsTheLockAndDoesNotEndTheProgram()
    {
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync();
        PaxtorNode owner = await cluster.ClientAsync();
        LockHandle held = (await owner.Locks.LockAsync("k", FailFast)).Handle!;
        await owner.DisposeAsync();
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.Equal(held.Pid, await cluster.Nodes[0]!.Locks.WhereIsAsync("k"));
        Assert.Contains(cluster.Log.Lines, static l => l.Contains("\"k\"") && l.Contains("Dispose the handle"));
        await held.DisposeAsync();
    }

    [Fact]
    public async Task Dispose_HandleIsNeverDisposedAndTheProgramGoesOn_EndsItBeforeTheNextOwner()
    {
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync();
        PaxtorNode owner = await cluster.ClientAsync(change: o =>
        {
            o.SessionTimeToLive = TimeSpan.FromSeconds(10);
            o.SessionMargin = TimeSpan.FromSeconds(4);
            o.StopTimeout = TimeSpan.FromMilliseconds(100);
            o.OnFatal = fatal.SetResult;
        });
        await owner.Locks.LockAsync("k", FailFast);
        await owner.DisposeAsync();
        await using LockHandle next = await cluster.Nodes[0]!.Locks.AcquireAsync("k", Wait.Limit);
        Assert.True(fatal.Task.IsCompleted);
    }

    [Fact]
    public async Task CrashDelay_ExtendsTheLease()
    {
        await using PaxtorNode node = await SingleAsync(static o => o.SessionCrashDelay = TimeSpan.FromSeconds(29.5));
        await using LockHandle held = await node.Locks.AcquireAsync("k", Wait.Limit);
        Coordination.LeaseId lease = node.LockService!.Sessions.Valid!.Lease;
        Assert.Equal(
            TimeSpan.FromSeconds(120 + 10 + 30),
            await node.OnStoreAsync(store => store.KeepAliveAsync(lease))
        );
    }

    [Fact]
    public async Task LongestCrashDelay_GivesTheLongestLease()
    {
        await using PaxtorNode node = await SingleAsync(static o =>
            o.SessionCrashDelay = TimeSpan.FromHours(1) - o.SessionTimeToLive
        );
        await using LockHandle held = await node.Locks.AcquireAsync("k", Wait.Limit);
        Coordination.LeaseId lease = node.LockService!.Sessions.Valid!.Lease;
        Assert.Equal(TimeSpan.FromHours(1), await node.OnStoreAsync(store => store.KeepAliveAsync(lease)));
    }

    [Fact]
    public async Task CrashDelay_LongerThanALeaseCanBe_IsRefused()
    {
        PaxtorConfigurationException refused = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            SingleAsync(static o => o.SessionCrashDelay = TimeSpan.FromMinutes(59))
        );
        Assert.Contains("Paxtor:SessionCrashDelay", refused.Message, StringComparison.Ordinal);
        Assert.Contains("Paxtor:SessionTimeToLive", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>No callback returns before all have begun, so none can have waited for another.</summary>
    [Fact]
    public async Task Lost_EveryCallbackBlocks_AllTokensAreCancelledFirstAndAllCallbacksRun()
    {
        await using PaxtorNode node = await SingleAsync();
        LockHandle[] held = await Task.WhenAll(Enumerable.Range(0, 200).Select(i => node.Locks.AcquireAsync(i)));
        CancellationToken[] tokens = Array.ConvertAll(held, static h => h.Lost);
        TaskCompletionSource allBegun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int begun = 0,
            early = 0;
        foreach (CancellationToken token in tokens)
            token.Register(() =>
            {
                if (!Array.TrueForAll(tokens, static t => t.IsCancellationRequested))
                    Interlocked.Increment(ref early);
                if (Interlocked.Increment(ref begun) == tokens.Length)
                    allBegun.SetResult();
                allBegun.Task.Wait(Wait.Limit * 2);
            });
        await node.Admin.RaiseTokensAsync(held.Max(static h => h.Token) + 1_000_000);
        await allBegun.Task.WaitAsync(Wait.Limit);
        Assert.Equal(0, early);
        GC.KeepAlive(held);
    }

    private async Task<StubbornWork> BeginWorkAsync(PaxtorNode node, bool isNamed, bool heedsLoss)
    {
        ProcessSpec spec = ProcessSpec.For<Stubborn>(id);
        ProcessRef process = isNamed ? node.Names.Name(id, spec) : await node.Processes.StartAsync(spec);
        _ = node
            .Processes.Get<IStubborn>(process, new CallOptions { Timeout = Wait.Limit })
            .WorkAsync(takesLock: !isNamed, heedsLoss)
            .AsTask();
        StubbornWork work = StubbornWork.Of(id);
        await work.Begun.Task.WaitAsync(Wait.Limit);
        return work;
    }

    private Task<PaxtorNode> SingleAsync(Action<PaxtorOptions>? change = null)
    {
        PaxtorOptions options = new()
        {
            Quorum = { "single" },
            Durability = DurabilityMode.Memory,
            SessionTimeToLive = TimeSpan.FromMinutes(2),
            Processes = { CallTimeout = TestOptions.RequestTimeout },
            RequestTimeout = TestOptions.RequestTimeout,
            OnFatal = fatal.SetResult,
        };
        options.Processes.Add<Stubborn>();
        change?.Invoke(options);
        return PaxtorNode.StartAsync(options);
    }
}
