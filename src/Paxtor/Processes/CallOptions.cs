namespace Paxtor;

/// <summary>
/// The options of calls through a proxy. They replace <see cref="ProcessOptions.CallTimeout"/> and each
/// <see cref="CallTimeoutAttribute"/>.
/// </summary>
public sealed record CallOptions
{
    internal static readonly CallOptions Default = new();

    /// <summary>
    /// The longest time for one call. Then the caller gets a <see cref="TimeoutException"/>, and the handler's token is
    /// cancelled. The work may have been done or not. For a stream, it is the longest time between two items. Default 5
    /// s. <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> sets no limit.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);
}
