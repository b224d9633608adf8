using Paxtor.Foundation.Boundary;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Master;

/// <summary>
/// Starts many workers, a few at a time, so that a host that hangs does not hold up the others. Thread-safe.
/// </summary>
internal sealed class WorkerStarts
{
    /// <summary>The number of starts at a time: on one host, and on all hosts that answer.</summary>
    public const int AtOnce = 16;

    /// <summary>How long others wait for a host whose shell has not answered.</summary>
    private static readonly TimeSpan SilentWait = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How much longer the first jobs wait for a host that has answered. It may still have to receive the program.
    /// </summary>
    private static readonly TimeSpan AnsweredWait = TimeSpan.FromSeconds(4);

    private readonly (WorkerLocation Location, TaskCompletionSource<WorkerStart> Result)[] workers;
    private readonly Func<WorkerLocation, Task<WorkerStart>> start;
    private readonly Func<WorkerLocation, bool> hasAnswered;
    private readonly TimeProvider time;
    private readonly TaskCompletionSource first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Begins the starts, on other threads.</summary>
    /// <param name="locations">The workers.</param>
    /// <param name="start">Starts one.</param>
    /// <param name="hasAnswered">Whether the shell of a worker that is being started has answered.</param>
    /// <param name="time">The clock.</param>
    public WorkerStarts(
        IEnumerable<WorkerLocation> locations,
        Func<WorkerLocation, Task<WorkerStart>> start,
        Func<WorkerLocation, bool> hasAnswered,
        TimeProvider time
    )
    {
        workers =
        [
            .. locations.Select(static l =>
                (l, new TaskCompletionSource<WorkerStart>(TaskCreationOptions.RunContinuationsAsynchronously))
            ),
        ];
        (this.start, this.hasAnswered, this.time) = (start, hasAnswered, time);
        All = Detached.RunAsync(StartAllAsync);
    }

    /// <summary>Completes when every worker runs or has failed.</summary>
    public Task All { get; }

    /// <summary>The results so far, in the order of the hosts.</summary>
    public PoolStartReport Report
    {
        get
        {
#pragma warning disable VSTHRD002 // The tasks are complete.
            (string Node, WorkerStart Start)[] done =
            [
                .. workers
                    .Where(static w => w.Result.Task.IsCompleted)
                    .Select(static w => (w.Location.Node, w.Result.Task.Result)),
            ];
#pragma warning restore VSTHRD002
            return new PoolStartReport(
                [.. done.Where(static d => d.Start.Incarnation != 0).Select(static d => d.Node)],
                [.. done.Where(static d => d.Start is (0, null)).Select(static d => d.Node)],
                [.. done.Select(static d => d.Start.Failure).OfType<PoolStartFailure>()]
            );
        }
    }

    /// <summary>
    /// Waits until a worker runs or all have failed. Then waits briefly for the others, so that the first jobs are
    /// spread over all healthy hosts.
    /// </summary>
    public async Task WhenUsableAsync()
    {
        await Task.WhenAny(All, first.Task).ConfigureAwait(false);
        await All.WaitAsync(SilentWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Task coming = Task.WhenAll(workers.Where(w => hasAnswered(w.Location)).Select(static w => w.Result.Task));
        await coming.WaitAsync(AnsweredWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (All.IsFaulted)
            await All.ConfigureAwait(false);
    }

    private async Task StartAllAsync()
    {
        using SemaphoreSlim turns = new(AtOnce);
        ParallelOptions onOneHost = new() { MaxDegreeOfParallelism = AtOnce };
        await Task.WhenAll(
                workers
                    .GroupBy(static w => (w.Location.Host, w.Location.Settings.Shell))
                    .Select(host => Parallel.ForEachAsync(host, onOneHost, async (worker, _) =>
                        {
                            WorkerStart result = await StartInTurnAsync(worker.Location, turns).ConfigureAwait(false);
                            worker.Result.SetResult(result);
                            if (result.Failure is null)
                                first.TrySetResult();
                        }))
            )
            .ConfigureAwait(false);
    }

    private async Task<WorkerStart> StartInTurnAsync(WorkerLocation location, SemaphoreSlim turns)
    {
        await turns.WaitAsync().ConfigureAwait(false);
        Task<WorkerStart> started;
        try
        {
            started = start(location);
            await ((Task)started).WaitAsync(SilentWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (hasAnswered(location))
                await ((Task)started)
                    .WaitAsync(AnsweredWait, time)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            turns.Release();
        }

        return await started.ConfigureAwait(false);
    }
}
