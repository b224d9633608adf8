using System.Diagnostics.CodeAnalysis;
using System.Reflection;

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
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo? Continuation = typeof(Task).GetField("m_continuationObject", Private);

    /// <summary>The fields by which other kinds of continuations refer to the next step.</summary>
    private static readonly FieldInfo?[] Links =
    [
        Type.GetType("System.Threading.Tasks.AwaitTaskContinuation")?.GetField("m_action", Private),
        Type.GetType("System.Threading.Tasks.ContinueWithTaskContinuation")?.GetField("m_task", Private),
        Type.GetType("System.Runtime.CompilerServices.AsyncMethodBuilderCore+ContinuationWrapper")
            ?.GetField("_continuation", Private),
    ];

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
                Task task => IsWhenAny(task) ? null : Continuation?.GetValue(task) ?? LoopOf(task),
                _ => Linked(step),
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

    private static object? Linked(object step) =>
        Array.Find(Links, f => f?.DeclaringType!.IsInstanceOfType(step) == true)?.GetValue(step);

    /// <summary>Finds the task of a <c>Parallel.ForEachAsync</c> from a worker, which nothing awaits.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the fields, the trail ends.")]
    private static object? LoopOf(Task worker) =>
        worker.GetType().GenericTypeArguments is [_, { DeclaringType.DeclaringType: { } owner }]
        && owner.FullName == "System.Threading.Tasks.Parallel"
        && worker.GetType().GetField("StateMachine")?.GetValue(worker) is { } locals
            ? locals
                .GetType()
                .GetFields(Private | BindingFlags.Public)
                .Select(f => f.GetValue(locals))
                .OfType<TaskCompletionSource>()
                .FirstOrDefault()
                ?.Task
            : null;

    /// <summary>Another task can complete it, so it does not depend on the reply.</summary>
    private static bool IsWhenAny(Task task) =>
        task.GetType().Name is "TwoTaskWhenAnyPromise`1" or "CompleteOnInvokePromise`1";

    private sealed class Signpost(object next)
    {
        public object Next => next;

        public void Pass() => GC.KeepAlive(next);
    }
}
