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

    // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop. Only tests
    // use this code.
    public static async ValueTask<TResult> CopyAnswerAsync<TResult>(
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
