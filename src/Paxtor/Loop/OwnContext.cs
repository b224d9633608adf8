namespace Paxtor;

/// <summary>
/// A synchronization context of Paxtor itself: that of the simulator, or of a process's streams. Code must stay on it.
/// </summary>
/// <remarks>
/// Code that applications call awaits with <c>ConfigureAwait(OwnContext.IsCurrent)</c>, never with <c>true</c>. A
/// caller that blocks its own context on the result would wait for ever, perhaps with a lock that is granted.
/// </remarks>
internal abstract class OwnContext : SynchronizationContext
{
    /// <summary>Whether the calling code runs on such a context.</summary>
    public static bool IsCurrent => Current is OwnContext;
}
