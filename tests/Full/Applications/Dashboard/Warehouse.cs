using Microsoft.Extensions.Hosting;
using Paxtor;

namespace Warehouse;

/// <summary>Code with a mistake. The names are those that the dashboard shows.</summary>
internal static class Stock
{
    /// <summary>
    /// Takes two locks one after the other. Two such calls with the same keys in another order cause a deadlock.
    /// </summary>
    /// <param name="locks">The locks.</param>
    /// <param name="from">The first key.</param>
    /// <param name="to">The second key.</param>
    /// <param name="hasFirst">Is set when this call has its first lock.</param>
    /// <param name="otherHasFirst">Ends when the other call has its first lock.</param>
    /// <param name="end">Ends the wait for the second one.</param>
    public static async Task MoveAsync(
        ILocks locks,
        string from,
        string to,
        TaskCompletionSource hasFirst,
        Task otherHasFirst,
        CancellationToken end
    )
    {
        await using LockHandle first = await locks.AcquireAsync(from, cancellationToken: end);
        hasFirst.SetResult();
        await otherHasFirst;
        await using LockHandle second = await locks.AcquireAsync(to, cancellationToken: end);
    }
}

/// <summary>Code that many callers wait for.</summary>
internal static class Invoices
{
    public static async Task CloseMonthAsync(ILocks locks, string key, CancellationToken end)
    {
        await using LockHandle month = await locks.AcquireAsync(key, cancellationToken: end);
    }
}

/// <summary>Jobs for a pool.</summary>
internal static class Routes
{
    /// <summary>Plans the route of a van. A large one takes until the pool ends.</summary>
    public static Task PlanAsync(string van, int parcels) =>
        parcels == 0 ? throw new InvalidOperationException($"{van} has no parcels.")
        : parcels < 100 ? Task.CompletedTask
        : new TaskCompletionSource().Task;
}

/// <summary>A service with a schedule.</summary>
internal sealed class NightlyReport : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
}
