using System.Runtime.CompilerServices;

namespace Paxtor.Processes;

/// <summary>
/// The endpoint of a process, made on a node that has not started yet. Calls, awaited messages and streams wait for the
/// start. Messages that cannot be awaited throw until then. A reference that the application has deserialized itself
/// has no node, so every use throws.
/// </summary>
internal sealed class DeferredEndpoint(
    DeferredProcesses? processes,
    ContractDefinition contract,
    ProcessRef process,
    CallOptions? options
) : ProcessEndpoint
{
    private ProcessEndpoint? known;

    private ProcessEndpoint? Known =>
        known
        ?? (Processes.Started is { } runtime ? known = ProxyEndpoints.Of(runtime, contract, process, options) : null);

    private DeferredProcesses Processes =>
        processes
        ?? throw new InvalidOperationException(
            $"The reference to {Address} was not deserialized by a node, so it cannot call. Attach it to one with "
                + "processes.Get<TContract>(ProcessRef.From(reference))."
        );

    internal override ProxyAddress? Address => processes?.AddressOf(process) ?? default(ProxyAddress).At(process, null);

    public static T CreateProxy<T>(DeferredProcesses? processes, ProcessRef process, CallOptions? options)
        where T : class
    {
        ContractDefinition<T> contract = ContractCatalog.Get<T>();
        return contract.CreateProxy(new DeferredEndpoint(processes, contract, process, options));
    }

    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        Known is { } way
            ? way.CallAsync<TContract, TRequest, TResult>(request, cancellationToken)
            : CallLaterAsync<TContract, TRequest, TResult>(request, cancellationToken);

    public override ValueTask CallAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        Known is { } way
            ? way.CallAsync<TContract, TRequest>(request, cancellationToken)
            : new(CallLaterAsync<TContract, TRequest, Nothing>(request, cancellationToken).AsTask());

    public override ValueTask SendAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        Known is { } way
            ? way.SendAsync<TContract, TRequest>(request, cancellationToken)
            : SendLaterAsync<TContract, TRequest>(request, cancellationToken);

    public override void Send<TContract, TRequest>(in TRequest request) =>
        (
            Known
            ?? throw new InvalidOperationException(
                "The Paxtor node has not started, so nothing can be sent yet. Await a call first, or start the host."
            )
        ).Send<TContract, TRequest>(request);

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        Known is { } way
            ? way.StreamAsync<TContract, TRequest, TItem>(request, cancellationToken)
            : StreamLaterAsync<TContract, TRequest, TItem>(request, cancellationToken);

    private async ValueTask<ProcessEndpoint> StartedAsync(CancellationToken cancellationToken)
    {
        await Processes.StartedAsync(cancellationToken).ConfigureAwait(false);
        return Known!;
    }

    private async ValueTask<TResult> CallLaterAsync<TContract, TRequest, TResult>(
        TRequest request,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult> =>
        await (await StartedAsync(cancellationToken).ConfigureAwait(false))
            .CallAsync<TContract, TRequest, TResult>(request, cancellationToken)
            .ConfigureAwait(false);

    private async ValueTask SendLaterAsync<TContract, TRequest>(TRequest request, CancellationToken cancellationToken)
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract> =>
        await (await StartedAsync(cancellationToken).ConfigureAwait(false))
            .SendAsync<TContract, TRequest>(request, cancellationToken)
            .ConfigureAwait(false);

    private async IAsyncEnumerable<TItem> StreamLaterAsync<TContract, TRequest, TItem>(
        TRequest request,
        CancellationToken cancellationToken,
        [EnumeratorCancellation] CancellationToken ending = default
    )
        where TContract : class
        where TRequest : struct, IStreamRequest<TRequest, TContract, TItem>
    {
        ProcessEndpoint way = await StartedAsync(cancellationToken).ConfigureAwait(false);
        await foreach (
            TItem item in way.StreamAsync<TContract, TRequest, TItem>(request, cancellationToken)
                .WithCancellation(ending)
                .ConfigureAwait(false)
        )
            yield return item;
    }
}
