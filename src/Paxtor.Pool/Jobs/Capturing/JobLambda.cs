using System.Linq.Expressions;
using System.Reflection;
using Paxtor.Serialization;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Divides the lambda of a job into the values that the caller evaluates, the call that a worker makes, and the
/// conversion of its result. The values have positions: 0 is the receiver, and the arguments follow.
/// </summary>
internal sealed class JobLambda
{
    private static readonly MethodInfo ServiceMethod = typeof(JobContext).GetMethod(nameof(JobContext.Service))!;
    private readonly MethodCallExpression call;
    private readonly IPayloadSerializer serializer;

    /// <summary>See <see cref="JobMethod.ServiceTypes"/>.</summary>
    private readonly Type[] serviceTypes = [];

    /// <param name="lambda">The lambda.</param>
    /// <param name="result">The type of the result that the caller awaits. Null for none.</param>
    /// <param name="serializer">Must be able to write the values.</param>
    /// <exception cref="JobCaptureException">
    /// The lambda is not a call of a method that can run on another node.
    /// </exception>
    public JobLambda(LambdaExpression lambda, Type? result, IPayloadSerializer serializer)
    {
        ArgumentNullException.ThrowIfNull(lambda);
        this.serializer = serializer;
        call = LambdaRules.CallIn(WithoutConversions(ExpressionDepth.Checked(lambda.Body)));
        Conversion = result is null ? null : ConversionOf(lambda, result);
        Values = [call.Object, .. call.Arguments];
        bool needsTypes = false;
        for (int i = 0; i < call.Arguments.Count; i++)
        {
            if (ServiceIn(call.Arguments[i]) is not { } service)
                continue;
            Values[i + 1] = null;
            Services = [.. Services, i];
            serviceTypes = [.. serviceTypes, service];
            needsTypes |= service != call.Method.GetParameters()[i].ParameterType;
        }

        serviceTypes = needsTypes ? serviceTypes : [];
        if (call.Object is null)
        {
            Method = Checked(null, ReceiverKind.None);
        }
        else if (ServiceIn(call.Object) is { } receiver)
        {
            Values[0] = null;
            Method = Checked(receiver, ReceiverKind.Service);
        }
    }

    /// <summary>The expression at each position. Null for a service, and for a static method's receiver.</summary>
    public Expression?[] Values { get; }

    /// <summary>The indexes of the arguments that are services of the worker.</summary>
    public int[] Services { get; } = [];

    /// <summary>The method. Null if it depends on the class of the receiver.</summary>
    public JobMethod? Method { get; }

    /// <summary>See <see cref="CapturedJob.Conversion"/>.</summary>
    public Func<object?, object?>? Conversion { get; }

    /// <summary>Whether the value at a position goes to the worker. That has its own token.</summary>
    public bool IsSent(int position) => Values[position] is not null && !IsToken(position);

    /// <summary>Returns the method for the value at position 0.</summary>
    /// <exception cref="JobCaptureException">The receiver, or another type of the call, cannot be sent.</exception>
    public JobMethod MethodFor(object? receiver) =>
        Method
        ?? receiver switch
        {
            null => throw new JobCaptureException($"{Name} is called on null."),
            IActorReference => throw new JobCaptureException(
                $"{Name} is called on an actor proxy, which is local to this node. Pass the actor's pid to a method "
                    + $"that gets the proxy on the worker, from {nameof(JobContext)}.{nameof(JobContext.Processes)}."
            ),
            _ => Checked(receiver.GetType(), ReceiverKind.Value),
        };

    /// <summary>Returns the caller's token among the values.</summary>
    /// <exception cref="JobCaptureException">There are two.</exception>
    public CancellationToken TokenIn(object?[] values)
    {
        CancellationToken found = default;
        for (int position = 1; position < values.Length; position++)
        {
            if (values[position] is not CancellationToken { CanBeCanceled: true } token)
                continue;
            if (found.CanBeCanceled && found != token)
                throw new JobCaptureException(
                    $"{Name} gets two cancellation tokens, but a job has only one. Combine them with "
                        + "CancellationTokenSource.CreateLinkedTokenSource."
                );
            found = token;
        }

        return found;
    }

    private string Name => $"{call.Method.DeclaringType!.Name}.{call.Method.Name}";

    private bool IsToken(int position) => position > 0 && Values[position]?.Type == typeof(CancellationToken);

    private JobMethod Checked(Type? receiverType, ReceiverKind receiver)
    {
        JobMethod method = JobMethod.Of(call.Method, receiverType, receiver, serviceTypes);
        method.Check(serializer, Services);
        return method;
    }

    private Func<object?, object?>? ConversionOf(LambdaExpression lambda, Type result)
    {
        Type given = ResultShape.ValueTypeOf(call.Type);
        if (given == call.Type && result == lambda.ReturnType)
            return lambda.Body == call ? null : Converter(lambda.Body);
        if (given != call.Type && result.IsAssignableFrom(given))
            return null;
        throw new JobCaptureException(
            $"{Name} gives a result of the type {given.Name}, which is not the requested {result.Name}. Omit the "
                + "type argument and the cast, and convert the result after the job."
        );
    }

    private Func<object?, object?> Converter(Expression body)
    {
        ParameterExpression value = Expression.Parameter(typeof(object));
        return Expression
            .Lambda<Func<object?, object?>>(Expression.Convert(Rebuild(body), typeof(object)), value)
            .Compile(preferInterpretation: true);

        Expression Rebuild(Expression part) =>
            part is UnaryExpression convert
                ? convert.Update(Rebuild(convert.Operand))
                : Expression.Convert(value, call.Type);
    }

    private static Expression WithoutConversions(Expression body) =>
        body is UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } convert
            ? WithoutConversions(convert.Operand)
            : body;

    /// <summary>Returns the <c>T</c> of <c>JobContext.Service&lt;T&gt;()</c>, or null for another expression.</summary>
    private static Type? ServiceIn(Expression expression) =>
        expression switch
        {
            UnaryExpression { NodeType: ExpressionType.Convert, Method: null } cast
                when !cast.Type.IsValueType || ExpressionValues.KeepsValue(cast) => ServiceIn(cast.Operand),
            MethodCallExpression { Method: { IsGenericMethod: true } method }
                when method.GetGenericMethodDefinition() == ServiceMethod => method.ReturnType,
            _ => null,
        };
}
