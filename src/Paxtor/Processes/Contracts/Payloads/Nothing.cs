using System.ComponentModel;

namespace Paxtor.Processes;

/// <summary>The result type of a method that returns no value. For generated code only.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct Nothing
{
    /// <summary>Converts the task of a method without a result. Allocates only if the task has not completed.</summary>
    /// <param name="task">The task of the method.</param>
    public static ValueTask<Nothing> From(ValueTask task)
    {
        if (!task.IsCompletedSuccessfully)
            return AwaitAsync(task);
#pragma warning disable VSTHRD103 // It has completed. This returns a pooled source.
        task.GetAwaiter().GetResult();
#pragma warning restore VSTHRD103
        return default;
    }

    /// <inheritdoc cref="From(ValueTask)"/>
    public static ValueTask<Nothing> From(Task task)
    {
        ArgumentNullException.ThrowIfNull(task);
        return From(new ValueTask(task));
    }

    internal static async ValueTask IgnoreAsync(ValueTask<Nothing> task) =>
        await task.ConfigureAwait(OwnContext.IsCurrent);

    // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop.
    private static async ValueTask<Nothing> AwaitAsync(ValueTask task)
    {
        await task.ConfigureAwait(OwnContext.IsCurrent);
        return default;
    }
}
