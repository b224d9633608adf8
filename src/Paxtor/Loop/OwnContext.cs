namespace Paxtor;

/// <summary>
/// A synchronization context of Paxtor itself: that of the simulator, or of a process's streams. Code must stay on it.
/// </summary>
/// <remarks>
/// Code that applications call awaits with <c>ConfigureAwait(OwnContext.IsCurrent)</c>, never with <c>true</c>. A
/// caller that blocks its own context on the result would wait for ever, perhaps with a lock that is granted.
/// </remarks>
internal abstract class OwnContext : SynchronizationContext, IOwnPlace
{
    /// <summary>Whether the calling code runs on such a context.</summary>
    public static bool IsCurrent => Current is OwnContext;
}

/// <summary>A context or task scheduler of Paxtor itself. Posting to it neither blocks nor throws.</summary>
internal interface IOwnPlace;
