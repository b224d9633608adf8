using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Time;

namespace Paxtor.Names;

/// <summary>
/// The interrupted subscriptions and the gaps of all topics of a node, for its health and its log. One failure can
/// affect thousands of topics, so they share each line. Thread-safe.
/// </summary>
internal sealed class TopicProblems(TimeProvider time, ILogger log)
{
    /// <summary>How long the attempts of a subscription may take in an ordinary failover.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>How often a lasting interruption is logged.</summary>
    private static readonly TimeSpan Repetition = TimeSpan.FromMinutes(1);

    /// <summary>How long gaps are collected for one line.</summary>
    private static readonly TimeSpan GapInterval = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly Dictionary<TopicRetries, (long LateAt, string Reason)> interrupted = [];

    /// <summary>The types of messages that were logged as unreadable in this interval.</summary>
    private readonly HashSet<Type> unreadable = [];
    private long nextLineAt = long.MinValue;
    private int gaps;
    private LockKey topicWithGap;
    private ITimer? timer;

    /// <summary>The number of subscriptions that are being retried.</summary>
    public int Interrupted
    {
        get
        {
            lock (gate)
                return interrupted.Count;
        }
    }

    /// <summary>Returns why the node is degraded, or null.</summary>
    public string? Describe()
    {
        long now = time.GetTimestamp();
        lock (gate)
        {
            foreach ((TopicRetries late, (long lateAt, string reason)) in interrupted)
            {
                if (lateAt <= now)
                    return $"The topic {late.Topic} does not reach {late.Subscriber}: {reason} Interrupted "
                        + $"subscriptions on this node: {interrupted.Count}.";
            }
        }

        return null;
    }

    public void OnFailure(TopicRetries failed, string reason, TimeSpan pause)
    {
        long now = time.GetTimestamp();
        lock (gate)
        {
            long lateAt = failed.Failures == 1 ? now + time.ToTimestamp(pause + Patience) : now;
            if (interrupted.TryGetValue(failed, out var known))
                lateAt = known.LateAt;
            interrupted[failed] = (lateAt, reason);
            if (now < lateAt || now < nextLineAt)
                return;
            nextLineAt = now + time.ToTimestamp(Repetition);
        }

        TopicTelemetry.Retries(log, failed.Topic, failed.Subscriber, failed.Failures, reason, Interrupted);
    }

    public void Remove(TopicRetries subscription)
    {
        lock (gate)
        {
            interrupted.Remove(subscription);
            if (interrupted.Count == 0)
                nextLineAt = long.MinValue;
        }
    }

    public void OnGap(LockKey topic)
    {
        TopicTelemetry.Gaps.Add(1);
        lock (gate)
        {
            gaps++;
            topicWithGap = topic;
            FlushSoon();
        }
    }

    public void OnUnreadable(LockKey topic, Type type, Exception error)
    {
        lock (gate)
        {
            if (!unreadable.Add(type))
                return;
            FlushSoon();
        }

        TopicTelemetry.Unreadable(log, error, topic, type);
    }

    /// <summary>Logs the gaps so far. A node that stops does not wait for the timer.</summary>
    public void Flush()
    {
        int count;
        LockKey topic;
        lock (gate)
        {
            timer?.Dispose();
            timer = null;
            (count, topic) = (gaps, topicWithGap);
            gaps = 0;
            unreadable.Clear();
        }

        if (count > 0)
            TopicTelemetry.Missed(log, topic, count);
    }

    private void FlushSoon() => timer ??= Detached.CreateTimer(time, _ => Flush(), null, GapInterval);
}
