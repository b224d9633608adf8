using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Paxtor.Pool.Jobs;

/// <summary>Makes a job of a lambda that is one method call.</summary>
internal static class JobCapture
{
    private const string Rule = "A job must be a single method call, written as () => Class.Method(arguments). ";
    private static readonly MethodInfo ServiceMethod = typeof(JobContext).GetMethod(nameof(JobContext.Service))!;

    /// <param name="lambda">The lambda.</param>
    /// <param name="serializer">Writes the values.</param>
    /// <exception cref="JobCaptureException">
    /// The lambda is not a call of a method that can run on another node.
    /// </exception>
    public static CapturedJob Capture(LambdaExpression lambda, IPayloadSerializer serializer)
    {
        ArgumentNullException.ThrowIfNull(lambda);
        MethodCallExpression call = CallOf(lambda);
        (JobMethod method, object? receiver) = MethodOf(call);
        object?[] arguments = new object?[call.Arguments.Count];
        int[]? services = null;
        CancellationToken token = default;
        for (int i = 0; i < arguments.Length; i++)
        {
            if (IsService(call.Arguments[i]))
                services = [.. services ?? [], i];
        }

        method.Check(serializer, services);
        for (int i = 0; i < arguments.Length; i++)
        {
            Expression argument = call.Arguments[i];
            if (method.Parameters[i].ParameterType == typeof(CancellationToken))
                token = TokenOf(argument);
            else if (services is null || Array.IndexOf(services, i) < 0)
                arguments[i] = ExpressionValues.Of(argument);
        }

        return new CapturedJob(method, receiver, arguments, services, token);
    }

    /// <summary>Returns the method call of a lambda.</summary>
    public static MethodCallExpression CallOf(LambdaExpression lambda) =>
        Plain(ExpressionDepth.Checked(lambda.Body)) switch
        {
            MethodCallExpression call when typeof(Delegate).IsAssignableFrom(call.Method.DeclaringType) =>
                throw NoDelegate(call),
            MethodCallExpression call => call,
            InvocationExpression invocation => throw NoDelegate(invocation),
            MemberExpression member => throw new JobCaptureException(
                $"{Rule}'{member}' reads {(member.Member is PropertyInfo ? "a property" : "a field")} instead of "
                    + "calling a method. Write a method that returns it."
            ),
            NewExpression made => throw new JobCaptureException(
                $"{Rule}'{made}' creates an object. Write a static method that creates and uses it on the worker."
            ),
            var other => throw new JobCaptureException(
                $"{Rule}'{other}' is not a single call. Move the whole expression into one method, and call that."
            ),
        };

    /// <summary>Returns the method of a call, and the object on which it is called if that is sent.</summary>
    public static (JobMethod Method, object? Receiver) MethodOf(MethodCallExpression call)
    {
        MethodInfo method = call.Method;
        Refuse(method);
        if (call.Object is null)
            return (JobMethod.Of(method, null, ReceiverKind.None), null);
        if (IsService(call.Object))
            return (JobMethod.Of(method, call.Object.Type, ReceiverKind.Service), null);
        object receiver = ExpressionValues.Of(call.Object)
            ?? throw new JobCaptureException($"{method.DeclaringType!.Name}.{method.Name} is called on null.");
        Type type = call.Object.Type;
        if (type.IsInterface)
        {
            if (type.IsDefined(typeof(ProcessContractAttribute), inherit: false))
                throw new JobCaptureException(
                    $"{type.Name}.{method.Name} is called on an actor proxy, which is local to this node. Pass the "
                        + "actor's pid to a method that gets the proxy on the worker, from "
                        + $"{nameof(JobContext)}.{nameof(JobContext.Processes)}."
                );
            return (JobMethod.Of(method, type, ReceiverKind.Service), null);
        }

        return (JobMethod.Of(method, receiver.GetType(), ReceiverKind.Value), receiver);
    }

    public static bool IsService(Expression expression) =>
        Plain(expression) is MethodCallExpression { Method: { IsGenericMethod: true } method }
        && method.GetGenericMethodDefinition() == ServiceMethod;

    public static CancellationToken TokenOf(Expression expression) =>
        expression is DefaultExpression ? default : (CancellationToken)ExpressionValues.Of(expression)!;

    private static Expression Plain(Expression body) =>
        body
            is UnaryExpression
            {
                NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked,
                Method: null
            } convert
            ? Plain(convert.Operand)
            : body;

