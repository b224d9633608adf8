using Paxtor.Foundation.DotNetPrivate;

namespace Paxtor.Processes;

/// <summary>
/// Proves that a handler awaits a reply, by following continuations from task to task, as a debugger does. Only with
/// that proof may a cycle fail before its timeout.
/// </summary>
/// <remarks>
/// The trail ends at anything unknown: runtime async, a private field that a later .NET lacks, a
/// <see cref="TaskCompletionSource"/>, or a blocked thread. <see cref="CallOrigin"/> names such cycles.
/// </remarks>
internal static class Awaiters
{
    private const int MaxSteps = 256;

    /// <returns>The origin of the mailbox or interleaved call that waits for the reply, or null.</returns>
    public static CallOrigin? OriginOf(PendingReply reply)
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

    private static CallOrigin? Follow(object? step, ref int steps)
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

        return (step as ProcessCell)?.Origin ?? (step as InterleavedCall)?.Origin;
    }

    private static CallOrigin? FollowAny(List<object?> continuations, ref int steps)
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
