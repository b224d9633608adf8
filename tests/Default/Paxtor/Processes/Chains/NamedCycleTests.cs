namespace Paxtor.Tests.Processes.Chains;

/// <summary>What holds on every runtime, whether or not the continuations of tasks can be followed.</summary>
[Trait("Run", "Full")]
public sealed class NamedCycleTests
{
    private static readonly string[] Kinds =
    [
        "await",
        "all",
        "run",
        "each",
        "wait",
        "any",
        "source",
        "result",
        "stream",
        "semaphore",
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EveryKindOfCycle_IsNamed_AtTheLatestWhenItTimesOut(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        int answer = shop.Answer("");
        Dictionary<string, Task<string>> calls = Kinds.ToDictionary(
            static how => $"cart {how} → stock {how} → cart {how}.",
            how =>
            {
                int inStock = shop.Step(async s =>
                    (
                        await Record.ExceptionAsync(() =>
                            AwaitAsync(s.Names.Get<ICart>(how, new() { Timeout = Wait.Limit / 3 }), answer, how)
                        )
                    )!.Message
                );
                return shop
                    .Node.Names.Get<ICart>(how)
                    .RunTaskAsync(shop.Step(s => s.Names.Get<IStock>(how).RunAsync(inStock)));
            }
        );
        await Wait.UntilAsync(
            () => calls.All(c => c.Value.IsCompleted || shop.Log.CountOf(c.Key[..^1]) >= Logged(c.Key)),
            () => $"{shop.Log}"
        );
        await shop.Cluster.AdvanceAsync(Wait.Limit / 3);
        foreach ((string cycle, Task<string> call) in calls)
            Assert.Contains(cycle, await call, StringComparison.Ordinal);

        // Each call logs it. A handler that blocks its thread seems to block its own call, which then begins the cycle.
        static int Logged(string cycle) => cycle.Contains("result", StringComparison.Ordinal) ? 1 : 2;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ACallBack_ThatItsCallerAwaitsOnlyForAWhile_IsHandledLater(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread);
        using CancellationTokenSource patience = new();
        int answer = shop.Answer("later");
        Task<string>? back = null;
        int inStock = shop.Step(async s =>
        {
            back = s.Names.Get<ICart>("ada").RunTaskAsync(answer);
            return (await Record.ExceptionAsync(() => back.WaitAsync(Wait.Limit, patience.Token)))!.GetType().Name;
        });
        Task<string> outer = shop.Cart.RunTaskAsync(shop.Step(s => s.Names.Get<IStock>(7).RunAsync(inStock)));
        await shop.Log.UntilAsync("cart ada → stock 7 → cart ada");
        await patience.CancelAsync();
        Assert.Equal((nameof(TaskCanceledException), "later"), (await outer, await back!));
    }

    private static async Task AwaitAsync(ICart cart, int step, string how)
    {
        switch (how)
        {
            case "result":
                cart.RunTaskAsync(step).GetAwaiter().GetResult();
                break;
            case "source":
                TaskCompletionSource<string> source = new();
                _ = cart.RunTaskAsync(step).ContinueWith(source.SetFromTask, TaskScheduler.Default);
                await source.Task;
                break;
            case "semaphore":
                SemaphoreSlim done = new(0);
                Task call = cart.RunTaskAsync(step);
                _ = call.ContinueWith(_ => done.Release(), TaskScheduler.Default);
                await done.WaitAsync();
                await call;
                break;
            default:
                await (
                    how switch
                    {
                        "all" => Task.WhenAll(cart.RunTaskAsync(step), Task.CompletedTask),
                        "run" => Task.Run(async () => await cart.RunAsync(step)),
                        "each" => Parallel.ForEachAsync([step], async (s, _) => await cart.RunAsync(s)),
                        "wait" => cart.RunTaskAsync(step).WaitAsync(Wait.Limit),
                        "any" => await Task.WhenAny(cart.RunTaskAsync(step), new TaskCompletionSource().Task),
                        "stream" => cart.ListAsync(step).FirstAsync().AsTask(),
                        _ => cart.RunTaskAsync(step),
                    }
                );
                break;
        }
    }
}
