using Paxtor.Foundation.Loop;

namespace Paxtor.Names;

/// <summary>The state of a permanent name, as a node that restarts it knows it.</summary>
[OnLoop]
internal sealed class PermanentName(LockKey key)
{
    /// <summary>A process that ends earlier than this after its start counts as a failure.</summary>
    public static readonly TimeSpan ShortLife = TimeSpan.FromSeconds(10);

    /// <summary>The assumed duration of a start without a time-out.</summary>
    private static readonly TimeSpan UnlimitedStart = TimeSpan.FromMinutes(1);

    /// <summary>The limit for <see cref="FailedOn"/>.</summary>
    private const int MaxFailedOn = 16;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);

    private List<string>? failedOn;

    public LockKey Key => key;

    /// <summary>The process that it starts; null once the name is removed.</summary>
    public SpecRecord? Spec { get; set; }

    public long SpecRevision { get; set; }

    /// <summary>The process that has the name; null when there is none.</summary>
    public ClaimRecord? Claim { get; set; }

    public long ClaimRevision { get; set; }

    /// <summary>The timestamp at which the claim was seen.</summary>
    public long ClaimedAt { get; set; }

    /// <summary>The timestamp from which on a process is to be started.</summary>
    public long DueAt { get; set; }

    /// <summary>The number of starts in a row that failed, or whose process ended soon.</summary>
    public int Failures { get; set; }

    /// <summary>
    /// The failed starts on this node that the watch has not reported yet. Without them, a node whose watch lags would
    /// fail many times without a pause, and all other nodes would then take the longest one.
    /// </summary>
    public int Unreported { get; set; }

    /// <summary>The nodes of these failures, the latest last. They are chosen last for the next start.</summary>
    public IReadOnlyList<string> FailedOn => failedOn ?? [];

    /// <summary>The reason why the last start failed.</summary>
    public string? Problem { get; set; }

    public int Restarts { get; set; }

    /// <summary>Whether this node is starting the process, or is about to.</summary>
    public bool IsStarting { get; set; }

    /// <summary>The place in the list of names without a process.</summary>
    public LinkedListNode<PermanentName>? Waiting { get; set; }

    public bool NeedsProcess => Spec is not null && Claim is null;

    /// <summary>
    /// Whether its process has certainly started and then lived for some time. The claim is older than the start and
    /// does not say when the start has ended. So the longest duration of a start is assumed.
    /// </summary>
    public bool HasLived(TimeProvider time)
    {
        TimeSpan start = Spec is not { StartTimeoutMs: > 0 } spec ? UnlimitedStart : spec.StartTimeout;
        return time.GetElapsedTime(ClaimedAt) >= start + ShortLife;
    }

    /// <summary>Records that a start on a node failed, or that its process ended soon.</summary>
    public void RecordFailure(string node)
    {
        failedOn ??= [];
        failedOn.Remove(node);
        failedOn.Add(node);
        if (failedOn.Count > MaxFailedOn)
            failedOn.RemoveAt(0);
    }

    /// <summary>Records that its process has lived for some time.</summary>
    public void RecordLife()
    {
        Failures = 0;
        failedOn = null;
        Problem = null;
    }

    /// <summary>
    /// The pause before the next start. None up to one failure in a row. Then 100 ms, which doubles with each further
    /// failure, up to 30 s.
    /// </summary>
    public TimeSpan Pause =>
        (Failures + Unreported) switch
        {
            <= 1 => TimeSpan.Zero,
            >= 12 => MaxPause,
            int failures => TimeSpan.FromTicks(Math.Min(MaxPause.Ticks, FirstPause.Ticks << (failures - 2))),
        };
}
