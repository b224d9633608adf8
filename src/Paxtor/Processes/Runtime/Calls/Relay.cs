namespace Paxtor.Processes;

/// <summary>A continuation that completes a reply. <see cref="Awaiters"/> follows it.</summary>
internal interface IRelay
{
    PendingReply? Reply { get; }
}

/// <summary>Completes a redirected call with the outcome of its next attempt.</summary>
internal sealed class Relay<T>(PendingReply<T> reply, ValueTask<T> attempt) : IRelay
{
    public PendingReply Reply => reply;

    public void Start() => attempt.ConfigureAwait(OwnContext.IsCurrent).GetAwaiter().UnsafeOnCompleted(Complete);

    private void Complete()
    {
        try
        {
#pragma warning disable VSTHRD002 // It has completed.
            reply.TrySetResult(attempt.GetAwaiter().GetResult());
#pragma warning restore VSTHRD002
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            reply.TrySetException(e);
        }
    }
}
