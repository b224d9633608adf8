namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Tells a sender when the connections of its own instance have its message. As without a backplane, the message then
/// precedes the result of a hub method, and survives an abort. A connection whose buffer is full is not waited for.
/// Thread-safe.
/// </summary>
internal sealed class LocalSend
{
    private readonly TaskCompletionSource written = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The clients that are waited for, plus one until all have been given the message.</summary>
    private int remaining = 1;

    public void AddClient() => Interlocked.Increment(ref remaining);

    public void RemoveClient()
    {
        if (Interlocked.Decrement(ref remaining) == 0)
            written.SetResult();
    }

    /// <summary>Call it once, after all clients have been given the message.</summary>
    public Task WaitAsync()
    {
        RemoveClient();
        return written.Task;
    }
}
