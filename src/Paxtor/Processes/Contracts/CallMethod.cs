using System.ComponentModel;

namespace Paxtor.Processes;

/// <summary>A method with a reply. For generated code only.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TRequest">The arguments.</typeparam>
/// <typeparam name="TResult">The result.</typeparam>
/// <param name="contract">The contract's wire name.</param>
/// <param name="name">The method's wire name.</param>
/// <param name="takesToken">Whether the handler takes a cancellation token.</param>
/// <param name="argumentTypes">The types of the arguments that are sent.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CallMethod<TContract, TRequest, TResult>(
    string contract,
    string name,
    bool takesToken,
    params Type[] argumentTypes
) : ContractMethod(contract, name, MethodKind.Call, takesToken)
    where TContract : class
    where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
{
    /// <inheritdoc/>
    public override IEnumerable<Type> PayloadTypes =>
        typeof(TResult) == typeof(Nothing) ? argumentTypes : [.. argumentTypes, typeof(TResult)];

    internal override ServedMethod Serve(Remoting remoting) =>
        new ServedCall<TContract, TRequest, TResult>(remoting, this);
}
