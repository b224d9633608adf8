using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.Processes;

/// <summary>The call filters of a node. It runs handlers behind the incoming ones.</summary>
internal sealed class CallFilters(IIncomingCallFilter[] incoming, IOutgoingCallFilter[] outgoing)
{
    private static readonly ConditionalWeakTable<Exception, object?> Rejections = [];

    public IOutgoingCallFilter[] Outgoing => outgoing;

    /// <summary>Whether a filter threw it before the method of a class that exits on faults had run.</summary>
    public static bool IsRejection(Exception error) => Rejections.TryGetValue(error, out _);

    /// <summary>Takes the filters from the services. Runs their constructors, so not on the loop.</summary>
    /// <returns>Null if there are none.</returns>
    /// <exception cref="PaxtorConfigurationException">A filter cannot be made.</exception>
    public static CallFilters? Of(IServiceProvider? services, string cluster = "")
    {
        try
        {
            IIncomingCallFilter[] incoming = Find<IIncomingCallFilter>(services, cluster);
            IOutgoingCallFilter[] outgoing = Find<IOutgoingCallFilter>(services, cluster);
            return incoming is [] && outgoing is [] ? null : new CallFilters(incoming, outgoing);
        }
        catch (InvalidOperationException e) when (e is not ObjectDisposedException)
        {
            throw new PaxtorConfigurationException(
                $"A call filter cannot be created: {e.Message} One instance serves the whole node, so register it "
                    + "with AddSingleton, and let it take no scoped services.",
                e
            );
        }
    }

    /// <summary>Returns the filters without a key, followed by the others whose key is the cluster's name.</summary>
    public static TFilter[] Find<TFilter>(IServiceProvider? services, string cluster)
        where TFilter : class
    {
        TFilter[] common = [.. services?.GetService<IEnumerable<TFilter>>() ?? []];
        return cluster is "" || services is null
            ? common
            : [.. common, .. services.GetKeyedServices<TFilter>(cluster).Except(common)];
    }

    /// <summary>False for Paxtor's own contracts, whose calls lack what an application's filter expects.</summary>
    public static bool AppliesTo(Type contract) => contract.Assembly != typeof(CallFilters).Assembly;

    public ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        ProcessCell cell,
        TContract target,
        TRequest request,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult> =>
        FilterAsync<TContract, TRequest, TResult>(
            cell,
            TRequest.Method,
            request,
            () => request.InvokeAsync(target, cancellationToken),
            cancellationToken
        );

    public async ValueTask SendAsync<TContract, TRequest>(
        ProcessCell cell,
        TContract target,
        TRequest request,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        bool hasRun = false;
        try
        {
            await FilterAsync<TContract, TRequest, Nothing>(
                    cell,
                    TRequest.Method,
                    request,
                    () =>
                    {
                        hasRun = true;
                        return Nothing.From(request.InvokeAsync(target, cancellationToken));
                    },
                    cancellationToken
                )
                .ConfigureAwait(OwnContext.IsCurrent);
        }
        // An exception of the handler ends the actor. A sender that is turned away must not be able to.
        catch (Exception e) when (!hasRun)
        {
            cell.Runtime.Lost.Add(
                ProcessLogMessages.Lost,
                TRequest.Method,
                LostMessages.Describe(cell),
                $"a call filter rejected {TRequest.Method} with {FaultInfo.Of(e).Type}: "
                    + FaultInfo.Text(e, static x => x.Message)?.TrimEnd('.'),
                e.GetType().Name
            );
        }
    }

    public IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        ProcessCell cell,
        TContract target,
        TRequest request,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, IStreamRequest<TRequest, TContract, TItem> =>
        incoming is []
            ? request.Invoke(target, cancellationToken)
            : FilteredStream.ReadAsync(
                () => request.Invoke(target, cancellationToken),
                read =>
                    FilterAsync<TContract, TRequest, Nothing>(cell, TRequest.Method, request, read, cancellationToken),
                CancellationToken.None
            );

    private ValueTask<TResult> FilterAsync<TContract, TRequest, TResult>(
        ProcessCell cell,
        ContractMethod method,
        TRequest request,
        Func<ValueTask<TResult>> run,
        CancellationToken cancellationToken
    )
        where TRequest : struct, IProcessRequest<TRequest>
    {
        if (incoming is [] || !AppliesTo(typeof(TContract)))
            return run();
        FilteredHandler<TResult> handler = new(method, run);
        FilteredCall<TResult> call = new(handler.RunAsync)
        {
            Contract = typeof(TContract),
            Method = method,
            Arguments = FilteredCall.ArgumentsOf(request),
            Cancellation = cancellationToken,
        };
        return FilterAsync(cell, call, handler);
    }

    private async ValueTask<TResult> FilterAsync<TResult>(
        ProcessCell cell,
        FilteredCall<TResult> call,
        FilteredHandler<TResult> handler
    )
    {
        try
        {
            return await call.FilterAsync(new IncomingCallContext(call, incoming, 0, cell, cell.Target!))
                .ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (Exception e) when (cell.Kind.ExitOnFault && !handler.HasRun)
        {
            Rejections.AddOrUpdate(e, null);
            throw;
        }
        finally
        {
            await handler.CloseAsync().ConfigureAwait(OwnContext.IsCurrent);
        }
    }
}
