namespace Paxtor.Tests.Processes.Chains;

public sealed class InterleavingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task AReentrantClass_TakesItsCallBack_AndNoOtherCall(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int saves = shop.Step(static async s =>
        {
            await s.State.SaveAsync(s.State.Value + 1);
            return $"{s.State.Value}";
        });
        TaskCompletionSource entered = new(),
            goOn = new();
        int nested = shop.Step(s => s.Names.Get<IOrder>(1).RunAsync(saves));
        int inStock = shop.Step(async s =>
        {
            entered.SetResult();
            await goOn.Task;
            return await s.Names.Get<IOrder>(1).RunAsync(nested);
        });
        Task<string> outer = shop.Order.RunTaskAsync(
            shop.Step(async s => $"{await s.Names.Get<IStock>(7).RunAsync(inStock)} {await s.RunAsync(saves)}")
        );
        await entered.Task;
        Task<string> stranger = shop.Order.RunTaskAsync(saves);
        goOn.SetResult();
        Assert.Equal(("1 2", "3"), (await outer, await stranger));
    }

    [Fact]
    public async Task AReentrantMethod_OpensOnlyItsOwnChain()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true);
        int answer = shop.Answer("back");
        int inStock = shop.Step(s => s.Names.Get<IDesk>(1).RunAsync(answer));
        int callsStock = shop.Step(s => s.Names.Get<IStock>(7).RunAsync(inStock));
        Assert.Equal("back", await shop.Desk.OpenAsync(callsStock));
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await shop.Desk.RunAsync(callsStock)
        );
        Assert.Contains("desk 1 → stock 7 → desk 1", error.Fault.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ACallBackWhoseReplyIsSlowToWrite_IsNoCycle(bool yields)
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true);
        int answer = shop.Step(async _ =>
        {
            if (yields)
                await Task.Yield();
            return "back";
        });
        int whileWriting = shop.Step(async _ =>
        {
            await Task.Run(shop.SweptAsync).ConfigureAwait(false);
            return "";
        });
        int inStock = shop.Step(async s => (await s.Names.Get<IDesk>(1).PrintAsync(answer, whileWriting)).Text);
        Assert.Equal("back", await shop.Desk.OpenAsync(shop.Step(s => s.Names.Get<IStock>(7).RunAsync(inStock))));
    }

    [Fact]
    public async Task ACycleThroughACallBack_IsFound()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true);
        int again = shop.Step(static s => s.Names.Get<IStock>(7).RunAsync(0));
        int inStock = shop.Step(s => s.Names.Get<IOrder>(1).RunAsync(again));
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await shop.Order.RunAsync(shop.Step(s => s.Names.Get<IStock>(7).RunAsync(inStock)))
        );
        Assert.Contains("stock 7 → order 1 → stock 7", error.Fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ACallBackThatOutlivesItsChain_StillKeepsOtherCallsOut()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        TaskCompletionSource entered = new(),
            goOn = new();
        string order = "";
        int slow = shop.Step(async _ =>
        {
            entered.SetResult();
            await goOn.Task;
            return order += "back ";
        });
        await shop.Order.RunAsync(
            shop.Step(async s =>
            {
                _ = s.Names.Get<IOrder>(1).RunTaskAsync(slow);
                await entered.Task;
                return "";
            })
        );
        Task<string> next = shop.Order.RunTaskAsync(shop.Step(_ => new(order += "next")));
        await shop.SweptAsync();
        goOn.SetResult();
        Assert.Equal("back next", await next);
    }

    [Fact]
    public async Task AReentrantActorThatKeepsCallingItself_WithoutAwaiting_StillHandlesOtherCalls()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        const int Most = 100;
        int rounds = 0,
            again = 0;
        TaskCompletionSource entered = new(),
            goOn = new();
        again = shop.Step(async s =>
        {
            entered.TrySetResult();
            await goOn.Task;
            if (++rounds < Most)
                _ = s.Names.Get<IOrder>(1).RunTaskAsync(again);
            return "";
        });
        IOrder order = shop.Order;
        await order.RunAsync(shop.Answer(""));
        Task<string> first = order.RunTaskAsync(again);
        await entered.Task;
        int before = 0;
        Task<string> other = order.RunTaskAsync(shop.Step(_ => new($"{before = rounds}")));
        goOn.SetResult();
        await Task.WhenAll(first, other);
        Assert.InRange(before, 1, 5);
        await Wait.UntilAsync(() => rounds == Most);
    }

    [Fact]
    public async Task AnExitingActor_StillTakesTheCallBackThatItsMethodAwaits()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true);
        int pid = shop.Step(static s => new($"{s.Context.Self}"));
        int inStock = shop.Step(s => s.Names.Get<IOrder>(1).RunAsync(pid));
        string first = await shop.Stock.RunAsync(inStock);
        int exits = shop.Step(s =>
        {
            s.Context.Exit();
            return s.Names.Get<IStock>(7).RunAsync(inStock);
        });
        Assert.Equal(first, await shop.Order.RunAsync(exits));
        Assert.NotEqual(first, await shop.Order.RunAsync(pid));
    }

    [Fact]
    public async Task AReadOnlyCall_RunsWhileAnotherAwaits_SeesTheSavedState_AndCannotSave()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true);
        TaskCompletionSource saved = new(),
            goOn = new();
        Task<string> slow = shop.Desk.RunTaskAsync(
            shop.Step(async s =>
            {
                await s.State.SaveAsync(5);
                saved.SetResult();
                await goOn.Task;
                return "";
            })
        );
        await saved.Task;
        int reads = shop.Step(static s => new($"{s.State.Value}"));
        Assert.Equal("5", await shop.Desk.PeekAsync(reads));
        Assert.Equal("5", await shop.Stock.RunAsync(shop.Step(s => s.Names.Get<IDesk>(1).PeekAsync(reads))));
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await shop.Desk.PeekAsync(
                shop.Step(static async s =>
                {
                    await Task.Run(static () => { }).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                    await s.State.SaveAsync(6);
                    return "";
                })
            )
        );
        Assert.Contains("[AlwaysInterleave] method cannot save", error.Message, StringComparison.Ordinal);
        goOn.SetResult();
        await slow;
        Assert.Equal("5", await shop.Desk.RunAsync(reads));
    }

    [Fact]
    public async Task AReadOnlyCall_BlocksNoOther_ButKeepsItsActorFromEnding()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        TaskCompletionSource<Scripted> entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource goOn = new();
        ValueTask<string> peek = shop.Desk.PeekAsync(
            shop.Step(async s =>
            {
                entered.SetResult(s);
                await goOn.Task;
                return "seen";
            })
        );
        Scripted actor = await entered.Task;
        Assert.Equal("other", await shop.Desk.RunAsync(shop.Answer("other")));
        var cell = (Paxtor.Processes.ProcessCell)actor.Context;
        await Wait.UntilAsync(() => cell.Current is null && cell.Waiting == 0);
        Assert.False(cell.TryExitIdle(ExitReason.Normal));

        Task<ExitReason> ended = shop.Node.Processes.WaitForExitAsync(cell.Pid);
        cell.Exit();
        Assert.True(actor.Token.IsCancellationRequested);
        await shop.SweptAsync();
        Assert.False(ended.IsCompleted);
        goOn.SetResult();
        Assert.Equal("seen", await peek);
        await ended;
    }

    [Fact]
    public async Task InterleavedMethods_NeverRunOnTwoThreadsAtOnce()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        int inside = 0,
            overlaps = 0;
        int step = shop.Step(async _ =>
        {
            for (int i = 0; i < 5; i++)
            {
                if (Interlocked.Increment(ref inside) > 1)
                    Interlocked.Increment(ref overlaps);
                Thread.SpinWait(50);
                Interlocked.Decrement(ref inside);
                await (i % 2 == 0 ? Task.Run(static () => { }) : Task.CompletedTask);
                await Task.Yield();
            }

            return "";
        });
        IDesk desk = shop.Desk;
        await Parallel.ForAsync(0, 2000, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (i, token) =>
            await (i % 2 == 0 ? desk.PeekAsync(step, token) : desk.RunAsync(step))
        );
        Assert.Equal(0, overlaps);
    }
}
