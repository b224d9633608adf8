namespace Paxtor.Testing;

/// <summary>The latency, bandwidth and fault rates of a simulated network. Probabilities range from 0 to 1.</summary>
public sealed record NetworkConditions
{
    /// <summary>The minimum latency of a frame. The default is 100 µs.</summary>
    public TimeSpan LatencyMin { get; init; } = TimeSpan.FromMicroseconds(100);

    /// <summary>The maximum latency of a frame, except for slow frames. The default is 1 ms.</summary>
    public TimeSpan LatencyMax { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The probability that a frame is slow, with a latency of up to <see cref="SlowLatencyMax"/>. The default is 0.
    /// </summary>
    public double SlowProbability { get; init; }

    /// <summary>The maximum latency of a slow frame. The default is 2 s.</summary>
    public TimeSpan SlowLatencyMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The probability that a write breaks its connection. The default is 0.</summary>
    public double BreakProbability { get; init; }

    /// <summary>
    /// The probability that a request or consensus frame still arrives after its connection broke. The default is 0.
    /// </summary>
    public double LateProbability { get; init; }

    /// <summary>
    /// The maximum delay of a frame that arrives after its connection broke; short delays are more likely. The default
    /// is 60 s.
    /// </summary>
    public TimeSpan LateMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The probability that a consensus frame is dropped on a working connection. The default is 0.</summary>
    public double ConsensusDropProbability { get; init; }

    /// <summary>The probability that a consensus frame arrives twice. The default is 0.</summary>
    public double ConsensusDuplicateProbability { get; init; }

    /// <summary>The probability that other frames overtake a consensus frame. The default is 0.</summary>
    public double ConsensusReorderProbability { get; init; }

    /// <summary>A connection's bandwidth in each direction, in bytes per second. The default is 1 GiB/s.</summary>
    public long BytesPerSecond { get; init; } = 1 << 30;

    /// <summary>
    /// The maximum number of bytes in flight on a connection; further frames are rejected. The default is 8 MiB.
    /// </summary>
    public int QueueBytes { get; init; } = 8 << 20;

    /// <summary>How long a connection may be silent before a node closes it. The default is 6 s.</summary>
    public TimeSpan DeadAfter { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>The initial backoff between connection attempts. The default is 50 ms.</summary>
    public TimeSpan DialBackoffMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum backoff between connection attempts. The default is 2 s.</summary>
    public TimeSpan DialBackoffMax { get; init; } = TimeSpan.FromSeconds(2);
}
