using System.Reflection;

namespace Paxtor.Pool.Jobs;

/// <summary>The return type of a job's method.</summary>
/// <param name="Type">The type of the result. Null if there is none.</param>
/// <param name="TakeAsync">Gets the result out of a returned value.</param>
/// <param name="Nothing">
/// The value where there is no result. A map of a method that returns <see cref="Task"/> has it as its results.
/// </param>
internal sealed record ResultShape(Type? Type, Func<object?, ValueTask<object?>> TakeAsync, object? Nothing = null)
{
    public static ResultShape Of(Type returned)
    {
        if (returned == typeof(Task))
            return new(null, AwaitAsync, Task.CompletedTask);
        if (returned == typeof(ValueTask))
            return new(null, AwaitAsync, default(ValueTask));
        Type result = ValueTypeOf(returned);
        if (result == returned)
            return new(returned == typeof(void) ? null : returned, ValueTask.FromResult);
        MethodInfo take = typeof(ResultShape).GetMethod(nameof(ResultOfAsync))!.MakeGenericMethod(result);
        return new(result, take.CreateDelegate<Func<object?, ValueTask<object?>>>());
    }

    /// <summary>Returns the <c>T</c> of a task with a result, and any other type as it is.</summary>
    public static Type ValueTypeOf(Type returned)
    {
        Type? open = returned.IsGenericType ? returned.GetGenericTypeDefinition() : null;
        return open == typeof(Task<>) || open == typeof(ValueTask<>) ? returned.GetGenericArguments()[0] : returned;
    }

    public static async ValueTask<object?> ResultOfAsync<T>(object? returned) =>
        await (returned as ValueTask<T>? ?? new(returned as Task<T> ?? throw NoTask())).ConfigureAwait(false);

    private static async ValueTask<object?> AwaitAsync(object? returned)
    {
        await (returned as ValueTask? ?? new(returned as Task ?? throw NoTask())).ConfigureAwait(false);
        return null;
    }

    private static InvalidOperationException NoTask() => new("The job's method returned null instead of a task.");
}
