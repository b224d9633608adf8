using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.Tests.Processes.Chains;

public sealed class FilterTests
{
    private static readonly Func<Scripted, ValueTask<string>> Tenant = static _ =>
        new(PaxtorRequestContext.Get("tenant") ?? "none");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TheRequestContext_FlowsDownAChain_AndNeverBack(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int show = shop.Step(static _ =>
            new(string.Join(' ', PaxtorRequestContext.Entries.Select(static e => $"{e.Key}={e.Value}")))
        );
        int inStock = shop.Step(async s =>
        {
            await Task.Yield();
            PaxtorRequestContext.Remove("gone");
            return await s.Names.Get<ICart>("bob").RunAsync(show);
        });
        PaxtorRequestContext.Set("tenant", "é");
        PaxtorRequestContext.Set("gone", "");
        int inCart = shop.Step(s =>
        {
            PaxtorRequestContext.Set("user", "");
            return s.Names.Get<IStock>(7).RunAsync(inStock);
        });
        Assert.Equal("tenant=é user=", await shop.Cart.RunAsync(inCart));
        Assert.Equal(["gone", "tenant"], PaxtorRequestContext.Entries.Keys);
        PaxtorRequestContext.Clear();
        Assert.Equal("", await shop.Cart.RunAsync(show));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EachMessageAndStream_HasItsOwnContext_AlsoAfterAnExit(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        ConcurrentQueue<string> seen = [];
        int records = shop.Step(s =>
        {
            seen.Enqueue(PaxtorRequestContext.Get("tenant") ?? "none");
            s.Context.Exit();
            return new("");
        });
        foreach (string? tenant in (string?[])["a", null, "b"])
        {
            PaxtorRequestContext.Set("tenant", tenant);
            shop.Stock.Tell(records);
        }

        await shop.Stock.RunAsync(records);
        await shop.Stock.RunAsync(records);
        Assert.Equal(["a", "none", "b", "b", "b"], seen);
        Assert.Equal(["b"], (await shop.Stock.ListAsync(shop.Step(Tenant)).ToListAsync()).Distinct());
    }

    [Fact]
    public async Task TheRequestContext_IsLimited_AndTheLargestOneCrossesNodes()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true);
        for (int i = 0; i < 64; i++)
            PaxtorRequestContext.Set($"{i:00}", new string('é', 63));
        Assert.Throws<LimitReachedException>(static () => PaxtorRequestContext.Set("00", new string('é', 64)));
        Assert.Equal(
            "64",
            await shop.Stock.RunAsync(shop.Step(static _ => new($"{PaxtorRequestContext.Entries.Count}")))
        );
        PaxtorRequestContext.Set("00", "");
        Assert.Contains(
            "65 keys",
            Assert.Throws<LimitReachedException>(static () => PaxtorRequestContext.Set("x", "")).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Filters_RunInOrderAroundEveryKindOfMethod(bool isSpread)
    {
        ConcurrentQueue<string> seen = [];
        await using Shop shop = await Shop.StartAsync(isSpread, s => s.AddSingleton<IOutgoingCallFilter>(
                    new Filter(c =>
                    {
                        PaxtorRequestContext.Set("tenant", $"{c.Key}");
                        return c.InvokeAsync();
                    })
                )
                .AddSingleton<IIncomingCallFilter>(
                    new Filter(async c =>
                    {
                        await c.InvokeAsync();
                        seen.Enqueue(
                            $"{c.Contract.Name}.{c.Method.Name}({string.Join(',', c.Arguments)}) on {c.Key}: {c.Result}"
                        );
                    })
                )
                .AddSingleton<IIncomingCallFilter>(
                    new Filter(static async c =>
                    {
                        await c.InvokeAsync();
                        if (c.Result is string text)
                            c.Result = $"{text} of {((IncomingCallContext)c).Actor.GetType().Name}";
                    })
                ));
        int step = shop.Step(Tenant);
        shop.Stock.Tell(step);
        Assert.Equal("7 of Stock", await shop.Stock.RunTaskAsync(step));
        Assert.Equal(Enumerable.Repeat("7", 100), await shop.Stock.ListAsync(step).ToListAsync());
        Assert.Equal("7", await shop.Stock.ListAsync(step).FirstAsync());
        await Wait.UntilAsync(() => seen.Count == 4);
        Assert.Equal(
            [
                "IStock.Tell(1) on 7: ",
                "IStock.RunTaskAsync(1) on 7: 7 of Stock",
                "IStock.ListAsync(1) on 7: ",
                "IStock.ListAsync(1) on 7: ",
            ],
            seen
        );
        Assert.Null(PaxtorRequestContext.Get("tenant"));
    }

    [Fact]
    public async Task AFilterThatRejects_FailsCallsAndStreams_DropsMessages_AndTheActorSurvives()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true, static s =>
            s.AddSingleton<IIncomingCallFilter>(
                new Filter(static c =>
                    PaxtorRequestContext.Get("user") is null
                        ? throw new UnauthorizedAccessException("Who?")
                        : c.InvokeAsync()
                )
            )
        );
        int pid = shop.Step(static s => new($"{s.Context.Self}"));
        PaxtorRequestContext.Set("user", "ada");
        string first = await shop.Stock.RunAsync(pid);
        PaxtorRequestContext.Clear();
        shop.Stock.Tell(pid);
        foreach (
            Func<Task> use in (Func<Task>[])
                [() => shop.Stock.RunTaskAsync(pid), async () => await shop.Stock.ListAsync(pid).ToListAsync()]
        )
            Assert.IsType<UnauthorizedAccessException>(
                (await Assert.ThrowsAsync<CallFaultedException>(use)).InnerException
            );
        await shop.Log.UntilAsync(
            "a call filter rejected chains.stock.Tell with System.UnauthorizedAccessException: Who?"
        );
        PaxtorRequestContext.Set("user", "ada");
        Assert.Equal(first, await shop.Stock.RunAsync(pid));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ARejectedCall_DoesNotEndAnActorThatExitsOnFaults(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread, static s =>
            s.AddSingleton<IIncomingCallFilter>(
                new Filter(static c => c.Arguments is [0] ? throw new UnauthorizedAccessException() : c.InvokeAsync())
            )
        );
        IVase vase = shop.Node.Names.Get<IVase>(1);
        int pid = shop.Step(static s => new($"{s.Context.Self}"));
        string first = await vase.RunAsync(pid);
        await Assert.ThrowsAsync<CallFaultedException>(() => vase.RunTaskAsync(0));
        await Assert.ThrowsAsync<CallFaultedException>(async () => await vase.ListAsync(0).ToListAsync());
        Assert.Equal(first, await vase.RunAsync(pid));
        int throws = shop.Step(static _ => throw new UnauthorizedAccessException());
        await Assert.ThrowsAsync<CallFaultedException>(() => vase.RunTaskAsync(throws));
        Assert.NotEqual(first, await vase.RunAsync(pid));
    }

    [Fact]
    public async Task AFilterThatLeavesTheActorsContext_DoesNotTakeTheMethodAlong()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false, static s => s.AddSingleton<IIncomingCallFilter>(
                new Filter(static async c =>
                {
                    await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                    PaxtorRequestContext.Set("tenant", "a");
                    await c.InvokeAsync().ConfigureAwait(false);
                })
            ));
        int place = shop.Step(static _ =>
            new($"{SynchronizationContext.Current?.GetType().Name} {PaxtorRequestContext.Get("tenant")}")
        );
        Assert.Equal("SerialContext a", await shop.Desk.PeekAsync(place));
        Assert.Equal("TurnContext a", await shop.Cart.ListAsync(place).FirstAsync());
    }

    [Fact]
    public async Task AFilterThatDoesNotAwaitTheMethod_StillKeepsOtherCallsOut()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false, static s =>
            s.AddSingleton<IIncomingCallFilter>(
                new Filter(static async c =>
                    await c.InvokeAsync()
                        .AsTask()
                        .WaitAsync(c.Contract == typeof(ICart) ? TimeSpan.Zero : Timeout.InfiniteTimeSpan)
                )
            )
        );
        TaskCompletionSource goOn = new();
        string order = "";
        ICart cart = shop.Cart;
        await cart.RunAsync(shop.Answer(""));
        Task<string> slow = cart.RunTaskAsync(
            shop.Step(async _ =>
            {
                await goOn.Task;
                return order += "slow ";
            })
        );
        Task<string> next = cart.RunTaskAsync(shop.Step(_ => new(order += "next")));
        await shop.SweptAsync();
        goOn.SetResult();
        Assert.Equal("slow next", await next);
        Assert.IsType<TimeoutException>((await Assert.ThrowsAsync<CallFaultedException>(() => slow)).InnerException);
    }

    [Fact]
    public async Task AttemptsThatOverlap_EachPassTheInnerFilters()
    {
        int passed = 0;
        await using Shop shop = await Shop.StartAsync(isSpread: false, s =>
            s.AddSingleton<IOutgoingCallFilter>(
                    new Filter(static async c => await Task.WhenAll(c.InvokeAsync().AsTask(), c.InvokeAsync().AsTask()))
                )
                .AddSingleton<IOutgoingCallFilter>(
                    new Filter(c =>
                    {
                        passed++;
                        return c.InvokeAsync();
                    })
                )
        );
        Assert.Equal("twice", await shop.Cart.RunAsync(shop.Answer("twice")));
        Assert.Equal(2, passed);
    }

    [Fact]
    public async Task AnOutgoingFilter_CanAnswerAndRetry_ButNotLeaveAWrongResult()
    {
        Func<CallFilterContext, ValueTask> act = static c => c.InvokeAsync();
        await using Shop shop = await Shop.StartAsync(isSpread: false, s =>
            s.AddSingleton<IOutgoingCallFilter>(new Filter(c => act(c)))
        );
        int tries = 0;
        int step = shop.Step(_ => new($"{++tries}"));
        act = static async c =>
        {
            await c.InvokeAsync();
            await c.InvokeAsync();
        };
        Assert.Equal("2", await shop.Cart.RunAsync(step));
        act = Answering("cached");
        Assert.Equal("cached", await shop.Cart.RunAsync(step));
        act = Answering(5);
        await AssertFailsAsync("to System.Int32, but the method returns System.String");
        act = static _ => default;
        await AssertFailsAsync("returned without a result");
        act = static _ => throw new ArithmeticException();
        Assert.Throws<ArithmeticException>(() => shop.Cart.Tell(step));
        Assert.Equal(2, tries);

        static Func<CallFilterContext, ValueTask> Answering(object result) =>
            c =>
            {
                c.Result = result;
                return default;
            };

        async Task AssertFailsAsync(string part) =>
            Assert.Contains(
                part,
                (await Assert.ThrowsAsync<InvalidOperationException>(() => shop.Cart.RunTaskAsync(step))).Message,
                StringComparison.Ordinal
            );
    }

    [Fact]
    public async Task ACycle_IsFoundThroughFilters_ThatCallOnTheNamesOfTheirNode()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: true, static s =>
            s.AddSingleton<IIncomingCallFilter, Passing>().AddSingleton<IOutgoingCallFilter, Passing>()
        );
        int inStock = shop.Step(static s => s.Names.Get<ICart>("ada").RunAsync(0));
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await shop.Cart.RunAsync(shop.Step(s => s.Names.Get<IStock>(7).RunAsync(inStock)))
        );
        Assert.True(error.Fault.Is<CallCycleException>());
    }

    [Fact]
    public void AFilterThatCannotBeCreated_IsAConfigurationError()
    {
        using ServiceProvider services = new ServiceCollection()
            .AddScoped<IIncomingCallFilter, Passing>()
            .BuildServiceProvider(validateScopes: true);
        Assert.Contains(
            "AddSingleton",
            Assert.Throws<PaxtorConfigurationException>(() => Paxtor.Processes.CallFilters.Of(services)).Message,
            StringComparison.Ordinal
        );
    }

    private class Filter(Func<CallFilterContext, ValueTask> act) : IIncomingCallFilter, IOutgoingCallFilter
    {
        public ValueTask InvokeAsync(IncomingCallContext context) => act(context);

        public ValueTask InvokeAsync(OutgoingCallContext context) => act(context);
    }

    private sealed class Passing(INames names) : Filter(c => names is null ? default : c.InvokeAsync());
}
