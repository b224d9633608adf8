using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Processes;

namespace Paxtor.Node;

/// <summary>
/// Remembers what this node has done in the last minutes, so that a dashboard that is opened after an incident shows
/// it. It reads counters at intervals, and allocates nothing until it is asked.
/// </summary>
[OnLoop]
internal sealed class ActivityRecorder(LockService locks, ProcessMetrics processes)
{
    public const int Periods = 60;

    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Queue<ActivitySample> samples = new(Periods);
    private LoopTimer? timer;
    private long begunAt = locks.Loop.Time.GetTimestamp();
    private long callsBefore;

    /// <summary>Ends a period at each interval.</summary>
    /// <param name="onPeriod">Called after each.</param>
    public void Start(Action onPeriod)
    {
        timer = locks.Loop.CreateTimer(
            _ =>
            {
                EndPeriod();
                timer!.Arm(Period);
                onPeriod();
            },
            null
        );
        timer.Arm(Period);
    }

    public void Close() => timer?.Dispose();

    /// <summary>Returns the periods up to now, the latest first.</summary>
    public ActivitySample[] Read() => [Present(), .. samples.Reverse()];

    private ActivitySample Present() =>
        new(
            (long)locks.Loop.Time.GetElapsedTime(begunAt).TotalMilliseconds,
            locks.Grants.Count,
            (long)(locks.Grants.WaitSeconds * 1e6),
            processes.Handled - callsBefore,
            locks.Store.Latency.Count,
            (long)locks.Store.Latency.Sum.TotalMicroseconds
        );

    private void EndPeriod()
    {
        ActivitySample ended = Present();
        if (samples.Count == Periods)
            samples.Dequeue();
        samples.Enqueue(ended);
        begunAt = locks.Loop.Time.GetTimestamp();
        callsBefore += ended.Calls;
        locks.Grants = default;
        locks.Store.Latency = default;
    }
}
