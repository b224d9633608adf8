namespace Paxtor.Tests.Processes.Chains;

/// <summary>Calls time out only after minutes here, so a cycle that is not found fails its test.</summary>
public sealed class CycleTests
{
    public static TheoryData<bool, string> Awaits
    {
        get
        {
            TheoryData<bool, string> data = [];
            foreach (string how in (string[])["returned", "task", "all", "run", "continue", "later", "endless"])
            {
                data.Add(false, how);
                data.Add(true, how);
            }

            return data;
        }
    }

    [Theory]
    [MemberData(nameof(Awaits))]
    public async Task AnAwaitedCallBack_FailsWithTheCycle_AndIsNotHandled(bool isSpread, string how)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int handled = 0;
        int back = shop.Step(_ => new($"{++handled}"));
        int inStock = shop.Step(s => AwaitAsync(s.Names, back, how));

        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await shop.Cart.RunAsync(shop.Step(s => s.Names.Get<IStock>(7).RunAsync(inStock)))
        );

        Assert.True(error.Fault.Is<CallCycleException>(), error.ToString());
        Assert.Contains("cart ada → stock 7 → cart ada.", error.Fault.Message, StringComparison.Ordinal);
        Assert.Equal("1", await shop.Cart.RunAsync(back));
        await shop.Log.UntilAsync("cart ada → stock 7 → cart ada");
    }

    [Fact]
    public async Task ACallToItself_Fails_AndTheMethodCanGoOn()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        string message = await shop.Cart.RunAsync(
            shop.Step(async s =>
                (
                    await Assert.ThrowsAsync<CallCycleException>(async () =>
                        await s.Names.Get<ICart>("ada").RunAsync(0)
                    )
                ).Message
            )
        );
        Assert.Contains("cart ada → cart ada.", message, StringComparison.Ordinal);
        Assert.Contains("[Reentrant]", message, StringComparison.Ordinal);
        // The detector counts and logs a cycle after it has failed the call.
        await Wait.UntilAsync(() => shop.Node.ProcessRuntime.Cycles.Broken > 0);
        Assert.Equal(1, shop.Node.ProcessRuntime.Cycles.Broken);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TwoChainsThatCross_AreUnblocked(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        TaskCompletionSource inCart = new(),
            inStock = new();
        int answer = shop.Answer("done");
        Task<string>[] both =
        [
            shop.Cart.RunTaskAsync(shop.Step(s => CrossAsync(inCart, s.Names.Get<IStock>(7)))),
            shop.Stock.RunTaskAsync(shop.Step(s => CrossAsync(inStock, s.Names.Get<ICart>("ada")))),
        ];
        Assert.Contains("cycle", await Task.WhenAll(both));

        async ValueTask<string> CrossAsync(TaskCompletionSource own, IScripted other)
        {
            own.SetResult();
            await Task.WhenAll(inCart.Task, inStock.Task);
            try
            {
                return await other.RunAsync(answer);
            }
            catch (CallCycleException)
            {
                return "cycle";
            }
        }
    }

    [Theory]
    [InlineData(false, "discarded")]
    [InlineData(true, "discarded")]
    [InlineData(false, "detached")]
    [InlineData(true, "detached")]
    [InlineData(true, "any")]
    [InlineData(true, "any of three")]
    public async Task ACallBackThatIsNotAwaited_IsHandledLater_HoweverLongItWaits(bool isSpread, string how)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int answer = shop.Answer("later");
        Task<string>? back = null;
        int inStock = shop.Step(async s =>
        {
            ICart cart = s.Names.Get<ICart>("ada");
            back = how == "detached" ? Task.Run(async () => await cart.RunAsync(answer)) : cart.RunTaskAsync(answer);
            Task swept = shop.SweptAsync();
            await (
                how switch
                {
                    "any" => Task.WhenAny(back, swept),
                    "any of three" => Task.WhenAny(back, swept, new TaskCompletionSource().Task),
                    _ => swept,
                }
            );
            await swept;
            return $"{back.IsCompleted}";
        });
        Assert.Equal("False", await shop.Cart.RunAsync(shop.Step(s => s.Names.Get<IStock>(7).RunAsync(inStock))));
        Assert.Equal("later", await back!);
    }

    [Theory]
    [InlineData(false, "itself", "cart ada → cart ada")]
    [InlineData(false, "stock calls back", "cart ada → stock 7 → cart ada")]
    [InlineData(true, "stock calls back", "cart ada → stock 7 → cart ada")]
    // Both calls are blocked. From its third sweep on, each one's probe breaks the cycle without yielding to the other.
    [InlineData(true, "both start", "cart ada → stock 7 → cart ada|stock 7 → cart ada → stock 7")]
    [InlineData(true, "stock starts", "cart ada → stock 7 → cart ada|stock 7 → cart ada → stock 7")]
    public async Task ACycleThroughOnStartAsync_Fails(bool isSpread, string how, string cycle)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int answer = shop.Answer("");
        int callsCart = shop.Step(s => s.Names.Get<ICart>("ada").RunAsync(answer));
        int callsStock = shop.Step(s => s.Names.Get<IStock>(7).RunAsync(callsCart));
        if (how != "stock starts")
            shop.OnStart[typeof(Cart)] = shop.Steps[how == "itself" ? callsCart : callsStock];
        if (how is "both start" or "stock starts")
            shop.OnStart[typeof(Stock)] = shop.Steps[callsCart];

        ProcessException error = await Assert.ThrowsAnyAsync<ProcessException>(async () =>
            await shop.Cart.RunAsync(callsStock)
        );
        Assert.Matches(cycle, error.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ACycleThroughARedirectedCall_IsFound(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int callsCart = shop.Step(static s => s.Names.Get<ICart>("ada").RunAsync(0));
        int exits = shop.Step(static s =>
        {
            s.Context.Exit();
            return new("");
        });
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await shop.Cart.RunAsync(
                shop.Step(async s =>
                {
                    IStock stock = s.Names.Get<IStock>(7);
                    await stock.RunAsync(exits);
                    return await stock.RunAsync(callsCart);
                })
            )
        );
        Assert.Contains("cart ada → stock 7 → cart ada", error.Fault.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ACallBackIntoAnExitingActor_Fails_AndDoesNotReachTheNextOne(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int handled = 0;
        int back = shop.Step(_ => new($"{++handled}"));
        int inStock = shop.Step(s => s.Names.Get<ICart>("ada").RunAsync(back));
        await shop.Stock.RunAsync(inStock);
        int exits = shop.Step(s =>
        {
            s.Context.Exit();
            return s.Names.Get<IStock>(7).RunAsync(inStock);
        });
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(() =>
            shop.Cart.RunTaskAsync(exits)
        );
        Assert.True(error.Fault.Is<CallCycleException>(), error.ToString());
        await shop.Stock.RunAsync(inStock);
        Assert.Equal("3", await shop.Stock.RunAsync(inStock));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ACycleThroughOnStopAsync_Fails(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int answer = shop.Answer("");
        int inStock = shop.Step(s => s.Names.Get<ICart>("ada").RunAsync(answer));
        await shop.Stock.RunAsync(inStock);
        TaskCompletionSource<Exception?> failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        shop.OnStop[typeof(Cart)] = async s =>
        {
            failed.SetResult(await Record.ExceptionAsync(() => s.Names.Get<IStock>(7).RunTaskAsync(inStock)));
            return "";
        };
        await shop.Cart.RunAsync(
            shop.Step(static s =>
            {
                s.Context.Exit();
                return new("");
            })
        );
        Assert.Contains("cart ada → stock 7 → cart ada", (await failed.Task)?.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ACallBackByPidOrLocalName_Fails(bool byName)
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true);
        int inCart = shop.Step(s =>
        {
            s.Context.Processes.Register("till", s.Context.Self);
            ProcessRef cart = byName ? ProcessRef.Named("till", s.Context.Self.Node) : s.Context.Self;
            return s.Names.Get<IStock>(7).RunAsync(shop.Step(t => t.Context.Processes.Get<ICart>(cart).RunAsync(0)));
        });
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(() =>
            shop.Cart.RunTaskAsync(inCart)
        );
        Assert.Contains("cart ada → stock 7 → cart ada", error.Fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AChildThatCallsItsParentWhileItStarts_Fails()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        int starts = shop.Step(static async s =>
        {
            s.Context.Processes.Register("parent", s.Context.Self);
            return $"{await s.Context.Processes.StartAsync(ProcessSpec.For<Child>(), new() { Timeout = Wait.Limit })}";
        });
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(() =>
            shop.Cart.RunTaskAsync(starts)
        );
        Assert.Contains("each other: cart ada → child ", error.Fault.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task AnAwaitedOneWayMessage_ToAnActorWhoseStartAwaitsTheSender_Fails(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int handled = 0;
        int back = shop.Step(_ => new($"{++handled}"));
        int inStock = shop.Step(async s =>
            (await Record.ExceptionAsync(async () => await s.Names.Get<ICart>("ada").PostAsync(back)))?.Message ?? ""
        );
        string? error = null;
        shop.OnStart[typeof(Cart)] = async s => error = await s.Names.Get<IStock>(7).RunAsync(inStock);
        Assert.Equal("1", await shop.Cart.RunAsync(back));
        Assert.Contains("cart ada → stock 7 → cart ada", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ACycleThatATimerOrAOneWayMessageBegins_Fails()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true);
        int inStock = shop.Step(static s => s.Names.Get<ICart>("ada").RunAsync(0));
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        List<bool> cycles = [];
        await shop.Cart.PostAsync(
            shop.Step(async s =>
            {
                await CallAsync();
                s.Context.StartTimer(CallAsync, TimeSpan.Zero);
                return "";

                async ValueTask CallAsync()
                {
                    Exception? error = await Record.ExceptionAsync(() => s.Names.Get<IStock>(7).RunTaskAsync(inStock));
                    cycles.Add(error is CallFaultedException e && e.Fault.Is<CallCycleException>());
                    if (cycles.Count == 2)
                        ended.SetResult();
                }
            })
        );
        await ended.Task;
        Assert.Equal([true, true], cycles);
    }

    private static ValueTask<string> AwaitAsync(INames names, int step, string how)
    {
        ICart cart = names.Get<ICart>("ada", how == "endless" ? new() { Timeout = Timeout.InfiniteTimeSpan } : null);
        return how switch
        {
            "task" => new(cart.RunTaskAsync(step)),
            "all" => AllAsync(),
            "run" => new(Task.Run(() => cart.RunTaskAsync(step))),
            "continue" => new(cart.RunTaskAsync(step).ContinueWith(static t => t, TaskScheduler.Default).Unwrap()),
            "later" => LaterAsync(),
            _ => cart.RunAsync(step),
        };

        async ValueTask<string> AllAsync() => (await Task.WhenAll(cart.RunTaskAsync(step), cart.RunTaskAsync(step)))[0];

        async ValueTask<string> LaterAsync()
        {
            Task<string> call = cart.RunTaskAsync(step);
            await Task.Yield();
            return await call.ConfigureAwait(false);
        }
    }
}
