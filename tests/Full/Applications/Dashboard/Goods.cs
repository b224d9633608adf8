using Warehouse;

namespace Paxtor.Dashboard.Tests;

/// <summary>What a shop has in its cluster: locks, a queue, a deadlock and named processes.</summary>
internal sealed class Goods : IAsyncDisposable
{
    /// <summary>The lock that others wait for.</summary>
    public const string Wanted = "invoices/2026-12";

    private readonly CancellationTokenSource end = new();
    private readonly List<LockHandle> held = [];
    private readonly List<Task> waiting = [];

    /// <summary>Takes the locks and starts the processes, on at least three nodes.</summary>
    public static async Task<Goods> MakeAsync(params PaxtorNode[] nodes)
    {
        Goods goods = new();
        for (int i = 0; i < 2 * nodes.Length; i++)
            await goods.HoldAsync(nodes[i % nodes.Length].Locks, $"orders/{4711 + i}");
        await goods.HoldAsync(nodes[0].Locks, Wanted);
        foreach (PaxtorNode node in nodes[..3])
            goods.Start(() => Invoices.CloseMonthAsync(node.Locks, Wanted, goods.end.Token));

        TaskCompletionSource apples = new();
        TaskCompletionSource pears = new();
        goods.Start(() =>
            Stock.MoveAsync(nodes[1].Locks, "stock/apples", "stock/pears", apples, pears.Task, goods.end.Token)
        );
        goods.Start(() =>
            Stock.MoveAsync(nodes[2].Locks, "stock/pears", "stock/apples", pears, apples.Task, goods.end.Token)
        );

        foreach (string customer in (string[])["ada", "grace", "linus"])
            await nodes[0].Names.Get<ICart>(customer).AddAsync(1);
        await nodes[0].Names.Get<IOrder>("order-4711").WhereAsync();
        return goods;
    }

    public async ValueTask DisposeAsync()
    {
        await end.CancelAsync();
        foreach (Task request in waiting)
            await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (LockHandle handle in held)
            await handle.DisposeAsync();
        end.Dispose();
    }

    private async Task HoldAsync(ILocks locks, string key) =>
        held.Add(await locks.AcquireAsync(key).WaitAsync(Wait.Limit));

    /// <summary>Runs code that is a caller by itself. Otherwise a lock held here would be a lock of that caller.</summary>
    private void Start(Func<Task> code)
    {
        using (ExecutionContext.SuppressFlow())
            waiting.Add(Task.Run(code));
    }
}
