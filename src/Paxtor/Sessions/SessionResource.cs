namespace Paxtor.Sessions;

/// <summary>
/// A resource that is attached to a session: a lock or a name that the node owns while the session is valid.
/// </summary>
internal abstract class SessionResource
{
    /// <summary>The neighbours in the session's list. Only the session uses them, under its lock.</summary>
    internal SessionResource? Previous;
    internal SessionResource? Next;
    internal bool IsListed;

    /// <summary>
    /// Whether the node must end if this is still true some time after <see cref="MarkLost"/>. Thread-safe.
    /// </summary>
    public abstract bool MustEndNode { get; }

    /// <summary>
    /// Whether <see cref="MustEndNode"/> is true because of a process that has not exited. The owner of a mere handle
    /// may have stopped long ago. Thread-safe.
    /// </summary>
    public virtual bool HasBusyHandler => MustEndNode;

    /// <summary>Whether the code of a singleton or virtual actor runs, whatever it has chosen. Thread-safe.</summary>
    public virtual bool IsWorking
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>
    /// Whether its owner is in a save that the store fences, or was in one when the resource was lost. Thread-safe.
    /// </summary>
    public bool IsSaving
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>
    /// Cancels its lost signal, but runs no code of the application. On any thread. Called once, or again when the
    /// session is lost after <see cref="SessionManager.LoseAsync"/>.
    /// </summary>
    /// <returns>Whether the signal may have callbacks. Then <see cref="RunLostCallbacks"/> must follow.</returns>
    public abstract bool MarkLost();

    /// <summary>Runs the callbacks of its lost signal. On any thread. Does not throw.</summary>
    public abstract void RunLostCallbacks();
}
