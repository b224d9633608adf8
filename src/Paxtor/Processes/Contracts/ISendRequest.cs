using System.ComponentModel;

namespace Paxtor.Processes;

/// <summary>The arguments of a one-way method. For generated code only.</summary>
/// <typeparam name="TSelf">The struct itself.</typeparam>
/// <typeparam name="TContract">The contract.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ISendRequest<TSelf, TContract> : IProcessRequest<TSelf>
    where TSelf : struct, ISendRequest<TSelf, TContract>
    where TContract : class
{
    /// <summary>The method.</summary>
    static abstract SendMethod<TContract, TSelf> Method { get; }

    /// <summary>Calls the handler.</summary>
    /// <param name="target">The actor instance.</param>
    /// <param name="cancellationToken">The token for the handler.</param>
    ValueTask InvokeAsync(TContract target, CancellationToken cancellationToken);
}
