using Paxtor.Foundation.Loop;

namespace Paxtor.Coordination;

/// <summary>
/// An optional interface through which an engine reports its status for health checks and diagnostics. Use it only on
/// the event loop.
/// </summary>
[OnLoop]
internal interface IStoreStatus
{
    /// <summary>The highest revision of the store that this node has seen.</summary>
    long KnownRevision { get; }

    /// <summary>The reason why the engine cannot serve requests, or an empty string if it can.</summary>
    string Problem { get; }
}
