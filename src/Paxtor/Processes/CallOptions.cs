using Paxtor.Foundation.Time;

namespace Paxtor;

/// <summary>
/// Options for the calls of a proxy. They override <see cref="CallTimeoutAttribute"/> and
/// <see cref="ProcessOptions.CallTimeout"/>.
/// </summary>
public sealed record CallOptions
{
    internal static readonly CallOptions Default = new();

    /// <summary>
    /// The timeout of each call, or the maximum time between two items of a stream. The default is 5 s;
    /// <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> means no limit.
    /// </summary>
    /// <remarks>
    /// When it elapses, the caller gets a <see cref="TimeoutException"/> and the method's token is cancelled. The
    /// method may have run, or may still run. A call that times out in the mailbox is skipped; a remote one only if its
    /// method takes a <see cref="CancellationToken"/>.
    /// </remarks>
    public TimeSpan Timeout { get; init; } = NodeTimeouts.DefaultCallTimeout;

    internal TimeoutSource Source { get; init; }
}

/// <summary>What has set the timeout of a call, so that its error names the place to change.</summary>
internal enum TimeoutSource : byte
{
    Proxy,
    Attribute,
    Node,
}
