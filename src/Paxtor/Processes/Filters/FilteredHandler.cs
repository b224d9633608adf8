namespace Paxtor.Processes;

/// <summary>
/// The method behind the incoming filters of one message. It keeps the actor's code on one thread at a time, even if a
/// filter uses <c>ConfigureAwait(false)</c>, or gives up on the method after a timeout. Thread-safe.
/// </summary>
internal sealed class FilteredHandler<TResult>(ContractMethod method, Func<ValueTask<TResult>> run)
{
    private readonly OwnContext? place = SynchronizationContext.Current as OwnContext;

    /// <summary>Completes when the latest attempt has returned.</summary>
    private Task latest = Task.CompletedTask;
    private volatile bool isClosed;

    public bool HasRun { get; private set; }

    public async ValueTask<TResult> RunAsync()
    {
        TaskCompletionSource returned = new();
        try
        {
            await Interlocked.Exchange(ref latest, returned.Task).ConfigureAwait(OwnContext.IsCurrent);
            if (isClosed)
                throw new InvalidOperationException(
                    $"A call filter invoked {method} after the call had ended. Await context.InvokeAsync()."
                );
            if (place is not null && SynchronizationContext.Current != place)
            {
                // Yield posts to the current context, and this thread gets its own back.
                SynchronizationContext.SetSynchronizationContext(place);
                await Task.Yield();
            }

            HasRun = true;
            return await run().ConfigureAwait(OwnContext.IsCurrent);
        }
        finally
        {
            returned.SetResult();
        }
    }

    /// <summary>Refuses further attempts, and waits for the one that runs.</summary>
    public Task CloseAsync()
    {
        isClosed = true;
        return Interlocked.Exchange(ref latest, Task.CompletedTask);
    }
}
