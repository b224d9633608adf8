using System.Reflection;

namespace Paxtor.Foundation.DotNetPrivate;

/// <summary>Reads what waits for a task, from the private fields that debuggers read.</summary>
internal static class TaskContinuations
{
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

    public static bool HasFields => Continuation is not null && Array.TrueForAll(Links, static f => f is not null);

    /// <summary>Returns what depends on a task or continuation: one object, a list of them, or null.</summary>
    public static object? After(object step) =>
        step is not Task task ? Linked(step)
        : MustWait(task) ? Continuation?.GetValue(task)
        : null;

    private static object? Linked(object step) =>
        Array.Find(Links, f => f?.DeclaringType!.IsInstanceOfType(step) == true)?.GetValue(step);

    /// <summary>
    /// Whether it is of a kind that only the previous step completes, unlike <c>WhenAny</c> and <c>WaitAsync</c>.
    /// </summary>
    private static bool MustWait(Task task) =>
        task.GetType().Name.Split('`')[0]
            is "AsyncStateMachineBox"
                or "DebugFinalizableAsyncStateMachineBox"
                or "ValueTaskSourceAsTask"
                or "WhenAllPromise"
                or "UnwrapPromise"
                or "Task"
                or "ContinuationTaskFromTask"
                or "ContinuationTaskFromResultTask"
                or "ContinuationResultTaskFromTask"
                or "ContinuationResultTaskFromResultTask";
}
