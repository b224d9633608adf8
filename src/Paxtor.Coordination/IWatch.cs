using Paxtor.Foundation.Loop;

namespace Paxtor.Coordination;

/// <summary>
/// A running watch. Dispose it on the event loop to stop it; its observer then receives no further calls.
/// </summary>
internal interface IWatch : IDisposable { }

/// <summary>Receives the changes that a watch reports. Called on the event loop.</summary>
[OnLoop]
internal interface IWatchObserver
{
    /// <summary>Called with all changes of one or more revisions, in revision order.</summary>
    /// <param name="events">The changes. Empty if the call only reports progress.</param>
    /// <param name="revision">The revision up to and including which all changes have been reported.</param>
    void OnEvents(IReadOnlyList<WatchEvent> events, long revision);

    /// <summary>Called when the watch has failed.</summary>
    /// <param name="reason">
    /// The error. After a <see cref="CompactedException"/>, read the keys again and start a new watch.
    /// </param>
    void OnEnded(StoreException reason);
}
