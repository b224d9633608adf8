namespace Paxtor.Foundation.Boundary;

/// <summary>Starts work that outlives its caller, without the caller's log scopes, trace and async locals.</summary>
internal static class Detached
{
    public static Task RunAsync(Func<Task> work)
    {
        using (ExecutionContext.SuppressFlow())
            return Task.Run(work);
    }

    /// <summary>Creates a timer that fires once, or is not armed.</summary>
    public static ITimer CreateTimer(TimeProvider time, TimerCallback callback, object? state, TimeSpan? due = null)
    {
        using (ExecutionContext.SuppressFlow())
            return time.CreateTimer(callback, state, due ?? Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
