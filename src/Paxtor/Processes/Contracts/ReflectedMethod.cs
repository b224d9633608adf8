using System.Diagnostics.CodeAnalysis;

namespace Paxtor.Processes;

/// <summary>
/// A method of a contract without generated code. The proxy sends it, and <see cref="ContractMethod"/> describes it.
/// </summary>
internal abstract class ReflectedMethod
{
    public abstract ContractMethod Description { get; }

    /// <summary>Sends the method. Returns the result for its caller.</summary>
    public abstract object? Send(ProcessEndpoint endpoint, object?[] arguments);

    [RequiresUnreferencedCode(ContractCatalog.Reflects)]
    [RequiresDynamicCode(ContractCatalog.Reflects)]
    public static ReflectedMethod Make(Type contract, ContractMethodInfo info, int number)
    {
        // A request's type identifies its method, so each method that is known only at run time needs a type of its
        // own. Marker types spell the method's number, without emitted code.
        Type marker = typeof(EndMarker);
        for (int rest = number + 1; rest > 0; rest >>= 1)
            marker = ((rest & 1) == 0 ? typeof(ZeroMarker<>) : typeof(OneMarker<>)).MakeGenericType(marker);
        Type made = typeof(ReflectedMethod<,,>).MakeGenericType(contract, marker, info.Result);
        return (ReflectedMethod)Activator.CreateInstance(made, info)!;
    }

    /// <summary>The end of the digits.</summary>
    internal sealed class EndMarker;

    /// <summary>The digit 0, with the digits after it.</summary>
    /// <typeparam name="T">The digits after it.</typeparam>
    internal sealed class ZeroMarker<T>;

    /// <summary>The digit 1, with the digits after it.</summary>
    /// <typeparam name="T">The digits after it.</typeparam>
    internal sealed class OneMarker<T>;
}

/// <inheritdoc/>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TMarker">The number of the method, as a type.</typeparam>
/// <typeparam name="TResult">The result, or the items of the stream. <see cref="Nothing"/> for none.</typeparam>
internal sealed class ReflectedMethod<TContract, TMarker, TResult> : ReflectedMethod
    where TContract : class
{
    // Each closed type stands for one method. Set once, before the definition of the contract is returned.
    private static ReflectedArguments? method;
    private static ContractMethod? description;

    public ReflectedMethod(ContractMethodInfo info)
    {
        method = new ReflectedArguments(info);
        string contract = ContractName.Of(typeof(TContract));
        Type[] types = [.. info.Sent.Select(static p => p.ParameterType)];
        description = info.Kind switch
        {
            MethodKind.Call => new CallMethod<TContract, Request, TResult>(contract, info.Name, info.TakesToken, types),
            MethodKind.Send => new SendMethod<TContract, Request>(contract, info.Name, info.TakesToken, types),
            _ => new StreamMethod<TContract, Request, TResult>(contract, info.Name, info.TakesToken, types),
        };
    }

    public override ContractMethod Description => description!;

    public override object? Send(ProcessEndpoint endpoint, object?[] arguments)
    {
        object?[] sent = method!.Split(arguments, out CancellationToken token);
        Type returns = method.Method.Info.ReturnType;
        if (Description.Kind == MethodKind.Stream)
            return endpoint.StreamAsync<TContract, Request, TResult>(new(sent), token);
        if (typeof(TResult) != typeof(Nothing))
        {
            ValueTask<TResult> answer = endpoint.CallAsync<TContract, Request, TResult>(new(sent), token);
            return returns == typeof(Task<TResult>) ? answer.AsTask() : answer;
        }

        if (returns == typeof(void))
        {
            endpoint.Send<TContract, Request>(new(sent));
            return null;
        }

        ValueTask done =
            Description.Kind == MethodKind.Send
                ? endpoint.SendAsync<TContract, Request>(new(sent), token)
                : endpoint.CallAsync<TContract, ReflectedMethod<TContract, TMarker, Nothing>.Request>(new(sent), token);
        return returns == typeof(Task) ? done.AsTask() : done;
    }

    /// <summary>The arguments. Only the interface for the kind of the method is used.</summary>
    internal readonly struct Request(object?[]? sent)
        : ICallRequest<Request, TContract, TResult>,
            ISendRequest<Request, TContract>,
            IStreamRequest<Request, TContract, TResult>
    {
        static CallMethod<TContract, Request, TResult> ICallRequest<Request, TContract, TResult>.Method =>
            (CallMethod<TContract, Request, TResult>)description!;

        static SendMethod<TContract, Request> ISendRequest<Request, TContract>.Method =>
            (SendMethod<TContract, Request>)description!;

        static StreamMethod<TContract, Request, TResult> IStreamRequest<Request, TContract, TResult>.Method =>
            (StreamMethod<TContract, Request, TResult>)description!;

        public static Request Read(ref PayloadReader reader) => new(method!.Read(ref reader));

        public void Write(ref PayloadWriter writer) => method!.Write(ref writer, sent);

        public ValueTask<TResult> InvokeAsync(TContract target, CancellationToken cancellationToken)
        {
            object? result = method!.Invoke(target, sent, cancellationToken);
            if (typeof(TResult) == typeof(Nothing))
                result = result is ValueTask done ? Nothing.From(done) : Nothing.From((Task)result!);
            return result is ValueTask<TResult> answer ? answer : new ValueTask<TResult>((Task<TResult>)result!);
        }

        ValueTask ISendRequest<Request, TContract>.InvokeAsync(TContract target, CancellationToken cancellationToken) =>
            method!.Invoke(target, sent, cancellationToken) switch
            {
                ValueTask task => task,
                Task task => new ValueTask(task),
                _ => default,
            };

        public IAsyncEnumerable<TResult> Invoke(TContract target, CancellationToken cancellationToken) =>
            (IAsyncEnumerable<TResult>)method!.Invoke(target, sent, cancellationToken)!;
    }
}
