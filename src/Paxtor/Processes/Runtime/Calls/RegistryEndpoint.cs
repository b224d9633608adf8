using System.Runtime.CompilerServices;

namespace Paxtor.Processes;

/// <summary>
/// The endpoint of the process that has a key in a registry. The registry finds the process at each use. It may deliver
/// a message again that was not delivered.
/// </summary>
internal sealed class RegistryEndpoint(
    ProcessRuntime runtime,
    IProcessRegistry registry,
    object key,
    CallOptions options
) : ProcessEndpoint
{
    /// <summary>The endpoint of the last pid.</summary>
    private Known? known;

    internal override ProxyAddress? Address => new(runtime) { Other = ProcessRef.Via(registry, key) };

    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    ) =>
        registry.SendAsync(
            key,
            static (pid, s) => s.Way.EndpointOf(pid).CallAsync<TContract, TRequest, TResult>(s.Request, s.Token),
            (Way: this, Request: request, Token: cancellationToken),
            cancellationToken
        );

    public override ValueTask CallAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
    {
        ValueTask<Nothing> answer = CallAsync<TContract, TRequest, Nothing>(request, cancellationToken);
        if (!answer.IsCompletedSuccessfully)
            return new ValueTask(answer.AsTask());
        _ = answer.Result;
        return default;
    }

    public override ValueTask SendAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
    {
        ValueTask<bool> sent = registry.SendAsync(
            key,
            static (pid, s) => Sent(s.Way.EndpointOf(pid).SendAsync<TContract, TRequest>(s.Request, s.Token)),
            (Way: this, Request: request, Token: cancellationToken),
            cancellationToken
        );
        return IgnoreExitedAsync(sent, TRequest.Method);
    }

    public override void Send<TContract, TRequest>(in TRequest request)
    {
        ValueTask sent = SendAsync<TContract, TRequest>(request, CancellationToken.None);
        if (sent.IsCompleted)
            sent.GetAwaiter().GetResult();
        else
            _ = LogAsync(sent, TRequest.Method);
    }

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => EnumerateAsync<TContract, TRequest, TItem>(request, cancellationToken);

    // The process of a stream is looked up once, when the enumeration begins. A stream is not delivered again.
    private async IAsyncEnumerable<TItem> EnumerateAsync<TContract, TRequest, TItem>(
        TRequest request,
        CancellationToken cancellationToken,
        [EnumeratorCancellation] CancellationToken ending = default
    )
        where TContract : class
        where TRequest : struct, IStreamRequest<TRequest, TContract, TItem>
    {
        Pid pid = await registry.WhereIsAsync(key, ending).ConfigureAwait(OwnContext.IsCurrent)
            ?? throw new ProcessNotFoundException($"{registry.GetType().Name} has no actor for the key {key}.");
        await foreach (
            TItem item in EndpointOf(pid)
                .StreamAsync<TContract, TRequest, TItem>(request, cancellationToken)
                .WithCancellation(ending)
                .ConfigureAwait(OwnContext.IsCurrent)
        )
            yield return item;
    }

    private ProcessEndpoint EndpointOf(Pid pid)
    {
        Known? last = known;
        if (last is null || last.Pid != pid)
            known = last = new Known(pid, runtime.EndpointOf(pid, options));
        return last.Endpoint;
    }

    // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop.
    private static async ValueTask<bool> Sent(ValueTask sending)
    {
        await sending.ConfigureAwait(OwnContext.IsCurrent);
        return true;
    }

    private string Whom => $"the key {key} of {registry.GetType().Name}";

    private async ValueTask IgnoreExitedAsync(ValueTask<bool> sent, ContractMethod method)
    {
        try
        {
            await sent.ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (ProcessNotFoundException)
        {
            // A message to a process that has ended is lost, as with every kind of reference.
            runtime.Lost.NoProcess(method, Whom);
        }
    }

    private async Task LogAsync(ValueTask sent, ContractMethod method)
    {
        try
        {
            await sent.ConfigureAwait(OwnContext.IsCurrent);
        }
#pragma warning disable CA1031 // No caller waits for it, so it is logged.
        catch (Exception e)
#pragma warning restore CA1031
        {
            runtime.Lost.Undelivered(method, Whom, e);
        }
    }

    private sealed record Known(Pid Pid, ProcessEndpoint Endpoint);
}
