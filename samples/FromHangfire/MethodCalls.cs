using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.JobQueues;

namespace FromHangfire;

/// <summary>A call of a public method as a job. <see cref="BackgroundJobs"/> enqueues one.</summary>
/// <remarks>
/// It needs reflection, so it does not work with trimming. As with Hangfire, whoever can write to the queue can make
/// the workers call any public method.
/// </remarks>
/// <param name="Type">The service that has the method, or the class of a static method.</param>
/// <param name="Method">The method's name and parameter types.</param>
/// <param name="Arguments">The arguments as JSON. A <see cref="CancellationToken"/> is null.</param>
public sealed record MethodCall(string Type, string Method, JsonElement[] Arguments)
{
    /// <summary>Like Newtonsoft.Json, it keeps public fields and tuples.</summary>
    internal static JsonSerializerOptions Json { get; } = new() { IncludeFields = true };

    /// <summary>Stores a call on a service, which each attempt gets from its own scope.</summary>
    public static MethodCall Of<TService>(Expression<Action<TService>> call) => Read(call);

    /// <summary>Stores a call of an async method on a service.</summary>
    public static MethodCall Of<TService>(Expression<Func<TService, Task>> call) => Read(call);

    /// <summary>Stores any lambda whose body is a call. Of a captured target, only the declared type counts.</summary>
    public static MethodCall Read(LambdaExpression lambda)
    {
        if (lambda.Body is not MethodCallExpression { Method: { IsPublic: true, IsGenericMethod: false } } call)
            throw new ArgumentException($"'{lambda}' must be one call of a public method that is not generic.");
        if (lambda.Parameters.Count > 0 && call.Object != lambda.Parameters[0])
            throw new ArgumentException($"'{lambda}' must call a method of its parameter directly.");
        if (call.Type == typeof(void) && call.Method.IsDefined(typeof(AsyncStateMachineAttribute)))
            throw new ArgumentException($"{call.Method.Name} is async void, so it cannot be awaited. Return a Task.");
        Type type = call.Object?.Type ?? call.Method.DeclaringType!;
        JsonElement[] arguments = [.. call.Arguments.Zip(call.Method.GetParameters(), Serialize)];
        return new MethodCall($"{type.FullName}, {type.Assembly.GetName().Name}", SignatureOf(call.Method), arguments);
    }

    internal static string SignatureOf(MethodInfo method) =>
        $"{method.Name}({string.Join(", ", method.GetParameters().Select(parameter => parameter.ParameterType))})";

    private static JsonElement Serialize(Expression argument, ParameterInfo parameter)
    {
        if (parameter.ParameterType == typeof(CancellationToken))
            return JsonSerializer.SerializeToElement<object?>(null);
        Expression<Func<object?>> read = Expression.Lambda<Func<object?>>(Expression.Convert(argument, typeof(object)));
        object? value = read.Compile(preferInterpretation: true)();
        JsonElement json = JsonSerializer.SerializeToElement(value, Json);

        // Refuse now what an attempt would get only in part, such as a derived class or a private setter.
        object? copy = json.Deserialize(parameter.ParameterType, Json);
        if (!JsonElement.DeepEquals(json, JsonSerializer.SerializeToElement(copy, Json)))
            throw new ArgumentException(
                $"The argument '{parameter.Name}' would lose data as JSON. Pass an id instead."
            );
        return json;
    }
}

/// <summary>Calls the method that a job names.</summary>
public sealed class MethodCallRunner(IServiceProvider services) : IJobHandler<MethodCall>
{
    /// <summary>A missing method is retried, since during a rolling update the next instance may have it.</summary>
    public async Task RunAsync(MethodCall job, JobAttempt attempt, CancellationToken cancellationToken)
    {
        Type type = Type.GetType(job.Type, throwOnError: true)!;
        MethodInfo method = type.GetInterfaces()
            .Prepend(type)
            .SelectMany(owner => owner.GetMethods())
            .FirstOrDefault(candidate => MethodCall.SignatureOf(candidate) == job.Method)
            ?? throw new MissingMethodException(type.FullName, job.Method);
        object?[] arguments = [.. method.GetParameters().Select(Read)];
        object? target = method.IsStatic ? null : ActivatorUtilities.GetServiceOrCreateInstance(services, type);

        // A wrapped exception would hide a PostponeJobException or FailJobException.
        object? result = method.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        await AsTask(result);

        object? Read(ParameterInfo parameter) =>
            parameter.ParameterType == typeof(CancellationToken)
                ? cancellationToken
                : job.Arguments[parameter.Position].Deserialize(parameter.ParameterType, MethodCall.Json);
    }

    /// <summary>Both kinds of <see cref="ValueTask"/> have a method that returns a task.</summary>
    private static Task AsTask(object? result) =>
        result as Task
        ?? result?.GetType().GetMethod(nameof(ValueTask.AsTask), [])?.Invoke(result, null) as Task
        ?? Task.CompletedTask;
}