    private static void Refuse(MethodInfo method)
    {
        Type type = method.DeclaringType
            ?? throw new JobCaptureException(
                $"{method.Name} has no declaring class, so a worker cannot find it. Write a static method in a class."
            );
        string name = $"{type.Name}.{method.Name}";
        if (
            method.Name.Contains('<', StringComparison.Ordinal)
            || type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)
        )
            throw new JobCaptureException(
                $"{name} is generated by the compiler for an anonymous or local function, so its name is not stable "
                    + "across builds. Write a named static method."
            );
        if (method.IsPrivate)
            throw new JobCaptureException(
                $"{name} is private: a job is called from outside its class. Make it internal or public."
            );
        if (type.IsByRefLike || type.ContainsGenericParameters)
            throw new JobCaptureException(
                $"{type.Name} cannot be resolved on a worker: it is a ref struct or an open generic type."
            );
        foreach (ParameterInfo parameter in method.GetParameters())
        {
            if (parameter.ParameterType.IsByRef)
                throw new JobCaptureException(
                    $"The parameter '{parameter.Name}' of {name} is passed by reference, but a worker cannot write to "
                        + "a variable of this process. Return the value instead."
                );
            if (parameter.ParameterType.IsByRefLike || parameter.ParameterType.IsPointer)
                throw new JobCaptureException(
                    $"The parameter '{parameter.Name}' of {name} is {parameter.ParameterType.Name}, which points into "
                        + "the memory of this process. Use an array or a string instead."
                );
        }

        Type returned = method.ReturnType;
        if (returned.IsByRef || returned.IsByRefLike || returned.IsPointer)
            throw new JobCaptureException($"{name} returns a reference into memory. Return a value instead.");
        if (returned.IsGenericType && returned.GetGenericTypeDefinition() == typeof(IAsyncEnumerable<>))
            throw new JobCaptureException(
                $"{name} returns a stream, which cannot outlive its job. Return a list, or run one job "
                    + "for each item (MapAsync)."
            );
    }

    private static JobCaptureException NoDelegate(Expression expression) =>
        new(
            $"{Rule}'{expression}' calls a delegate, whose code and captured variables exist only in this process. "
                + "Call a named method, and pass the values as arguments."
        );
}

/// <summary>
/// Evaluates expressions without compiling them. Nearly all arguments of jobs are constants, captured locals (fields of
/// a closure) and members of these. Reflection reads them in some tens of nanoseconds. To compile an expression takes a
/// hundred microseconds.
/// </summary>
internal static class ExpressionValues
{
    private const BindingFlags Plain = BindingFlags.DoNotWrapExceptions;

    public static object? Of(Expression expression)
    {
        switch (expression)
        {
            case ConstantExpression constant:
                return constant.Value;
            case MemberExpression { Member: FieldInfo field } member:
                return field.GetValue(Target(member.Expression, field.Name));
            case MemberExpression { Member: PropertyInfo property } member:
                return property.GetValue(Target(member.Expression, property.Name), Plain, null, null, null);
            case UnaryExpression { NodeType: ExpressionType.Convert, Method: null } convert when IsReference(convert):
                return Of(convert.Operand);
            case NewArrayExpression { NodeType: ExpressionType.NewArrayInit } array:
                return ArrayOf(array);
            case NewExpression { Constructor: { } constructor } made when !constructor.DeclaringType!.IsAbstract:
                return constructor.Invoke(Plain, null, AllOf(made.Arguments), null);
            case MethodCallExpression call when !call.Method.GetParameters().Any(static p => p.ParameterType.IsByRef):
                return call.Method.Invoke(
                    Target(call.Object, call.Method.Name),
                    Plain,
                    null,
                    AllOf(call.Arguments),
                    null
                );
            default:
                return Expression
                    .Lambda<Func<object?>>(Expression.Convert(expression, typeof(object)))
                    .Compile(preferInterpretation: true)();
        }
    }

    private static object? Target(Expression? expression, string member) =>
        expression is null
            ? null
            : Of(expression)
                ?? throw new JobCaptureException($"An argument of the job reads '{member}' from a null object.");

    // A conversion that does not change the boxed value: to a base class, an interface, object, or the nullable of the
    // same type.
    private static bool IsReference(UnaryExpression convert) =>
        convert.Type.IsAssignableFrom(convert.Operand.Type)
        || Nullable.GetUnderlyingType(convert.Type) == convert.Operand.Type;

    private static Array ArrayOf(NewArrayExpression array)
    {
        Array made = Array.CreateInstance(array.Type.GetElementType()!, array.Expressions.Count);
        for (int i = 0; i < made.Length; i++)
            made.SetValue(Of(array.Expressions[i]), i);
        return made;
    }

    private static object?[] AllOf(IReadOnlyList<Expression> expressions)
    {
        object?[] values = new object?[expressions.Count];
        for (int i = 0; i < values.Length; i++)
            values[i] = Of(expressions[i]);
        return values;
    }
}
