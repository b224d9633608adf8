using System.ComponentModel;

namespace Paxtor.Processes;

/// <summary>Sends the messages of a proxy. For generated code only.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ProcessEndpoint
{
    private protected ProcessEndpoint() { }

    /// <summary>The actor that gets the messages.</summary>
    internal virtual ProxyAddress? Address => null;

    /// <summary>Sends a request and waits for the reply.</summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <typeparam name="TRequest">The arguments.</typeparam>
    /// <typeparam name="TResult">The result.</typeparam>
    /// <param name="request">The arguments.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public abstract ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult>;

    /// <summary>Sends a request without a result and waits for the reply.</summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <typeparam name="TRequest">The arguments.</typeparam>
    /// <param name="request">The arguments.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public abstract ValueTask CallAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, Nothing>;

    /// <summary>Sends a one-way message. Waits while the connection or the mailbox is full.</summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <typeparam name="TRequest">The arguments.</typeparam>
    /// <param name="request">The arguments.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public abstract ValueTask SendAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>;

    /// <summary>
    /// Sends a one-way message. Throws when the connection or the mailbox is full. Does nothing when the actor has
    /// exited.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <typeparam name="TRequest">The arguments.</typeparam>
    /// <param name="request">The arguments.</param>
    public abstract void Send<TContract, TRequest>(in TRequest request)
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>;

    /// <summary>Creates a stream. The request is sent when the stream is enumerated.</summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <typeparam name="TRequest">The arguments.</typeparam>
    /// <typeparam name="TItem">The items.</typeparam>
    /// <param name="request">The arguments.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public abstract IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, IStreamRequest<TRequest, TContract, TItem>;
}
