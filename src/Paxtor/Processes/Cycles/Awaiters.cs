using Paxtor.Foundation.DotNetPrivate;

namespace Paxtor.Processes;

/// <summary>
/// Finds the handler that awaits a reply, by following continuations from task to task, as a debugger does for an
/// async call stack. So calls record nothing, and one that is not awaited is never taken for a deadlock.
/// </summary>
/// <remarks>
/// .NET has no API for this, so it reads the private fields that debuggers read. The trail ends at anything unknown: a
/// field that a later .NET lacks, a <see cref="TaskCompletionSource"/>, an async iterator, or a blocked thread. Such a
/// cycle times out.
/// </remarks>
internal static class Awaiters
{
    private const int MaxSteps = 256;

    /// <returns>
    /// The <see cref="ProcessCell"/> whose mailbox waits for the reply, an <see cref="InterleavedCall"/>, or null.
    /// </returns>
    public static object? HandlerOf(PendingReply reply)
    {
        int steps = MaxSteps;
        return Follow(reply, ref steps);
    }

    /// <summary>Leads the trail from a task that nothing awaits to what waits for it in another way.</summary>
    public static void Lead(Task task, object next)
    {
        if (!task.IsCompleted)
            task.ConfigureAwait(OwnContext.IsCurrent).GetAwaiter().UnsafeOnCompleted(new Signpost(next).Pass);
    }

    private static object? Follow(object? step, ref int steps)
    {
        while (step is not (null or ProcessCell or InterleavedCall) && steps-- > 0)
        {
            if (step is List<object?> several)
                return FollowAny(several, ref steps);
            step = step switch
            {
                PendingReply reply => reply.Awaiter,
                IRelay relay => relay.Reply,
                Signpost post => post.Next,
                Delegate action => action.Target,
                _ => TaskContinuations.After(step),
            };
        }

        return step is ProcessCell or InterleavedCall ? step : null;
    }

    private static object? FollowAny(List<object?> continuations, ref int steps)
    {
        object?[] copy;
        // The task changes its list under the same lock.
        lock (continuations)
            copy = [.. continuations.Take(MaxSteps)];
        foreach (object? continuation in copy)
        {
            if (Follow(continuation, ref steps) is { } handler)
                return handler;
        }

        return null;
    }

    private sealed class Signpost(object next)
    {
        public object Next => next;

        public void Pass() => GC.KeepAlive(next);
    }
}
