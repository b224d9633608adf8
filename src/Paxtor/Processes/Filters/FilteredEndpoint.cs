namespace Paxtor.Processes;

/// <summary>Sends the messages of a proxy through the outgoing filters.</summary>
internal sealed class FilteredEndpoint(
    ProcessRuntime runtime,
    IOutgoingCallFilter[] filters,
    ProcessRef process,
    ProcessEndpoint inner
) : ProcessEndpoint
{
    internal override ProxyAddress? Address => inner.Address;

    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    )
    {
        TRequest copy = request;
        return FilterAsync<TContract, TRequest, TResult>(
            TRequest.Method,
            copy,
            () => inner.CallAsync<TContract, TRequest, TResult>(copy, cancellationToken),
            cancellationToken
        );
    }

    public override ValueTask CallAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => Nothing.IgnoreAsync(CallAsync<TContract, TRequest, Nothing>(request, cancellationToken));

    public override ValueTask SendAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
    {
        TRequest copy = request;
        return Nothing.IgnoreAsync(
            FilterAsync<TContract, TRequest, Nothing>(
                TRequest.Method,
                copy,
                () => Nothing.From(inner.SendAsync<TContract, TRequest>(copy, cancellationToken)),
                cancellationToken
            )
        );
    }

    public override void Send<TContract, TRequest>(in TRequest request)
    {
        TRequest copy = request;
        ValueTask<Nothing> sent = FilterAsync<TContract, TRequest, Nothing>(
            TRequest.Method,
            copy,
            () =>
            {
                inner.Send<TContract, TRequest>(copy);
                return default;
            },
            CancellationToken.None
        );
#pragma warning disable VSTHRD002 // It has completed.
        if (sent.IsCompleted)
            sent.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        else
            _ = LogAsync(sent, TRequest.Method);
    }

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    )
    {
        TRequest copy = request;
        return FilteredStream.ReadAsync(
            () => inner.StreamAsync<TContract, TRequest, TItem>(copy, cancellationToken),
            read => FilterAsync<TContract, TRequest, Nothing>(TRequest.Method, copy, read, cancellationToken),
            CancellationToken.None
        );
    }

    private ValueTask<TResult> FilterAsync<TContract, TRequest, TResult>(
        ContractMethod method,
        TRequest request,
        Func<ValueTask<TResult>> run,
        CancellationToken cancellationToken
    )
        where TRequest : struct, IProcessRequest<TRequest>
    {
        FilteredCall<TResult> call = new(run)
        {
            Contract = typeof(TContract),
            Method = method,
            Arguments = FilteredCall.ArgumentsOf(request),
            Cancellation = cancellationToken,
        };
        return call.FilterAsync(new OutgoingCallContext(call, filters, 0, process));
    }

    private async Task LogAsync(ValueTask<Nothing> sent, ContractMethod method)
    {
        try
        {
            await sent.ConfigureAwait(OwnContext.IsCurrent);
        }
#pragma warning disable CA1031 // No caller waits for it, so it is logged.
        catch (Exception e)
#pragma warning restore CA1031
        {
            runtime.Lost.Undelivered(method, process.ToString(), e);
        }
    }
}
