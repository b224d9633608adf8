using Paxtor.Foundation.Loop;

namespace Paxtor.Coordination;

/// <summary>
/// Helps an engine implement <see cref="ICoordinationStore.ObserveQuorum"/> by tracking and notifying the observers.
/// Use it only on the event loop.
/// </summary>
[OnLoop]
internal sealed class QuorumObservers
{
    private Registration[] registrations = [];

    /// <summary>The value last passed to <see cref="Set"/>. Initially false.</summary>
    public bool HasQuorum { get; private set; }

    /// <summary>Registers a callback for subsequent changes of <see cref="HasQuorum"/>.</summary>
    /// <param name="observer">Called with the new value of <see cref="HasQuorum"/>.</param>
    /// <returns>A registration that removes the observer when disposed.</returns>
    public IDisposable Add(Action<bool> observer)
    {
        Registration registration = new(this, observer);
        registrations = [.. registrations, registration];
        return registration;
    }

    /// <summary>
    /// Sets <see cref="HasQuorum"/> and notifies the observers if it has changed. Observers that are removed during the
    /// notification are skipped.
    /// </summary>
    /// <param name="hasQuorum">Whether there is a quorum.</param>
    public void Set(bool hasQuorum)
    {
        if (hasQuorum == HasQuorum)
            return;
        HasQuorum = hasQuorum;
        foreach (Registration registration in registrations)
        {
            if (!registration.IsDisposed)
                registration.Observer(hasQuorum);
        }
    }

    private sealed class Registration(QuorumObservers owner, Action<bool> observer) : IDisposable
    {
        public Action<bool> Observer => observer;

        public bool IsDisposed { get; private set; }

        public void Dispose()
        {
            IsDisposed = true;
            owner.registrations = Array.FindAll(owner.registrations, r => r != this);
        }
    }
}
