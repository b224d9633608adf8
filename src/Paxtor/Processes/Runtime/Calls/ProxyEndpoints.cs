namespace Paxtor.Processes;

/// <summary>Makes the endpoint of a proxy, with the default timeouts and the outgoing filters.</summary>
internal static class ProxyEndpoints
{
    /// <param name="runtime">The node's runtime.</param>
    /// <param name="contract">The contract of the proxy.</param>
    /// <param name="process">The process.</param>
    /// <param name="options">The options that the caller gave. Null for the defaults.</param>
    public static ProcessEndpoint Of(
        ProcessRuntime runtime,
        ContractDefinition contract,
        ProcessRef process,
        CallOptions? options
    )
    {
        ProcessEndpoint endpoint = runtime.EndpointOf(
            process,
            options ?? contract.Options ?? runtime.Declarations.CallOptions
        );
        if (options is null && contract.HasMethodTimeouts)
            endpoint = new MethodTimeouts(runtime, process, endpoint);
        return runtime.Filters is { Outgoing: [_, ..] filters } && CallFilters.AppliesTo(contract.Contract)
            ? new FilteredEndpoint(runtime, filters, process, endpoint)
            : endpoint;
    }

    /// <summary>Sends each method that has a timeout of its own through an endpoint with that timeout.</summary>
    private sealed class MethodTimeouts(ProcessRuntime runtime, ProcessRef process, ProcessEndpoint usual)
        : ProcessEndpoint
    {
        /// <summary>Replaced as a whole. If two threads add at once, one endpoint is made again later.</summary>
        private (CallOptions Options, ProcessEndpoint Endpoint)[] made = [];

        internal override ProxyAddress? Address => usual.Address;

        public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
            in TRequest request,
            CancellationToken cancellationToken
        ) => For(TRequest.Method).CallAsync<TContract, TRequest, TResult>(request, cancellationToken);

        public override ValueTask CallAsync<TContract, TRequest>(
            in TRequest request,
            CancellationToken cancellationToken
        ) => For(TRequest.Method).CallAsync<TContract, TRequest>(request, cancellationToken);

        public override ValueTask SendAsync<TContract, TRequest>(
            in TRequest request,
            CancellationToken cancellationToken
        ) => For(TRequest.Method).SendAsync<TContract, TRequest>(request, cancellationToken);

        public override void Send<TContract, TRequest>(in TRequest request) =>
            For(TRequest.Method).Send<TContract, TRequest>(request);

        public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
            in TRequest request,
            CancellationToken cancellationToken
        ) => For(TRequest.Method).StreamAsync<TContract, TRequest, TItem>(request, cancellationToken);

        private ProcessEndpoint For(ContractMethod method)
        {
            if (method.Options is not { } options)
                return usual;
            (CallOptions Options, ProcessEndpoint Endpoint)[] known = Volatile.Read(ref made);
            foreach ((CallOptions other, ProcessEndpoint endpoint) in known)
            {
                if (other.Timeout == options.Timeout)
                    return endpoint;
            }

            ProcessEndpoint added = runtime.EndpointOf(process, options);
            Volatile.Write(ref made, [.. known, (options, added)]);
            return added;
        }
    }
}
