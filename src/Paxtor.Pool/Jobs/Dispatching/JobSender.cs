namespace Paxtor.Pool.Jobs;

/// <summary>
/// Gives jobs to one member. If too many bytes wait for the connection, the job waits until there is room. Thread-safe.
/// </summary>
/// <param name="target">Starts jobs on the member.</param>
internal sealed class JobSender(IJobHost target) : IDisposable
{
    /// <summary>A longer call may be too large for a message, and would then wait for ever.</summary>
    private const int CallBytesMax = 8 << 20;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private readonly SemaphoreSlim next = new(1);

    /// <summary>Starts jobs on the member.</summary>
    public IJobHost Target => target;

    /// <inheritdoc cref="IJobHost.StartAsync"/>
    public ValueTask<JobStartReply> StartAsync(JobRequest request)
    {
        ValueTask<JobStartReply> started = target.StartAsync(request);
        if (!started.IsFaulted)
            return started;
        Task<JobStartReply> failed = started.AsTask();
        return new ValueTask<JobStartReply>(FoundNoRoom(failed, request) ? StartWhenRoomAsync(request) : failed);
    }

    public void Dispose() => next.Dispose();

    private static bool FoundNoRoom(Task started, JobRequest request) =>
        started.Exception?.InnerException is LimitReachedException && request.Call.Length <= CallBytesMax;

    private async Task<JobStartReply> StartWhenRoomAsync(JobRequest request)
    {
        Task<JobStartReply> started;
        // One job at a time, because each attempt writes the whole call.
        await next.WaitAsync().ConfigureAwait(false);
        try
        {
            while (FoundNoRoom(started = target.StartAsync(request).AsTask(), request))
                await Task.Delay(Pause, TimeProvider.System).ConfigureAwait(false);
        }
        finally
        {
            next.Release();
        }

        return await started.ConfigureAwait(false);
    }
}
