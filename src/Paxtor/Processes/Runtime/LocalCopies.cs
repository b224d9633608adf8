using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Writes and reads messages within a node as if they went to another node. So a test on one node finds types that
/// cannot be sent.
/// </summary>
internal static class LocalCopies
{
    public static TRequest Copy<TRequest>(ProcessRuntime runtime, in TRequest request)
        where TRequest : struct, IProcessRequest<TRequest>
    {
        ProtoWriter bytes = MessageLimits.Write("The call", runtime.Serializer, request, static (w, r) =>
            r.Write(ref w)
        );
        PayloadReader reader = new(bytes.Written, runtime.Serializer);
        return TRequest.Read(ref reader);
    }

    public static T CopyValue<T>(ProcessRuntime runtime, T value)
    {
        ProtoWriter bytes = MessageLimits.Write("The value", runtime.Serializer, value, static (w, v) => w.Write(1, v));
        PayloadReader reader = new(bytes.Written, runtime.Serializer);
        return reader.Next(out _) ? reader.Read<T>() : default!;
    }

    public static ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        ProcessRuntime runtime,
        ProcessCell cell,
        in TRequest request,
        long timeoutStamps,
        CancellationToken cancellationToken,
        CallRedirect? redirect = null
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
    {
        try
        {
            TRequest copy = Copy(runtime, request);
            LocalCall<TContract, TRequest, TResult> call = LocalCall<TContract, TRequest, TResult>.Start(
                runtime,
                cell,
                copy,
                timeoutStamps,
                cancellationToken,
                redirect,
                out short token
            );
            return CopyAnswerAsync(runtime, new ValueTask<TResult>(call, token), TRequest.Method, cell.Pid);
        }
        catch (PaxtorException e)
        {
            return ValueTask.FromException<TResult>(e);
        }
    }

    public static ValueTask CallAsync<TContract, TRequest>(
        ProcessRuntime runtime,
        ProcessCell cell,
        in TRequest request,
        long timeoutStamps,
        CancellationToken cancellationToken,
        CallRedirect? redirect = null
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, Nothing>
    {
        try
        {
            TRequest copy = Copy(runtime, request);
            LocalCall<TContract, TRequest, Nothing> call = LocalCall<TContract, TRequest, Nothing>.Start(
                runtime,
                cell,
                copy,
                timeoutStamps,
                cancellationToken,
                redirect,
                out short token
            );
            return new ValueTask(call, token);
        }
        catch (PaxtorException e)
        {
            return ValueTask.FromException(e);
        }
    }

    // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop. Only tests
    // use this code.
    private static async ValueTask<TResult> CopyAnswerAsync<TResult>(
        ProcessRuntime runtime,
        ValueTask<TResult> answer,
        ContractMethod method,
        Pid pid
    )
    {
        TResult result = await answer.ConfigureAwait(OwnContext.IsCurrent);
        try
        {
            return CopyValue(runtime, result);
        }
#pragma warning disable CA1031 // The caller gets it, as between nodes: the handler has run.
        catch (Exception e)
#pragma warning restore CA1031
        {
            throw ReplyErrors.Unreadable(method, typeof(TResult), pid, e);
        }
    }
}
