namespace Paxtor.Pool.Members;

/// <summary>Whether a master still takes work, and the lock that its parts share. Thread-safe.</summary>
internal sealed class MasterLifetime(string poolName)
{
    private readonly CancellationTokenSource stopping = new();
    private Task? shutdown;

    /// <summary>
    /// Guards the state of all parts. Each checks <see cref="IsClosed"/> and makes its change under this lock; with a
    /// lock of its own, it could begin a start that the shutdown never waits for.
    /// </summary>
    public Lock Gate { get; } = new();

    /// <summary>Whether the shutdown has been requested. <see cref="Stopping"/> follows on another thread.</summary>
    public bool IsClosed => shutdown is not null;

    public string ClosedMessage => $"The pool {poolName} is stopping.";

    /// <summary>Cancelled when the pool stops, or this node is no longer its master.</summary>
    public CancellationToken Stopping => stopping.Token;

    public void ThrowIfClosed()
    {
        if (IsClosed)
            throw new PoolException(ClosedMessage);
    }

    /// <summary>Runs a shutdown on another thread. Later calls only return the task of the first.</summary>
    public Task CloseAsync(Func<Task> shutDown)
    {
        lock (Gate)
            return shutdown ??= Task.Run(shutDown);
    }

    public void CancelWork() => stopping.Cancel();
}
