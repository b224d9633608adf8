using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>Placement rules while a host starts or stops.</summary>
public sealed class PlacementRuleTests : IAsyncLifetime
{
    private readonly TestVoter voter = new();
    private readonly Desk desk = new();
    private int choices;

    public async ValueTask InitializeAsync() => await voter.StartAsync();

    public ValueTask DisposeAsync() => voter.DisposeAsync();

    [Fact]
    public async Task Rule_CanChooseItsOwnNode_WhileThatStarts_ButNotInMaintenance()
    {
        Migrator migrator = new();
        await using Instance old = await new Instance(voter, desk, static s => s.AddProcess<Clerk>()).StartAsync();
        NameCandidate PreferFresh(IReadOnlyList<NameCandidate> candidates) =>
            candidates.FirstOrDefault(c => c.Member.Name != old.Node.Name) ?? candidates[0];
        await using Instance fresh = new(voter, desk, s =>
            s.AddProcess<Clerk>(o => o.Placement = PreferFresh).AddSingleton<IHostedService>(migrator)
        );
        Task start = fresh.Host.StartAsync();
        await migrator.Begun;
        await fresh.UntilSeesAsync(fresh, takesWork: false);
        await fresh.UntilSeesAsync(old, takesWork: true);
        Assert.Equal(fresh.Node.Name, await fresh.Clerk("a").WhereAsync());

        fresh.Node.NameService.Loop.Post(static names => names.Evacuation.Begin(), fresh.Node.NameService);
        Assert.Equal(old.Node.Name, await fresh.Clerk("b").WhereAsync());
        migrator.Finish();
        await start;
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task RuleThatInsistsOnAStartingNode_WaitsForIt(bool callerTakesWork, bool ruleThrows)
    {
        Migrator migrator = new();
        await using Instance fresh = new(voter, desk, s =>
            s.AddProcess<Clerk>().AddSingleton<IHostedService>(migrator)
        );
        Task start = fresh.Host.StartAsync();
        await migrator.Begun;
        await using Instance caller = await StartInsistingOnAsync(fresh.Node.Name, ruleThrows);
        caller.Node.SetTakesWork(callerTakesWork);
        await caller.UntilSeesAsync(caller, callerTakesWork);
        await caller.UntilSeesAsync(fresh, takesWork: false);

        Task<string> call = caller.Clerk("a").WhereAsync().AsTask();
        await AssertKeepsWaitingAsync(call);

        migrator.Finish();
        await start;
        Assert.Equal(fresh.Node.Name, await call);
    }

    [Fact]
    public async Task RuleThatInsistsOnAStoppingNode_FindsItsActors_AndFailsOnceItHasLeft()
    {
        await using Instance old = await StartWithoutRuleAsync();
        await old.Clerk("running").WhereAsync();
        await using Instance caller = await StartInsistingOnAsync(old.Node.Name);
        old.Node.SetTakesWork(false);
        await caller.UntilSeesAsync(old, takesWork: false);
        Assert.Equal(old.Node.Name, await caller.Clerk("running").WhereAsync());

        Task<string> call = caller.Clerk("new").WhereAsync().AsTask();
        await AssertKeepsWaitingAsync(call);
        await old.Host.StopAsync();
        ContractException error = await Assert.ThrowsAsync<ContractException>(() => call);
        Assert.IsType<KeyNotFoundException>(error.InnerException);
    }

    [Fact]
    public async Task RuleThatInsistsOnADrainedNode_StartsNothingThere()
    {
        await using Instance drained = await StartWithoutRuleAsync();
        await using Instance caller = await StartInsistingOnAsync(drained.Node.Name);
        drained.Node.NameService.Loop.Post(static names => names.Evacuation.Begin(), drained.Node.NameService);
        await caller.UntilSeesAsync(drained, takesWork: false);

        Task<string> call = caller.Clerk("a").WhereAsync().AsTask();
        await AssertKeepsWaitingAsync(call);
        await drained.Host.StopAsync();
        await Assert.ThrowsAsync<ContractException>(() => call);
    }

    [Fact]
    public async Task RuleThatInsistsOnAStartingNode_FindsAnActorThatRunsElsewhere()
    {
        await using Instance holder = await StartWithoutRuleAsync();
        await holder.Clerk("a").WhereAsync();
        await using Instance fresh = await StartWithoutRuleAsync();
        await using Instance caller = await StartInsistingOnAsync(fresh.Node.Name);
        fresh.Node.SetTakesWork(false);
        await caller.UntilSeesAsync(fresh, takesWork: false);

        Assert.Equal(holder.Node.Name, await caller.Clerk("a").WhereAsync());
    }

    [Fact]
    public async Task RuleOfACancelledLookup_DoesNotHoldUpOthers()
    {
        await using Instance fresh = await StartWithoutRuleAsync();
        await using Instance caller = await StartWithoutRuleAsync();
        fresh.Node.SetTakesWork(false);
        await caller.UntilSeesAsync(fresh, takesWork: false);
        async Task<Pid> FindAsync(NameOptions options, CancellationToken token) =>
            await caller.Node.Names.Temporary.WhereIsAsync("a", ProcessSpec.For<Clerk>(), options, token);

        using CancellationTokenSource patience = new();
        Task insisting = FindAsync(new NameOptions { Placement = InsistOn(fresh.Node.Name) }, patience.Token);
        await AssertKeepsWaitingAsync(insisting);
        Task<Pid> plain = FindAsync(new NameOptions(), CancellationToken.None);
        await patience.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => insisting);
        Assert.Equal(caller.Node.Name, (await plain).Node);
    }

    [Fact]
    public async Task RuleThatAcceptsNoNode_FailsWithoutWaitingForAHost()
    {
        await using Instance other = await StartWithoutRuleAsync();
        await using Instance caller = await StartInsistingOnAsync("absent");
        other.Node.SetTakesWork(false);
        await caller.UntilSeesAsync(other, takesWork: false);

        IClerk clerk = caller.Node.Names.Get<IClerk>("a", new CallOptions { Timeout = Timeout.InfiniteTimeSpan });
        await Assert.ThrowsAsync<ContractException>(() => clerk.WhereAsync().AsTask().WaitAsync(Wait.Limit));
    }

    private Task<Instance> StartWithoutRuleAsync() =>
        new Instance(voter, desk, static s => s.AddProcess<Clerk>()).StartAsync();

    private Task<Instance> StartInsistingOnAsync(string node, bool ruleThrows = true) =>
        new Instance(voter, desk, s => s.AddProcess<Clerk>(o => o.Placement = InsistOn(node, ruleThrows))).StartAsync();

    private Func<IReadOnlyList<NameCandidate>, NameCandidate> InsistOn(string node, bool ruleThrows = true) =>
        candidates =>
        {
            if (candidates.FirstOrDefault(c => c.Member.Name == node) is not { } chosen)
                return ruleThrows ? throw new KeyNotFoundException(node) : null!;
            Interlocked.Increment(ref choices);
            return chosen;
        };

    /// <summary>A rule chooses its node again only after that node has refused.</summary>
    private async Task AssertKeepsWaitingAsync(Task call)
    {
        await Wait.UntilAsync(() => call.IsCompleted || Volatile.Read(ref choices) > 4);
        Assert.Null(call.Exception);
        Assert.False(call.IsCompleted);
    }
}
