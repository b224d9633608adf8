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
        Type marker = MethodMarkers.Of(number + 1);
        Type made = info.Kind switch
        {
            MethodKind.Send => typeof(ReflectedSend<,>).MakeGenericType(contract, marker),
            MethodKind.Stream => typeof(ReflectedStream<,,>).MakeGenericType(contract, marker, info.Result),
            _ when info.Result == typeof(Nothing) => typeof(ReflectedEmptyCall<,>).MakeGenericType(contract, marker),
            _ => typeof(ReflectedCall<,,>).MakeGenericType(contract, marker, info.Result),
        };
        return (ReflectedMethod)Activator.CreateInstance(made, new ReflectedArguments(info))!;
    }
}

/// <summary>
/// Marker types that stand for the numbers of methods. A request's type identifies its method, so each method that is
/// known only at run time needs a type of its own. It is made of these types, without emitted code.
/// </summary>
internal static class MethodMarkers
{
    [RequiresUnreferencedCode(ContractCatalog.Reflects)]
    [RequiresDynamicCode(ContractCatalog.Reflects)]
    public static Type Of(int number)
    {
        Type tag = typeof(EndMarker);
        for (int rest = number; rest > 0; rest >>= 1)
            tag = ((rest & 1) == 0 ? typeof(ZeroMarker<>) : typeof(OneMarker<>)).MakeGenericType(tag);
        return tag;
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

/// <summary>A method that returns a stream, without generated code.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TMarker">The number of the method, as a type.</typeparam>
/// <typeparam name="TItem">The items.</typeparam>
internal sealed class ReflectedStream<TContract, TMarker, TItem> : ReflectedMethod
    where TContract : class
{
    // Each closed type stands for one method. Set once, before the definition of the contract is returned.
    private static ReflectedArguments? method;
    private static StreamMethod<TContract, Request, TItem>? description;

    public ReflectedStream(ReflectedArguments arguments)
    {
        method = arguments;
        description = new(
            ContractName.Of(typeof(TContract)),
            arguments.Method.Name,
            arguments.Method.TakesToken,
            arguments.Types
        );
    }

    public override ContractMethod Description => description!;

    public override object? Send(ProcessEndpoint endpoint, object?[] arguments)
    {
        Request request = new(method!.Split(arguments, out CancellationToken token));
        return endpoint.StreamAsync<TContract, Request, TItem>(request, token);
    }

    /// <summary>The arguments.</summary>
    internal readonly struct Request(object?[]? sent) : IStreamRequest<Request, TContract, TItem>
    {
        public static StreamMethod<TContract, Request, TItem> Method => description!;

        public static Request Read(ref PayloadReader reader) => new(method!.Read(ref reader));

        public void Write(ref PayloadWriter writer) => method!.Write(ref writer, sent);

        public IAsyncEnumerable<TItem> Invoke(TContract target, CancellationToken cancellationToken) =>
            (IAsyncEnumerable<TItem>)method!.Invoke(target, sent, cancellationToken)!;
    }
}

/// <summary>A call without a result, without generated code.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TMarker">The number of the method, as a type.</typeparam>
internal sealed class ReflectedEmptyCall<TContract, TMarker>(ReflectedArguments method)
    : ReflectedCall<TContract, TMarker, Nothing>(method)
    where TContract : class
{
    public override object? Send(ProcessEndpoint endpoint, object?[] arguments)
    {
        Request request = new(Arguments.Split(arguments, out CancellationToken token));
        ValueTask answer = endpoint.CallAsync<TContract, Request>(request, token);
        return Arguments.Method.Info.ReturnType == typeof(Task) ? answer.AsTask() : answer;
    }
}

/// <summary>A call with a result, without generated code.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TMarker">The number of the method, as a type.</typeparam>
/// <typeparam name="TResult">The result.</typeparam>
internal class ReflectedCall<TContract, TMarker, TResult> : ReflectedMethod
    where TContract : class
{
    // Each closed type stands for one method. Set once, before the definition of the contract is returned.
    private static ReflectedArguments? method;
    private static CallMethod<TContract, Request, TResult>? description;

    protected static ReflectedArguments Arguments => method!;

    public ReflectedCall(ReflectedArguments arguments)
    {
        method = arguments;
        description = new(
            ContractName.Of(typeof(TContract)),
            arguments.Method.Name,
            arguments.Method.TakesToken,
            arguments.Types
        );
    }

    public override ContractMethod Description => description!;

    public override object? Send(ProcessEndpoint endpoint, object?[] arguments)
    {
        Request request = new(method!.Split(arguments, out CancellationToken token));
        ValueTask<TResult> answer = endpoint.CallAsync<TContract, Request, TResult>(request, token);
        return method.Method.Info.ReturnType == typeof(Task<TResult>) ? answer.AsTask() : answer;
    }

    /// <summary>The arguments.</summary>
    internal readonly struct Request(object?[]? sent) : ICallRequest<Request, TContract, TResult>
    {
        public static CallMethod<TContract, Request, TResult> Method => description!;

        public static Request Read(ref PayloadReader reader) => new(method!.Read(ref reader));

        public void Write(ref PayloadWriter writer) => method!.Write(ref writer, sent);

        public ValueTask<TResult> InvokeAsync(TContract target, CancellationToken cancellationToken)
        {
            object? result = method!.Invoke(target, sent, cancellationToken);
            if (typeof(TResult) == typeof(Nothing))
                result = result is ValueTask done ? Nothing.From(done) : Nothing.From((Task)result!);
            return result is ValueTask<TResult> answer ? answer : new ValueTask<TResult>((Task<TResult>)result!);
        }
    }
}

/// <summary>A one-way message, without generated code.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TMarker">The number of the method, as a type.</typeparam>
internal sealed class ReflectedSend<TContract, TMarker> : ReflectedMethod
    where TContract : class
{
    // Each closed type stands for one method. Set once, before the definition of the contract is returned.
    private static ReflectedArguments? method;
    private static SendMethod<TContract, Request>? description;

    public ReflectedSend(ReflectedArguments arguments)
    {
        method = arguments;
        description = new(
            ContractName.Of(typeof(TContract)),
            arguments.Method.Name,
            arguments.Method.TakesToken,
            arguments.Types
        );
    }

    public override ContractMethod Description => description!;

    public override object? Send(ProcessEndpoint endpoint, object?[] arguments)
    {
        Request request = new(method!.Split(arguments, out CancellationToken token));
        Type returns = method.Method.Info.ReturnType;
        if (returns == typeof(void))
        {
            endpoint.Send<TContract, Request>(request);
            return null;
        }

        ValueTask sent = endpoint.SendAsync<TContract, Request>(request, token);
        return returns == typeof(Task) ? sent.AsTask() : sent;
    }

    /// <summary>The arguments.</summary>
    internal readonly struct Request(object?[]? sent) : ISendRequest<Request, TContract>
    {
        public static SendMethod<TContract, Request> Method => description!;

        public static Request Read(ref PayloadReader reader) => new(method!.Read(ref reader));

        public void Write(ref PayloadWriter writer) => method!.Write(ref writer, sent);

        public ValueTask InvokeAsync(TContract target, CancellationToken cancellationToken) =>
            method!.Invoke(target, sent, cancellationToken) switch
            {
                ValueTask task => task,
                Task task => new ValueTask(task),
                _ => default,
            };
    }
}
