using System.ComponentModel;

namespace Paxtor.Processes;

/// <summary>The arguments of a method that returns a stream. For generated code only.</summary>
/// <typeparam name="TSelf">The struct itself.</typeparam>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TItem">The items.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IStreamRequest<TSelf, TContract, TItem> : IProcessRequest<TSelf>
    where TSelf : struct, IStreamRequest<TSelf, TContract, TItem>
    where TContract : class
{
    /// <summary>The method.</summary>
    static abstract StreamMethod<TContract, TSelf, TItem> Method { get; }

    /// <summary>Calls the handler.</summary>
    /// <param name="target">The actor instance.</param>
    /// <param name="cancellationToken">The token for the handler.</param>
    IAsyncEnumerable<TItem> Invoke(TContract target, CancellationToken cancellationToken);
}
