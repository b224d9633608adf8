using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Paxtor.JobQueues;

/// <summary>The metrics and spans of job queues.</summary>
internal static class QueueTelemetry
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    private static readonly InstrumentAdvice<double> Times = new()
    {
        HistogramBucketBoundaries = [0.005, 0.025, 0.1, 0.5, 1, 5, 15, 60, 300, 900, 3_600, 14_400],
    };

    private static readonly Metric EnqueuedJobs = Meter.Counter(
        "paxtor.queue.enqueued",
        "{job}",
        "Jobs that this node has enqueued."
    );

    private static readonly Metric GivenUpJobs = Meter.Counter(
        "paxtor.queue.retries.exhausted",
        "{job}",
        "Runs of queued jobs that this node has given up."
    );

    private static readonly Metric Delay = Meter.Histogram(
        "paxtor.queue.delay",
        "s",
        "Delay between the due time of a queued job and its first attempt.",
        Times
    );

    private static readonly Metric Duration = Meter.Histogram(
        "paxtor.queue.attempt.duration",
        "s",
        "Duration of an attempt at a queued job.",
        Times
    );

    /// <summary>What each reader in this process has last read. Weak, so that it keeps no node alive.</summary>
    private static readonly ConditionalWeakTable<object, IReadOnlyList<JobQueueInfo>> Queues = [];

    /// <summary>The names of all queues that this program has declared.</summary>
    private static readonly ConcurrentDictionary<string, bool> Declared = new(StringComparer.Ordinal);

    static QueueTelemetry()
    {
        Meter.Gauge("paxtor.queue.jobs", ReadJobs, "{job}", "Jobs in a queue, in the whole cluster.");
        Meter.Gauge(
            "paxtor.queue.oldest.age",
            () => Read(static queue => queue.OldestAge.TotalSeconds),
            "s",
            "The longest time that a due job has waited in its state."
        );
        Meter.Gauge(
            "paxtor.queue.backlog.size",
            () => Read(static queue => queue.BacklogBytes),
            "By",
            "The size of a queue that counts against MaxBacklogBytes."
        );
        Meter.Gauge(
            "paxtor.queue.full",
            () => Read(static queue => queue.IsFull ? 1 : 0),
            "{queue}",
            "1 while a queue refuses new jobs."
        );
        Meter.Gauge(
            "paxtor.queue.nodes",
            () => Read(static queue => queue.Nodes),
            "{node}",
            "Nodes that have workers for a queue."
        );
        Meter.Gauge(
            "paxtor.queue.failing",
            () => Read(static queue => queue.Failing),
            "{job}",
            "Recurring jobs that have failed, and not completed a run since."
        );
    }

    private static IEnumerable<JobQueueInfo> Published =>
        Queues.SelectMany(static pair => pair.Value).DistinctBy(static queue => queue.Name, StringComparer.Ordinal);

    /// <summary>Makes a queue's counters start at 0.</summary>
    public static void Declare(string queue)
    {
        if (Declared.TryAdd(queue, true))
            CounterBaselines.Register(AddZeros);
    }

    public static void Publish(object reader, IReadOnlyList<JobQueueInfo> queues) => Queues.AddOrUpdate(reader, queues);

    public static void Withdraw(object reader) => Queues.Remove(reader);

    public static void Enqueued(string queue) => EnqueuedJobs.Add(1, TagOf(queue));

    public static void GivenUp(string queue) => GivenUpJobs.Add(1, TagOf(queue));

    public static Activity? StartEnqueue(string queue) =>
        Spans.Start(Spans.Create("paxtor.queue.enqueue", ActivityKind.Producer)?.SetTag("paxtor.queue.name", queue));

    public static Activity? StartAttempt(string queue, StoredJob job)
    {
        if (job.Attempts == 1 && !job.WasPostponed)
            Delay.Record(Math.Max(0, job.At - Math.Max(job.Due, job.Enqueued)) / 1000.0, TagOf(queue));
        if (!Spans.HasListeners)
            return null;

        // The runs of a recurring job only link to their origin, or its trace would never end.
        bool hasOrigin = ActivityContext.TryParse(job.TraceParent, null, isRemote: true, out ActivityContext origin);
        bool recurs = job.Recurrence is not null;
        Activity? span = Spans.Create("paxtor.queue.attempt", ActivityKind.Consumer, recurs ? default : origin);
        if (hasOrigin && recurs)
            span?.AddLink(new ActivityLink(origin));
        span?.SetTag("paxtor.queue.name", queue)
            .SetTag("paxtor.queue.job.id", job.Id)
            .SetTag("paxtor.queue.job.attempt", job.Attempts);
        return Spans.Start(span);
    }

    public static void EndAttempt(string queue, Activity? span, AttemptEnd end, Exception? error, TimeSpan duration)
    {
        string outcome = end switch
        {
            AttemptEnd.Completed => "completed",
            AttemptEnd.Cancelled => "cancelled",
            AttemptEnd.Postponed => "postponed",
            AttemptEnd.ShutDown or AttemptEnd.Lost => "interrupted",
            _ => "failed",
        };
        Duration.Record(duration.TotalSeconds, TagOf(queue), new Tag("paxtor.queue.outcome", outcome));
        span?.SetTag("paxtor.queue.outcome", outcome);
        End(span, error);
    }

    public static void End(Activity? span, Exception? error)
    {
        if (error is not null)
            span?.SetStatus(ActivityStatusCode.Error).SetTag("error.type", error.GetType().FullName);
        Spans.End(span);
    }

    private static void AddZeros()
    {
        foreach (string queue in Declared.Keys)
        {
            EnqueuedJobs.Add(0, TagOf(queue));
            GivenUpJobs.Add(0, TagOf(queue));
        }
    }

    private static Tag TagOf(string queue) => new("paxtor.queue.name", queue);

    private static IEnumerable<Measurement<double>> Read(Func<JobQueueInfo, double> value) =>
        Published.Select(queue => new Measurement<double>(value(queue), TagOf(queue.Name)));

    private static IEnumerable<Measurement<long>> ReadJobs()
    {
        foreach (JobQueueInfo queue in Published)
        {
            yield return Of("scheduled", queue.Scheduled);
            yield return Of("blocked", queue.Blocked);
            yield return Of("ready", queue.Ready);
            yield return Of("running", queue.Running);
            yield return Of("failed", queue.Failed);

            Measurement<long> Of(string state, long jobs) =>
                new(jobs, TagOf(queue.Name), new("paxtor.queue.state", state));
        }
    }
}
