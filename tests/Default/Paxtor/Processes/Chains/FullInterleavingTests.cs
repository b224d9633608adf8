using Paxtor.Processes;

namespace Paxtor.Tests.Processes.Chains;

public sealed class FullInterleavingTests
{
    [Fact]
    public async Task BusyMutualFollowers_FailNoPost_LoseNoUpdate_AndUseOneThreadEach()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        int receives = shop.Step(static async s =>
            $"{await s.State.UpdateAsync(n =>
        {
            Assert.IsType<SerialContext>(SynchronizationContext.Current);
            return n + 1;
        })}"
        );
        IHall[] all = [.. Enumerable.Range(0, 3).Select(i => shop.Node.Names.Get<IHall>(i))];
        int posts = shop.Step(async _ => (await Task.WhenAll(all.Select(h => h.RunTaskAsync(receives))))[0]);
        string[] saved = await Task.WhenAll(Enumerable.Range(0, 150).Select(i => all[i % 3].RunTaskAsync(posts)));
        Assert.Equal(Enumerable.Range(1, 150), saved.Select(int.Parse).Order());
    }

    [Fact]
    public async Task Messages_BeginInOrder_UpToTheLimit_WhichCallsBackPass()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        IHall hall = shop.Node.Names.Get<IHall>(1);
        TaskCompletionSource<string> rest = new(),
            full = new();
        List<int> begun = [];
        int counts = shop.Step(_ => new($"{begun.Count}"));
        await hall.RunAsync(counts);
        Task<string> first = hall.RunTaskAsync(shop.Step(async _ => await full.Task + await hall.RunAsync(counts)));
        foreach (int i in Enumerable.Range(0, Interleaver.MaxRunning + 10))
        {
            await hall.PostAsync(
                shop.Step(_ =>
                {
                    begun.Add(i);
                    return new(rest.Task);
                })
            );
        }

        await Wait.UntilAsync(() => begun.Count >= Interleaver.MaxRunning - 1);
        full.SetResult("");
        Assert.Equal($"{Interleaver.MaxRunning - 1}", await first);
        rest.SetResult("");
        await hall.RunAsync(counts);
        Assert.Equal(Enumerable.Range(0, Interleaver.MaxRunning + 10), begun);
    }

    [Fact]
    public async Task ABurstBeyondTheLimit_WhoseMethodsCallBack_Completes()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        IHall hall = shop.Node.Names.Get<IHall>(1);
        int answer = shop.Answer("x");
        int callsBack = shop.Step(_ => hall.RunAsync(answer));
        await hall.RunAsync(answer);
        Task<string>[] burst = [];
        await hall.RunAsync(
            shop.Step(_ =>
            {
                // They queue up during this turn, and are no calls back themselves.
                CallContext.Current = null;
                burst = [.. Enumerable.Range(0, Interleaver.MaxRunning + 10).Select(_ => hall.RunTaskAsync(callsBack))];
                return new("");
            })
        );
        Assert.Equal("x", Assert.Single((await Task.WhenAll(burst)).Distinct()));
    }

    [Fact]
    public async Task AnExit_LetsRunningCallsFinish_AndLaterOnesGoToTheNextActivation()
    {
        await using Shop shop = await Shop.StartAsync(isSpread: false);
        IHall hall = shop.Node.Names.Get<IHall>(1);
        int pid = shop.Step(static s => new($"{s.Context.Self}"));
        string first = await hall.RunAsync(pid);
        TaskCompletionSource<string> goOn = new();
        Task<string> slow = hall.RunTaskAsync(
            shop.Step(async s => await goOn.Task + s.CallToken.IsCancellationRequested)
        );
        await hall.RunAsync(
            shop.Step(static s =>
            {
                s.Context.Exit();
                return new("");
            })
        );
        Task<string> next = hall.RunTaskAsync(pid);
        goOn.SetResult("");
        Assert.Equal("False", await slow);
        Assert.NotEqual(first, await next);
    }

    [Fact]
    public async Task Updates_AndDeletions_WaitTheirTurn_AndAFailedOneChangesNothing()
    {
        DurableState<string> state = new("a");
        List<Task> later = [];
        Assert.Equal(
            "ab",
            await state.UpdateAsync(old =>
            {
                later.Add(Assert.ThrowsAsync<InvalidOperationException>(async () => await state.SaveAsync("stale")));
                later.Add(state.DeleteAsync().AsTask());
                later.Add(
                    state.UpdateAsync(static s => s + "c", ReminderChange.Set("r", Schedule.In(Wait.Limit))).AsTask()
                );
                later.Add(
                    Assert.ThrowsAsync<FormatException>(async () =>
                        await state.UpdateAsync(static _ => throw new FormatException())
                    )
                );
                later.Add(
                    Assert.ThrowsAsync<ArgumentException>(async () => await state.UpdateAsync(static _ => null!))
                );
                later.Add(state.UpdateAsync(static s => s + "d").AsTask());
                return old + "b";
            })
        );
        await Task.WhenAll(later);
        Assert.Equal(("cd", "r"), (state.Value, Assert.Single(state.GetReminderSchedules()).Key));
    }
}
