using Paxtor.Coordination;
using Paxtor.Foundation.Time;

namespace Paxtor.Quorum.Client;

/// <summary>The settings of a <see cref="QuorumStore"/>.</summary>
internal sealed record QuorumStoreOptions
{
    /// <summary>
    /// The time-out of a request, including the wait for a voter and all repeats. Default 1.8 s, so that the code above
    /// the store can answer its caller within 2 s.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = NodeTimeouts.DefaultRequestTimeout;

    /// <summary>The interval at which deadlines are checked. Default 100 ms.</summary>
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The first pause before a refused request or watch is repeated. It doubles, up to ten times this value. Default
    /// 20 ms.
    /// </summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The maximum number of requests that are sent and not answered. Default 4,096.</summary>
    public int MaxInFlight { get; init; } = 4_096;

    /// <summary>
    /// The maximum number of requests that wait to be sent. Further ones are refused. Default 65,536.
    /// </summary>
    public int MaxQueued { get; init; } = 65_536;

    /// <summary>
    /// The maximum number of watches. Default 131,072: more than a node may have lock acquisitions by default.
    /// </summary>
    public int MaxWatches { get; init; } = MaxSlots;

    /// <summary>The limits of a request. They must be the same on every node of the cluster.</summary>
    public StoreLimits Limits { get; init; } = new();

    /// <summary>Throws if a setting is out of range, or contradicts another.</summary>
    /// <param name="maxFrameBytes">The maximum size of a frame of the network.</param>
    /// <exception cref="ArgumentException">The message names the setting.</exception>
    public void Validate(int maxFrameBytes)
    {
        Check(SweepInterval >= TimeSpan.FromMilliseconds(1), nameof(SweepInterval), "must be at least 1 ms");
        Check(RequestTimeout >= SweepInterval, nameof(RequestTimeout), "must be at least SweepInterval");
        Check(RetryPause > TimeSpan.Zero, nameof(RetryPause), "must be positive");
        Check(MaxInFlight is >= 1 and <= MaxSlots, nameof(MaxInFlight), $"must be 1 to {MaxSlots}");
        Check(MaxQueued >= 0, nameof(MaxQueued), "must not be negative");
        Check(MaxWatches is >= 1 and <= MaxSlots, nameof(MaxWatches), $"must be 1 to {MaxSlots}");
        Check(
            maxFrameBytes - Limits.MaxRequestBytes >= FrameOverhead,
            nameof(Limits),
            $"allow requests of {Limits.MaxRequestBytes} bytes; with {FrameOverhead} bytes of overhead, they must fit "
                + $"in a frame of {maxFrameBytes} bytes"
        );
    }

    private const int MaxSlots = 1 << 17;

    /// <summary>The maximum size of a request in a frame besides its keys and values.</summary>
    private const int FrameOverhead = 64 << 10;

    private static void Check(bool holds, string name, string sentence)
    {
        if (!holds)
            throw new ArgumentException($"{nameof(QuorumStoreOptions)}.{name} {sentence}.", name);
    }
}
