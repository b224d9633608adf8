namespace Paxtor.Processes;

/// <summary>
/// The endpoint of a process of this node, by its local name or, without one, by its pid. A name is looked up at
/// each use, and a pid only once, because it is never used again.
/// </summary>
internal sealed class LocalEndpoint(ProcessRuntime runtime, Pid pid, string? name, CallOptions options)
    : ProcessEndpoint
{
    private readonly ProcessCell? known = name is null ? runtime.Find(pid) : null;
    private readonly long timeoutStamps = runtime.Sweeper.ToStamps(options.Timeout);

    private ProcessCell? Cell => name is null ? known : runtime.Find(name);

    private string Whom => name is null ? pid.ToString() : $"{name} on {runtime.Node}";

    internal override ProxyAddress? Address =>
        new(runtime) { Other = name is null ? pid : ProcessRef.Named(name, runtime.Node) };

    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        Cell is not { } cell
            ? LocalCalls.FailAsync<TResult>(NotFound(), cancellationToken)
            : LocalCalls.CallAsync<TContract, TRequest, TResult>(
                runtime,
                cell,
                request,
                timeoutStamps,
                options.Source,
                cancellationToken
            );

    public override ValueTask CallAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        Cell is not { } cell
            ? LocalCalls.FailAsync(NotFound(), cancellationToken)
            : LocalCalls.CallAsync<TContract, TRequest>(
                runtime,
                cell,
                request,
                timeoutStamps,
                options.Source,
                cancellationToken
            );

    public override ValueTask SendAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
    {
        if (
            !LocalCalls.TrySendAsync<TContract, TRequest>(
                runtime,
                Cell,
                request,
                byName: false,
                options.Timeout,
                cancellationToken,
                out ValueTask sent
            )
        )
            runtime.Lost.NoProcess(TRequest.Method, Whom);
        return sent;
    }

    public override void Send<TContract, TRequest>(in TRequest request)
    {
        if (!LocalCalls.Send<TContract, TRequest>(runtime, Cell, request))
            runtime.Lost.NoProcess(TRequest.Method, Whom);
    }

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        new LocalStream<TContract, TRequest, TItem>(
            runtime,
            name is null ? pid : ProcessRef.Named(name),
            request,
            timeoutStamps,
            options.Source,
            cancellationToken
        );

    private ProcessNotFoundException NotFound() =>
        name is null ? DeliveryErrors.NotFound(pid) : DeliveryErrors.NoName(name, runtime.Node);
}
