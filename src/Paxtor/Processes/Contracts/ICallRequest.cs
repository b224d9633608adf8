using System.ComponentModel;

namespace Paxtor.Processes;

/// <summary>The arguments of a method with a reply. For generated code only.</summary>
/// <typeparam name="TSelf">The struct itself.</typeparam>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TResult">The result. <see cref="Nothing"/> for none.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ICallRequest<TSelf, TContract, TResult> : IProcessRequest<TSelf>
    where TSelf : struct, ICallRequest<TSelf, TContract, TResult>
    where TContract : class
{
    /// <summary>The method.</summary>
    static abstract CallMethod<TContract, TSelf, TResult> Method { get; }

    /// <summary>Calls the handler.</summary>
    /// <param name="target">The actor instance.</param>
    /// <param name="cancellationToken">The token for the handler.</param>
    ValueTask<TResult> InvokeAsync(TContract target, CancellationToken cancellationToken);
}
