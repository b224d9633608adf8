using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Finds out whether the application's code can run, by queuing an empty probe to the thread pool before each start,
/// and at each tick while the pool is busy. The session does not show it, since the loop renews that without the pool.
/// </summary>
[OnLoop]
internal sealed partial class StarvationMonitor(EventLoop loop, ProcessScheduler scheduler, ILogger log)
    : IThreadPoolWorkItem
{
    public const string Problem =
        "The thread pool is starved, so this node leaves new singletons, scheduled runs and actors to other nodes. It "
        + "keeps what it holds. Look for code that blocks pool threads, such as Task.Wait or Task.Result.";

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <summary>The tick while the pool has a spare thread and no probe waits.</summary>
    private static readonly TimeSpan IdleTick = Tick * 2;

    private LoopBroadcast<bool> answered = new(loop);
    private LoopTimer? timer;
    private volatile bool isStarved;

    /// <summary>Whether the timer runs for an <see cref="IdleTick"/>.</summary>
    private bool isIdle;

    /// <summary>The queued probe's wait, or null. Summed from ticks, so that a paused process adds only one.</summary>
    private TimeSpan? waited;

    /// <summary>The wait of a probe that means starvation. One that waits less than half of it ends that.</summary>
    public TimeSpan Limit => loop.Timeouts.ThreadPoolStarvation;

    /// <summary>Thread-safe.</summary>
    public bool IsStarved => isStarved;

    /// <summary>Called when <see cref="IsStarved"/> has changed.</summary>
    public Action? OnChanged { get; set; }

    /// <summary>Begins to probe. Until then the pool counts as healthy.</summary>
    public void Start()
    {
        timer = loop.CreateTimer(static s => ((StarvationMonitor)s!).OnTick(), this);
        timer.Arm(Tick);
    }

    public void Close()
    {
        isIdle = false;
        timer?.Dispose();
    }

    /// <summary>Waits until the pool has run a probe, which all callers share.</summary>
    /// <param name="givesUp">Asked at once and at each tick, while the pool is starved.</param>
    /// <returns>False if it has given up.</returns>
    public async ValueTask<bool> ProbeAsync(Func<bool> givesUp)
    {
        if (timer is null)
            return true;
        Queue();
        while (!isStarved || !givesUp())
        {
            if (await answered.WaitAsync())
                return true;
            // The answer may have come right after the tick, before this continued. An idle pool gets no other probe.
            Queue();
        }

        return false;
    }

    /// <summary>On the thread pool.</summary>
    void IThreadPoolWorkItem.Execute() => loop.Post(static m => m.OnAnswer(), this);

    private void Queue()
    {
        if (waited is not null)
            return;
        waited = TimeSpan.Zero;
        if (isIdle)
            timer!.Arm(Tick);
        isIdle = false;
        scheduler.Queue(this);
    }

    private void OnTick()
    {
        // A probe would wake several threads of an idle application.
        isIdle = waited is null && !isStarved && scheduler.HasSpareThread;
        if (isIdle)
        {
            timer!.ArmTick(IdleTick);
            return;
        }

        timer!.Arm(Tick);
        waited += Tick;
        Queue();
        Update(isStarved || waited >= Limit, isAnswered: false);
    }

    private void OnAnswer()
    {
        bool isLate = waited >= Limit / 2;
        waited = null;
        Update(isStarved && isLate, isAnswered: true);
    }

    private void Update(bool starves, bool isAnswered)
    {
        if (starves != isStarved)
        {
            isStarved = starves;
            if (starves)
                LogStarved(log);
            else
                LogRecovered(log);
            OnChanged?.Invoke();
        }

        (LoopBroadcast<bool> waiters, answered) = (answered, new(loop));
        waiters.Set(isAnswered);
    }

    [LoggerMessage(770, LogLevel.Warning, Problem)]
    private static partial void LogStarved(ILogger log);

    [LoggerMessage(771, LogLevel.Information, "The thread pool has recovered, and this node accepts new work again.")]
    private static partial void LogRecovered(ILogger log);
}
