using Microsoft.Extensions.DependencyInjection;
using Paxtor.Tests.States;

namespace Paxtor.Tests.Processes.Chains;

public sealed class LeavingTests
{
    public static MatrixTheoryData<string, string, bool> Ways =>
        new(["read", "reentrant", "full", "one-way"], ["stop", "exit", "exit beside"], [false, true]);

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task ARunningMethod_KeepsItsCallsBack(string back, string leaves, bool isKnown)
    {
        await using Shop shop = await Shop.StartAsync(isSpread: leaves != "exit beside");
        TaskCompletionSource<ProcessContext> entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource goOn = new();
        int handled = 0;
        int pid = shop.Step(s =>
        {
            Interlocked.Increment(ref handled);
            return new($"{s.Context.Self}");
        });
        int callsBack = shop.Step(async s =>
        {
            await First(s.Names).PostAsync(pid);
            return back == "one-way"
                ? "sent"
                : await (back == "read" ? s.Names.Get<IDesk>(1).PeekAsync(pid) : First(s.Names).RunAsync(pid));
        });
        await shop.Stock.RunAsync(isKnown ? callsBack : shop.Answer(""));
        int inStock = shop.Step(async s =>
        {
            await goOn.Task;
            return await s.RunAsync(callsBack);
        });
        Task<string> outer = First(shop.Node.Names)
            .RunTaskAsync(
                shop.Step(s =>
                {
                    entered.SetResult(s.Context);
                    return s.Names.Get<IStock>(7).RunAsync(inStock);
                })
            );
        ProcessContext first = await entered.Task;
        Task stopped = leaves == "stop" ? shop.Node.DisposeAsync().AsTask() : Task.Run(() => first.Exit());
        await Wait.UntilAsync(() => first.Stopping.IsCancellationRequested);
        goOn.SetResult();

        Assert.Equal(back == "one-way" ? "sent" : $"{first.Self}", await outer);
        await stopped;
        if (leaves != "stop")
            await Wait.UntilAsync(() => handled == (isKnown ? 2 : 1) * (back == "one-way" ? 1 : 2));

        IScripted First(INames names) =>
            back switch
            {
                "read" => names.Get<IDesk>(1),
                "reentrant" => names.Get<IOrder>(1),
                "full" => names.Get<IHall>(1),
                _ => names.Get<ICart>("ada"),
            };
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task AChain_PassesThroughOnStartAsync(bool isSpread, bool byPid)
    {
        await using Shop shop = await Shop.StartAsync(isSpread, static s => s.AddProcess<Usher>());
        string node = await shop.Node.Names.Get<IVase>(1).RunAsync(shop.Step(static s => new(s.Context.Self.Node)));
        string? seen = null;
        int back = shop.Step(_ => new(seen = PaxtorRequestContext.Get("tenant") ?? "called back"));
        shop.OnStart[typeof(Stock)] = s => s.Names.Get<IOrder>(1).RunAsync(back);
        StartOptions there = new() { Node = node, Timeout = Wait.Limit };
        PaxtorRequestContext.Set("tenant", "acme");
        await shop.Order.RunAsync(
            shop.Step(async s =>
                byPid
                    ? $"{await s.Context.Processes.StartAsync(ProcessSpec.For<Usher>(back), there)}"
                    : await s.Names.Get<IStock>(7).RunAsync(shop.Answer(""))
            )
        );
        Assert.Equal("called back", seen);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ExitOnFault_SparesAnActorWhoseCallerCancels_ButNotOneThatCancelsItself(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        IVase vase = shop.Node.Names.Get<IVase>(1);
        int pid = shop.Step(static s => new($"{s.Context.Self}"));
        string first = await vase.RunAsync(pid);
        using CancellationTokenSource caller = new();
        int waits = shop.Step(async s =>
        {
            await caller.CancelAsync();
            return await new TaskCompletionSource<string>().Task.WaitAsync(s.CallToken);
        });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => vase.RunTaskAsync(waits, caller.Token));
        Assert.Equal(first, await vase.RunAsync(pid));

        await Assert.ThrowsAsync<CallFaultedException>(() =>
            vase.RunTaskAsync(shop.Step(static _ => throw new TaskCanceledException()))
        );
        Assert.NotEqual(first, await vase.RunAsync(pid));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task LeftoverWork_CannotSaveAfterTheIdleExit(bool isExternal)
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false, s =>
            s.AddProcess<Cart>(o =>
                (o.IdleTimeout, o.StateStore) = (TimeSpan.FromHours(1), isExternal ? new MemoryStateStore() : null)
            )
        );
        Scripted actor = null!;
        await shop.Cart.RunAsync(shop.Step(async s => $"{await (actor = s).State.UpdateAsync(static _ => 1)}"));
        Task ended = shop.Node.Processes.WaitForExitAsync(actor.Context.Self);
        await shop.Cluster.AdvanceAsync(TimeSpan.FromHours(2));
        await ended;
        await Assert.ThrowsAsync<CallInterruptedException>(async () => await actor.State.SaveAsync(2));
        await Assert.ThrowsAsync<CallInterruptedException>(async () => await actor.State.DeleteAsync());
        Assert.Equal("1", await shop.Cart.RunAsync(shop.Step(static s => new($"{s.State.Value}"))));
    }

    internal sealed class Usher([StartArgument] int step, INames names) : IProcessStart
    {
        public async ValueTask OnStartAsync(CancellationToken cancellationToken) =>
            await names.Get<IOrder>(1).RunAsync(step);
    }
}
