using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;

namespace Paxtor.Etcd;

/// <summary>
/// Finds out whether the thread pool is starved, by queuing an empty item to it at each tick. On the loop, whose timers
/// fire without the pool.
/// </summary>
/// <remarks>
/// A call through .NET's HTTP/2 client waits for the pool several times, so even a delay of one tick each time comes
/// close to the time-out of a probe. A false alarm costs only new connections.
/// </remarks>
internal sealed partial class PoolMonitor : IThreadPoolWorkItem, IDisposable
{
    /// <summary>The number of late ticks that means starvation. One may come from a pause of the process.</summary>
    private const int StarvedAfterTicks = 2;

    private const int BlockedAfterTicks = 20;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    /// <summary>The time without a late tick after which the pool is used again.</summary>
    private static readonly TimeSpan RecoveredAfter = TimeSpan.FromSeconds(30);

    private readonly EventLoop loop;
    private readonly ILogger logger;
    private readonly Action onChanged;
    private readonly LoopTimer timer;
    private volatile bool isQueued;

    /// <summary>The number of ticks that found an item waiting, since an item last ran within one tick.</summary>
    private int lateTicks;

    private bool wasLate;
    private bool isBlocked;
    private long lastLateAt;

    /// <param name="loop">The loop.</param>
    /// <param name="logger">The log.</param>
    /// <param name="onChanged">Called when <see cref="IsStarved"/> has changed.</param>
    public PoolMonitor(EventLoop loop, ILogger logger, Action onChanged)
    {
        this.loop = loop;
        this.logger = logger;
        this.onChanged = onChanged;
        timer = loop.CreateTimer(static s => ((PoolMonitor)s!).OnTick(), this);
        timer.Arm(Tick);
    }

    /// <summary>Whether connections must not depend on the pool.</summary>
    public bool IsStarved { get; private set; }

    /// <summary>Called once if the starvation lasts. What still waits for the pool should be given up then.</summary>
    public Action? OnBlocked { get; init; }

    /// <summary>Sets the state, and stops watching the pool. For tests.</summary>
    public void Pin(bool isStarved)
    {
        timer.Cancel();
        Set(isStarved);
    }

    public void Execute() => isQueued = false;

    public void Dispose() => timer.Dispose();

    private void OnTick()
    {
        timer.Arm(Tick);
        bool isLate = isQueued;
        if (isLate)
        {
            lateTicks++;
            lastLateAt = loop.Time.GetTimestamp();
        }
        else
        {
            if (!wasLate)
                lateTicks = 0;
            isQueued = true;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        wasLate = isLate;
        Set(lateTicks >= StarvedAfterTicks || (IsStarved && loop.Time.GetElapsedTime(lastLateAt) < RecoveredAfter));
        if (lateTicks >= BlockedAfterTicks && !isBlocked)
        {
            isBlocked = true;
            OnBlocked?.Invoke();
        }
    }

    private void Set(bool isStarved)
    {
        if (isStarved == IsStarved)
            return;
        IsStarved = isStarved;
        isBlocked = false;
        LogSwitched(logger, isStarved ? "dedicated threads" : "the thread pool");
        onChanged();
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Connections to etcd now run on {Threads}.")]
    private static partial void LogSwitched(ILogger logger, string threads);
}
