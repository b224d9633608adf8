namespace Paxtor.Processes;

/// <summary>
/// The endpoint of a process of this node by its pid. It looks the process up only once, because a pid is never used
/// again.
/// </summary>
internal sealed class LocalEndpoint(ProcessRuntime runtime, Pid pid, CallOptions options) : ProcessEndpoint
{
    private readonly ProcessCell? cell = runtime.Find(pid);
    private readonly long timeoutStamps = runtime.Sweeper.ToStamps(options.Timeout);

    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        cell is null
            ? LocalCalls.FailAsync<TResult>(DeliveryErrors.NotFound(pid), cancellationToken)
            : LocalCalls.CallAsync<TContract, TRequest, TResult>(
                runtime,
                cell,
                request,
                timeoutStamps,
                cancellationToken
            );

    public override ValueTask CallAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        cell is null
            ? LocalCalls.FailAsync(DeliveryErrors.NotFound(pid), cancellationToken)
            : LocalCalls.CallAsync<TContract, TRequest>(runtime, cell, request, timeoutStamps, cancellationToken);

    public override ValueTask SendAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
    {
        if (
            !LocalCalls.TrySendAsync<TContract, TRequest>(
                runtime,
                cell,
                request,
                byName: false,
                options.Timeout,
                cancellationToken,
                out ValueTask sent
            )
        )
            runtime.Lost.NoProcess(TRequest.Method, pid.ToString());
        return sent;
    }

    public override void Send<TContract, TRequest>(in TRequest request)
    {
        if (!LocalCalls.Send<TContract, TRequest>(runtime, cell, request))
            runtime.Lost.NoProcess(TRequest.Method, pid.ToString());
    }

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => new LocalStream<TContract, TRequest, TItem>(runtime, pid, request, timeoutStamps, cancellationToken);
}

/// <summary>The endpoint of the process that has a name on this node. Each use looks the name up.</summary>
internal sealed class LocalNameEndpoint(ProcessRuntime runtime, string name, CallOptions options) : ProcessEndpoint
{
    private readonly long timeoutStamps = runtime.Sweeper.ToStamps(options.Timeout);

    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        runtime.Find(name) is { } cell
            ? LocalCalls.CallAsync<TContract, TRequest, TResult>(
                runtime,
                cell,
                request,
                timeoutStamps,
                cancellationToken
            )
            : LocalCalls.FailAsync<TResult>(DeliveryErrors.NoName(name, runtime.Node), cancellationToken);

    public override ValueTask CallAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        runtime.Find(name) is { } cell
            ? LocalCalls.CallAsync<TContract, TRequest>(runtime, cell, request, timeoutStamps, cancellationToken)
            : LocalCalls.FailAsync(DeliveryErrors.NoName(name, runtime.Node), cancellationToken);

    public override ValueTask SendAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
    {
        if (
            !LocalCalls.TrySendAsync<TContract, TRequest>(
                runtime,
                runtime.Find(name),
                request,
                byName: false,
                options.Timeout,
                cancellationToken,
                out ValueTask sent
            )
        )
            runtime.Lost.NoProcess(TRequest.Method, $"{name} on {runtime.Node}");
        return sent;
    }

    public override void Send<TContract, TRequest>(in TRequest request)
    {
        if (!LocalCalls.Send<TContract, TRequest>(runtime, runtime.Find(name), request))
            runtime.Lost.NoProcess(TRequest.Method, $"{name} on {runtime.Node}");
    }

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        new LocalStream<TContract, TRequest, TItem>(
            runtime,
            ProcessRef.Named(name),
            request,
            timeoutStamps,
            cancellationToken
        );
}

/// <summary>The endpoint of a process of another node, on a node without connections. Every use fails.</summary>
/// <param name="node">The other node.</param>
internal sealed class UnreachableEndpoint(string node) : ProcessEndpoint
{
    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => ValueTask.FromException<TResult>(Error());

    public override ValueTask CallAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => ValueTask.FromException(Error());

    public override ValueTask SendAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => ValueTask.FromException(Error());

    public override void Send<TContract, TRequest>(in TRequest request) => throw Error();

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => throw Error();

    private NodeUnreachableException Error() =>
        new($"{node} is unreachable: this node has no connections to other nodes.");
}
